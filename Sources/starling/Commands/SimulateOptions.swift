import ArgumentParser
import Formats
import Logging
import Telemetry

/// The flags of `starling simulate`, and what they mean together with the environment.
struct SimulateOptions: ParsableArguments {
    @Argument(help: .init("Simulate one device of this name (environment: DEVICE_ID).", valueName: "device-id"))
    var deviceID: String?

    @Option(
        name: [.long, .customLong("url")],
        help: .init(
            "Comma-separated node URLs (environment: SERVER_URL, STARLING_URL; default: http://127.0.0.1:8080).",
            valueName: "url"))
    var server: String?

    @Option(help: .init("How many devices, named device-01, device-02, … (default: 10).", valueName: "number"))
    var devices: Int?

    @Option(
        help: .init(
            "Seconds between two messages of a device (environment: SEND_INTERVAL; default: 1), or two replayed rows.",
            valueName: "seconds"))
    var interval: String?

    @Option(help: .init("Probability, 0 to 1, that a reading starts an anomaly.", valueName: "chance"))
    var anomalyRate = 0.01

    @Option(help: .init("Random seed. The same seed produces the same values.", valueName: "number"))
    var seed: UInt64 = 1

    @Option(help: .init("Stop after this many messages per device.", valueName: "number"))
    var count: Int?

    @Option(help: .init("Stop after this time, such as 30s or 5m.", valueName: "duration"))
    var duration: String?

    @Option(
        help: .init(
            "Append sent and accepted readings to this file; stop if a write fails.", valueName: "file"))
    var record: String?

    @Option(
        help: .init(
            "Send the rows of this CSV file (- for standard input).",
            valueName: "file"))
    var replay: String?

    @Option(help: .init("Replay this many times faster than recorded.", valueName: "factor"))
    var speed: Double?

    @Option(
        help: .init(
            "Device id for replayed rows (default: the file name without .csv).", valueName: "device-id"))
    var device: String?

    @Option(help: .init("Metric for replayed rows (default: value).", valueName: "metric"))
    var type: String?

    @Option(help: .init("Log level, trace to critical (environment: LOG_LEVEL; default: info).", valueName: "level"))
    var logLevel: String?

    @OptionGroup(title: FileOptions.title) var file: FileOptions
}

extension SimulateOptions {
    /// The minimum interval between a simulated device's messages, in seconds.
    static let shortestInterval = 0.001

    func servers(_ environment: [String: String]) throws -> [ServerAddress] {
        let variable = environment.nonEmpty("SERVER_URL") == nil ? NodeClient.urlVariable : "SERVER_URL"
        let text = server ?? environment.nonEmpty(variable) ?? NodeClient.localURL
        guard let servers = ServerAddress.list(text) else {
            throw ValidationError(
                "\(server == nil ? variable : "--server") '\(text)' is not a list of URLs such as "
                    + "http://127.0.0.1:8080,http://127.0.0.1:8081")
        }
        return servers
    }

    func level(_ environment: [String: String]) throws -> Logger.Level {
        let text = logLevel ?? environment.nonEmpty("LOG_LEVEL") ?? "info"
        do { return try SettingValues.logLevel(text) } catch {
            throw ValidationError(
                "\(logLevel == nil ? "LOG_LEVEL" : "--log-level") '\(text)' is not valid; expected \(error.expected)")
        }
    }

    func fleet(_ environment: [String: String]) throws -> FleetOptions {
        if device != nil || type != nil { throw ValidationError("--device and --type need --replay") }
        if speed != nil || file.isAnyGiven {
            throw ValidationError("--speed and the options for reading files need --replay")
        }
        guard (0...1).contains(anomalyRate) else { throw ValidationError("--anomaly-rate must be 0 to 1") }
        if let count, count < 1 { throw ValidationError("--count must be at least 1") }
        return FleetOptions(
            servers: try servers(environment), devices: try names(environment),
            intervalMicroseconds: try intervalMicroseconds(environment), anomalyRate: anomalyRate, seed: seed,
            messagesCountMax: count)
    }

    /// A `--devices` on the command line wins over a `DEVICE_ID` in the environment.
    private func names(_ environment: [String: String]) throws -> [DeviceID] {
        if let deviceID, devices != nil {
            throw ValidationError("the device id '\(deviceID)' cannot be combined with --devices")
        }
        if let name = deviceID ?? (devices == nil ? environment.nonEmpty("DEVICE_ID") : nil) {
            return [try Self.named(name)]
        }
        let count = devices ?? 10
        guard (1...FleetOptions.devicesCountMax).contains(count) else {
            throw ValidationError("--devices must be 1 to \(FleetOptions.devicesCountMax)")
        }
        return (0..<count).map { DeviceID(unchecked: SimulatedDevice.name(index: $0, of: count)) }
    }

    private func intervalMicroseconds(_ environment: [String: String]) throws -> Int64 {
        let text = interval ?? environment.nonEmpty("SEND_INTERVAL") ?? "1"
        let seconds = Double(text) ?? (try? DurationText.parse(text)).map { Double($0.wholeMicroseconds) / 1e6 }
        guard let seconds, (Self.shortestInterval...86_400).contains(seconds) else {
            throw ValidationError(
                "\(interval == nil ? "SEND_INTERVAL" : "--interval") '\(text)' is not valid; expected seconds, 0.001 to "
                    + "86400")
        }
        return Int64((seconds * 1e6).rounded())
    }

    /// The duration of the run, or nil if it is unlimited.
    func limit() throws -> Duration? {
        guard let duration else { return nil }
        do { return try DurationText.parse(duration) } catch {
            throw ValidationError("--duration '\(duration)' is not valid; expected \(error.expected)")
        }
    }

    func pace() throws -> ReplayBatches.Pace {
        guard let speed else {
            return interval == nil ? .unpaced : .interval(microseconds: try intervalMicroseconds([:]))
        }
        guard interval == nil else { throw ValidationError("--interval cannot be combined with --speed") }
        guard speed > 0 else { throw ValidationError("--speed must be above 0; 60 plays an hour in a minute") }
        return .speed(speed)
    }

    /// How the replayed file is read.
    func reading(ofFile path: String, _ environment: [String: String]) throws -> HistoryOptions {
        if devices != nil || count != nil || duration != nil || record != nil {
            throw ValidationError("--devices, --count, --duration and --record cannot be combined with --replay")
        }
        let name = givenDevice(environment) ?? ReplayName.device(ofFile: path) ?? "replay"
        guard DeviceID(name) != nil else {
            throw ValidationError(
                "a device's name must be 1 to \(DeviceID.utf8CountMax) bytes without control characters, but "
                    + "got '\(ShownText.harmless(name))'; set one for \(ShownText.harmless(path)) with --device")
        }
        return try file.options(for: .replay, device: givenDevice(environment), type: type)
    }

    /// The device ID for replayed rows, if the user gave one.
    func givenDevice(_ environment: [String: String]) -> String? {
        device ?? deviceID ?? environment.nonEmpty("DEVICE_ID")
    }

    private static func named(_ text: String) throws -> DeviceID {
        guard let device = DeviceID(text) else {
            throw ValidationError("a device's name must be 1 to 128 bytes without control characters")
        }
        return device
    }
}

extension [String: String] {
    /// Treats empty variables as unset, following the convention of Compose files.
    func nonEmpty(_ name: String) -> String? {
        self[name].flatMap { $0.isEmpty ? nil : $0 }
    }
}
