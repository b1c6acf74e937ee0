import Formats
import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import Telemetry

/// `GET /history` for many series: charts side by side, or the export of a place or of the whole fleet.
///
/// The body is streamed series by series, so its size costs no memory.
extension Handlers {
    /// Lists the selected series, reading the store's devices page by page.
    private struct SeriesCursor: Sendable {
        let handlers: Handlers
        var selector: SeriesSelector
        var found: ArraySlice<Series> = []
        var last: DeviceID?
        var isAtEnd = false

        /// Reads pages until one has a selected series.
        mutating func fill() async throws {
            while found.isEmpty, !isAtEnd {
                try Task.checkCancellation()
                let page = try await handlers.page(after: last, limit: .max)
                (last, isAtEnd) = (page.last?.device, page.count < HTTPLimits.devicesPageMax)
                for row in page {
                    found += selector.select(row.device, row.metrics).map { Series(device: row.device, metric: $0) }
                }
            }
        }

        mutating func next() async throws -> Series? {
            try await fill()
            return found.popFirst()
        }
    }

    func getManyHistories(_ query: Query, as type: String, points: Int) async throws -> Answer {
        let span = try span(of: query)
        let limit = try query.integer("limit", in: 1...HTTPLimits.chartsMax) ?? HTTPLimits.chartsDefault
        let withNames = try query.flag("names")
        var cursor = SeriesCursor(handlers: self, selector: try SeriesSelector(query, names: node.names))
        // A store that is away must give an error status, not a truncated body.
        try await cursor.fill()
        return Answer(
            body: .stream { [cursor] stream in
                if type == MediaType.json {
                    try await self.writeCharts(cursor, span, points: points, limit: limit, to: &stream)
                } else {
                    try await self.export(cursor, span, asCSV: type == "text/csv", withNames: withNames, to: &stream)
                }
            })
    }

    @concurrent private func writeCharts(
        _ first: SeriesCursor, _ span: (from: Instant, to: Instant), points: Int, limit: Int,
        to stream: inout AnswerStream
    ) async throws {
        var (cursor, count) = (first, 0)
        try await stream.write(ByteBuffer(staticString: #"{"series":["#))
        while count < limit, let series = try await cursor.next() {
            let range = Range(series: series, from: span.from, to: span.to)
            guard let chart = try await unlessDeleted({ try await reduced(range, points: points) }) else { continue }
            if count > 0 { try await stream.write(ByteBuffer(staticString: ",")) }
            try await stream.write(chart.buffer)
            count += 1
        }
        try await stream.write(ByteBuffer(string: #"],"truncated":\#(try await cursor.next() != nil)}"#))
    }

    @concurrent private func export(
        _ first: SeriesCursor, _ span: (from: Instant, to: Instant), asCSV: Bool, withNames: Bool,
        to stream: inout AnswerStream
    ) async throws {
        var cursor = first
        var text = JSONWriter(capacity: 64 << 10)
        let hasStates = node.names.statesCount > 0
        let headings = (withNames ? CSVWriter.seriesHeadings : ["device_id", "type"]) + (hasStates ? ["state"] : [])
        // Excel needs the byte order mark to read the names as UTF-8.
        if asCSV { text.writeLine("\u{FEFF}timestamp,value,score,result," + headings.joined(separator: ",")) }
        try await stream.write(text.takeBuffer())
        while let series = try await cursor.next() {
            let range = Range(series: series, from: span.from, to: span.to)
            let names = withNames ? node.names[series.device] : nil
            let cells = Self.cells(of: series, names)
            let states = node.names.states(of: series)
            let stateCells = hasStates ? states.mapValues(CSVWriter.cell) : nil
            _ = try await unlessDeleted {
                try await forEachPage(of: range, from: try await page(of: range, after: nil)) { page in
                    for point in page {
                        if asCSV {
                            text.writeCSV(point, followedBy: cells, states: stateCells)
                        } else {
                            text.writeLine(point, series, names, states)
                        }
                    }
                    try await stream.write(text.takeBuffer())
                }
            }
        }
    }

    private static func cells(of series: Series, _ names: DeviceNames?) -> String {
        var csv = CSVWriter()
        if let names {
            csv.write(series, names)
        } else {
            for cell in [series.device.text, series.metric.text] { csv.text(cell) }
        }
        return "," + String(decoding: csv.bytes, as: UTF8.self)
    }

    /// - Returns: nil if the series was deleted after it was listed.
    @concurrent func unlessDeleted<Value>(_ read: @concurrent () async throws -> Value) async throws -> Value? {
        do { return try await read() } catch let problem as Problem where problem.kind == .notFound { return nil }
    }
}
