import ArgumentParser
import Foundation
import HTTPClient
import Platform
import Telemetry

/// `starling export`.
struct ExportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Prints the stored readings of a device as CSV.",
        discussion: """
            With --type, the columns are timestamp, value, score and result. Without it, all the device's metrics \
            follow one another, and device_id and type are added. A time is a date, which begins at midnight on this \
            machine, or a time such as 2026-11-22T06:00:00+01:00.

            \(ClientAccess.help)

            Examples:
              starling export "Milk tank 3" > tank.csv
              starling export t-0417 --type temperature --last 1d12h
              starling export t-0417 --from 2026-11-01 --to 2026-12-01 --names
            """)

    /// About five million readings. The answer is held in memory, so that a broken one prints nothing.
    private static let bytesMax = 256 << 20
    private static let secondsMax: Int64 = 600

    @Argument(help: .init("The device's id or name.", valueName: "device"))
    var subject: String?

    @Option(help: .init("The same as <device>.", valueName: "device"))
    var device: String?

    @Option(help: .init("Export only the metric of this type or name.", valueName: "type"))
    var type: String?

    @Option(help: .init("The first time to include. (default: the first reading)", valueName: "time"))
    var from: String?

    @Option(help: .init("The first time to leave out. (default: now)", valueName: "time"))
    var to: String?

    @Option(help: .init("Export only this much before now, such as 1h30m or 7d.", valueName: "duration"))
    var last: String?

    @Flag(help: "Add columns with the names, the place and the unit.")
    var names = false

    @Option(help: NodeClient.urlHelp)
    var url = NodeClient.defaultURL

    func validate() throws {
        guard (subject == nil) != (device == nil) else {
            throw ValidationError("name one device; 'starling devices' lists them")
        }
        guard last == nil || (from == nil && to == nil) else {
            throw ValidationError("--last cannot be combined with --from or --to")
        }
        let span = try span()
        guard span.to.map({ span.from < $0 }) ?? true else { throw ValidationError("--from must be before --to") }
    }

    func run() async throws {
        let id = try await DeviceLookup.id(of: subject ?? device ?? "", at: url)
        let known = try NodeClient.decode(DeviceText.self, try await DeviceText.body(of: id, at: url), from: url)
        let span = try span()
        let query = NodeClient.query([
            ("device_id", id), try type.map { ("type", try known.type(called: $0)) } ?? ("types", "*"),
            ("from", span.from.description), ("to", span.to?.description), ("format", "csv"),
            ("names", names ? "true" : nil),
        ])
        let (status, body) = try await NodeClient.ask(
            .get, "/history\(query)", of: url, body: nil, seconds: Self.secondsMax, bytesMax: Self.bytesMax,
            advice: "If the history is long, export it in parts with --from and --to")
        guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
        // The table ends in a line feed, which `put` adds again.
        StandardOutput.put(exactly: Array(body.prefix(max(0, body.count - 1))))
        if body.firstIndex(of: UInt8(ascii: "\n")) ?? .max >= body.count - 1 {
            StandardError.put("Warning: no reading lies in that time. \(id) was last heard at \(known.last_heard).")
        }
    }

    private func span() throws -> (from: Instant, to: Instant?) {
        guard let last else {
            return (try Self.time(from, "--from") ?? Instant(microseconds: 0), try Self.time(to, "--to"))
        }
        guard let length = NodeDuration.microseconds(last) else {
            throw ValidationError("--last: expected a duration such as 1h30m or 7d")
        }
        return (SystemClock().instant.advanced(byMicroseconds: -length), nil)
    }

    static func time(_ text: String?, _ flag: String, zone: TimeZone = .current) throws -> Instant? {
        guard let text else { return nil }
        if let time = Instant(iso8601: text) { return time }
        guard let midnight = Instant(iso8601: text + "T00:00:00Z") else {
            throw ValidationError("\(flag): expected a date such as 2026-11-22, or 2026-11-22T06:00:00+01:00")
        }
        // The offset at midnight in UTC may differ from that at the local one, on the day on which the clocks change.
        let seconds = Double(midnight.microseconds / 1_000_000)
        let first = zone.secondsFromGMT(for: Date(timeIntervalSince1970: seconds))
        let offset = zone.secondsFromGMT(for: Date(timeIntervalSince1970: seconds - Double(first)))
        return midnight.advanced(byMicroseconds: -Int64(offset) * 1_000_000)
    }
}
