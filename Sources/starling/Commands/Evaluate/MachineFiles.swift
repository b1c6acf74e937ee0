import Evaluation
import Formats
import Foundation
import Telemetry

/// The folder that `starling evaluate --family machines` reads (docs/reference/evaluation.md).
struct MachineFiles {
    /// A row of a list, whose cells are found by their headings.
    private struct Row {
        let place: String
        let cells: [String: String]

        subscript(heading: String) -> String { cells[heading] ?? "" }

        var machine: String { self["set"] + "/" + self["device"] }

        func value<Value>(_ heading: String, _ expected: String, _ parse: (String) -> Value?) throws -> Value {
            if let value = parse(self[heading]) { return value }
            guard cells[heading] != nil else { throw Failure("\(place): the column \(heading) is missing") }
            throw Failure("\(place): \(heading) must be \(expected), but is '\(self[heading])'")
        }

        func time(_ heading: String) throws -> Instant {
            try value(heading, "a time such as 2021-02-03T00:00:00Z") {
                Instant(iso8601: $0) ?? Instant(iso8601: $0 + "Z")
            }
        }
    }

    private static let listName = "devices.csv"
    private static let listBytesMax = 4 << 20
    private static let sides: [String: Finding.Side] = ["high": .above, "low": .below]

    private let folder: String

    /// - Throws: If neither the folder nor its `machines` subfolder has a list of devices.
    init(_ data: String) throws {
        let found = [data + "/machines", data].first {
            FileManager.default.fileExists(atPath: $0 + "/" + Self.listName)
        }
        guard let found else {
            throw Failure(
                "there is no \(Self.listName) in \(data); see 'starling evaluate --help' for the expected layout")
        }
        folder = found
    }

    func machines() throws -> [Machine] {
        let events = Dictionary(grouping: try rows(of: "events.csv"), by: \.machine)
        let limits = Dictionary(grouping: try rows(of: "limits.csv"), by: \.machine)
        let devices = try rows(of: Self.listName)
        guard !devices.isEmpty else {
            throw Failure("\(folder)/\(Self.listName) lists no device; add one line for each")
        }
        let listed = Set(devices.map(\.machine))
        if let stray = (Array(events.values) + limits.values).joined().filter({ !listed.contains($0.machine) }).map(
            \.place
        ).min() {
            throw Failure("\(stray): \(Self.listName) has no such set and device")
        }
        return try devices.map { row in
            var machine = try machine(of: row)
            machine.context = Set(row["context"].split(separator: " ").compactMap { Metric(String($0)) })
            machine.group = row["group"].isEmpty ? nil : row["group"]
            machine.events = try (events[row.machine] ?? []).map(Self.event)
            machine.limits = try (limits[row.machine] ?? []).map { try Self.limit($0, of: machine.metrics) }
            return machine
        }
    }

    private static func event(_ row: Row) throws -> Machine.Event {
        let (start, end) = (try row.time("start"), try row.time("end"))
        guard start <= end else { throw Failure("\(row.place): the event ends before it starts") }
        let isSure = try row.value("kind", "fault or unsure") { ["fault": true, "unsure": false][$0.lowercased()] }
        return Machine.Event(start...end, isSure: isSure)
    }

    private static func limit(_ row: Row, of metrics: [Metric]) throws -> Machine.Limit {
        Machine.Limit(
            try row.value("metric", "one of \(metrics.map(\.text).abridged)") { name in
                metrics.first { $0.text == name }
            },
            try row.value("side", "high or low") { sides[$0.lowercased()] },
            try row.value("limit", "a number with a decimal point") { Double($0).flatMap { $0.isFinite ? $0 : nil } },
            reached: try row.time("reached"))
    }

    private func machine(of row: Row) throws -> Machine {
        let (name, from) = (try row.value("device", "a device's id") { DeviceID($0) }, try row.time("judged_from"))
        let plain = "\(folder)/\(row.machine).csv"
        var options = HistoryOptions(for: .importing)
        options.device = name
        let series = try HistoryFiles.load(
            FileManager.default.fileExists(atPath: plain) ? plain : plain + ".gz", options)
        return try Machine(
            set: row["set"], name: name, judgedFrom: from,
            series: series.map { ($0.series.metric, $0.readings.map { ($0.time, $0.value) }) })
    }

    /// - Returns: No rows if there is no such file.
    private func rows(of name: String) throws -> [Row] {
        let path = folder + "/" + name
        guard FileManager.default.fileExists(atPath: path) else { return [] }
        let (bytes, table): ([UInt8], Table)
        bytes = try SmallFile.read(path, bytesMax: Self.listBytesMax)
        do { table = try Table(bytes: bytes) } catch { throw Failure("\(path), \(error)") }
        func trimmed(_ row: Table.Row) -> [String] { row.cells.map { $0.trimmingCharacters(in: .whitespaces) } }
        func headings(_ row: Table.Row) -> [String] { trimmed(row).map { $0.lowercased().replacing(" ", with: "_") } }
        guard let (header, body) = table.split(atHeader: { Set(headings($0)).isSuperset(of: ["set", "device"]) }) else {
            throw Failure("\(path) needs a header with the columns set and device")
        }
        return body.map { row in
            Row(
                place: "\(path), line \(row.line)",
                cells: Dictionary(zip(headings(header), trimmed(row))) { first, _ in first })
        }
    }
}
