import Core
import Logging
import Telemetry

/// Converts one kind of setting value from and to text.
struct SettingFormat<Value>: Sendable {
    typealias Parser = @Sendable (String) throws(ValueError) -> Value

    /// The placeholder in `--help`, or nil if the flag takes no value.
    let valueName: String?
    let parse: Parser
    /// Formats a value for `--check` and the log. It must mask secrets.
    let text: @Sendable (Value) -> String

    init(_ valueName: String?, _ parse: @escaping Parser, text: @escaping @Sendable (Value) -> String = { "\($0)" }) {
        self.valueName = valueName
        self.parse = parse
        self.text = text
    }
}

extension SettingFormat {
    static var boolean: SettingFormat<Bool> { .init(nil, SettingValues.flag) }
    static var nodeName: SettingFormat<String> { .init("name", SettingValues.name) }
    static var siteName: SettingFormat<String?> { .init("name", SettingValues.site, text: textOrNone) }
    static var copies: SettingFormat<CopyPolicy> { .init("number", SettingValues.copies) { $0.rawValue } }
    static var header: SettingFormat<String> { .init("name", SettingValues.header) }
    static var folder: SettingFormat<String> { .init("folder", SettingValues.path) }
    static var folderOrNone: SettingFormat<String?> { .init("folder", SettingValues.path, text: textOrNone) }
    static var heartbeat: SettingFormat<Secret?> { .init("url", SettingValues.heartbeat, text: textOrNone) }
    static var file: SettingFormat<String?> { .init("file", SettingValues.path, text: textOrNone) }
    static var secret: SettingFormat<Secret?> { .init("text", SettingValues.secret, text: textOrNone) }
    static var onOrOff: SettingFormat<Bool> { .init("on|off", SettingValues.onOrOff) { $0 ? "on" : "off" } }
    static var broker: SettingFormat<Secret?> { .init("address", SettingValues.broker, text: textOrNone) }
    static var mailServer: SettingFormat<Secret?> { .init("address", SettingValues.mailServer, text: textOrNone) }
    static var publicURL: SettingFormat<String?> { .init("url", SettingValues.publicURL, text: textOrNone) }
    static var readerCount: SettingFormat<Int> { .init("number", SettingValues.readers) }
    static var hostPort: SettingFormat<HostPort> { .init("host:port", HostPort.parse) }
    static var reachableHostPort: SettingFormat<HostPort> { .init("host:port", SettingValues.reachable) }
    static var store: SettingFormat<StoreAddress> { .init("address", StoreAddress.parse) }
    static var lease: SettingFormat<LeaseAddress> { .init("address", LeaseAddress.parse) }
    static var logLimit: SettingFormat<Int64> { .init("size", SettingValues.logLimit, text: SizeText.text) }
    static var seriesCount: SettingFormat<Int?> { .init("number", SettingValues.seriesMax, text: textOrNone) }
    static var timeZone: SettingFormat<NamedTimeZone> { .init("zone", NamedTimeZone.init(_:)) { $0.name } }
    static var language: SettingFormat<Language?> {
        .init("code", SettingValues.language) { ($0 ?? .english).rawValue }
    }
    static var priorityDelays: SettingFormat<PriorityDelays> { .init("list", PriorityDelays.init(_:)) }
    static var logLevel: SettingFormat<Logger.Level> { .init("level", SettingValues.logLevel) { $0.rawValue } }
    static var logFormat: SettingFormat<NodeSettings.LogFormat> { .init("format", SettingValues.logFormat) }
    static var duration: SettingFormat<Duration> { .init("duration", DurationText.parse, text: DurationText.text) }
    static var interval: SettingFormat<Duration> { .init("duration", SettingValues.interval, text: DurationText.text) }

    static var pruneInterval: SettingFormat<Duration> {
        .init("duration", SettingValues.pruneEvery, text: DurationText.text)
    }

    static var diskLimit: SettingFormat<Int64?> {
        .init("size", SettingValues.diskLimit) { $0.map(SizeText.text) ?? "none" }
    }

    static var durationOrNever: SettingFormat<Duration?> {
        .init("duration", DurationText.parseOrNever) { $0.map(DurationText.text) ?? "never" }
    }

    static func rate(per sender: String) -> SettingFormat<Double?> {
        .init("number", { text throws(ValueError) in try SettingValues.rate(text, of: sender) }, text: textOrNone)
    }

    static func list<Item>(_ parse: @escaping Parser) -> Self where Value == [Item] {
        .init("list", parse) { items in items.isEmpty ? "none" : items.map { "\($0)" }.joined(separator: ",") }
    }
}

private func textOrNone<Value>(_ value: Value?) -> String { value.map { "\($0)" } ?? "none" }
