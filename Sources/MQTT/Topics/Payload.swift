import Formats
import Telemetry

/// Reads payloads as devices write them.
extension JSONTree {
    /// A longer payload is no single value.
    private static let plainBytesMax = 256
    /// What senders publish for a sensor that has no value, in lower case.
    private static let blanks: Set = ["", "nan", "-nan", "inf", "-inf", "null", "none", "unknown", "unavailable"]
    /// Maximum total length of the keys that lead to a value. It bounds the work for deeply nested payloads.
    private static let pathBytesMax = 1_024

    /// Reads JSON, or a bare number or word.
    /// - Returns: nil for broken JSON, binary data and long texts.
    init?(payload: [UInt8]) {
        // Firmware in C often sends the string's terminator too.
        func isPadding(_ byte: UInt8) -> Bool { byte == 0 || " \t\r\n".utf8.contains(byte) }
        var bytes = payload.drop(while: isPadding)
        while bytes.last.map(isPadding) == true { bytes.removeLast() }
        if let first = bytes.first, first == 0xEF || "{[\"".utf8.contains(first) {
            self.init(parsing: bytes)
            return
        }
        guard bytes.count <= Self.plainBytesMax, let text = String(validating: bytes, as: UTF8.self) else { return nil }
        switch text.lowercased() {
        case "true": self = .boolean(true)
        case "false": self = .boolean(false)
        case let word where Self.blanks.contains(word): self = .null
        default: self = Self.decimal(text).map(JSONTree.number) ?? .text(text)
        }
    }

    static func decimal(_ text: String) -> Double? {
        guard text.utf8.allSatisfy("0123456789+-.eE".utf8.contains), let number = Double(text) else { return nil }
        return number.isFinite ? number : nil
    }

    /// The value of a number, a boolean, `ON` or `OFF`.
    var reading: Double? {
        switch self {
        case .number(let number): number
        case .boolean(let isOn): isOn ? 1 : 0
        case .text(let text) where text.utf8.count <= 3: ["on": 1, "off": 0][text.lowercased()]
        default: nil
        }
    }

    /// Like `reading`, but also for a number in quotes. Only for values that are known to be measurements.
    var lenientReading: Double? { reading ?? text.flatMap(Self.decimal) }

    /// A scalar as a word in lower case, for comparing payloads with the words of a config.
    var word: String? {
        switch self {
        case .boolean(let isOn): "\(isOn)"
        case .number(let number): "\(number)"
        case .text(let text): Self.decimal(text).map { "\($0)" } ?? text.lowercased()
        default: nil
        }
    }

    /// Visits every reading with the keys and indices that lead to it.
    func forEachReading(at path: [String] = [], _ visit: ([String], Double) -> Void) {
        guard path.reduce(0, { $0 + $1.utf8.count }) <= Self.pathBytesMax else { return }
        switch self {
        case .object(let members): for member in members { member.value.forEachReading(at: path + [member.key], visit) }
        case .array(let items):
            for index in items.indices { items[index].forEachReading(at: path + ["\(index)"], visit) }
        default: if let reading { visit(path, reading) }
        }
    }
}

/// The time that a payload gives for its readings.
enum PayloadTime: Hashable {
    case given(Instant)
    /// The payload has no time, or one without a zone.
    case missing
    /// `POST /data` would reject the time. A publisher cannot read an error, so the time of receipt replaces it.
    case wrong

    init(_ value: JSONTree?, receivedAt: Instant) {
        var instant: Instant?
        switch value {
        case nil, .null: self = .missing; return
        case .number(let number): instant = Instant(epoch: number)
        case .text(var text):
            if text.withUTF8(Instant.lacksOffset) { self = .missing; return }
            instant = Instant(iso8601: text) ?? text.withUTF8(Instant.epochNumber).flatMap(Instant.init(epoch:))
        default: break
        }
        let latest = receivedAt.advanced(byMicroseconds: ReadingParser.futureMicrosecondsMax)
        self = instant.flatMap { $0 >= ReadingParser.earliestTime && $0 <= latest ? .given($0) : nil } ?? .wrong
    }

    var instant: Instant? { if case .given(let instant) = self { instant } else { nil } }
}
