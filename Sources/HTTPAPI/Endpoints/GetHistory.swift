import Formats
import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import Telemetry

/// `GET /history`: one series, downsampled for charts or complete for export.
extension Handlers {
    struct Range {
        let series: Series
        let from: Instant
        let to: Instant
    }

    private static let defaultSpanMicroseconds: Int64 = 3_600_000_000

    func getHistory(_ call: Call) async throws -> Answer {
        let query = try call.query()
        if query.text("every") != nil { return try await getSummaries(query) }
        let points = try query.integer("points", in: 1...HTTPLimits.pointsMax) ?? HTTPLimits.pointsDefault
        let offered = [MediaType.json, "text/csv", MediaType.ndjson]
        let type =
            query.text("format") == "csv" ? "text/csv" : MediaType.preferred(of: offered, by: call.headers[.accept])
        var answer =
            try await SeriesSelector.isAsked(by: query)
            ? getManyHistories(query, as: type, points: points) : getOneHistory(query, as: type, points: points)
        answer.headers[.contentType] = type == "text/csv" ? MediaType.csv : type
        answer.headers[.vary] = "Accept"
        answer.headers[.cacheControl] = "no-store"
        return answer
    }

    /// Fetches the first page before responding, so that an unknown series or an unavailable store gives an error
    /// status instead of a truncated body.
    private func getOneHistory(_ query: Query, as type: String, points: Int) async throws -> Answer {
        let range = try range(of: query, otherwise: ", or select many series with `devices`, `types` or `place`")
        let csv: ExportFormat = try query.flag("names") ? .namedCSV : .csv
        guard type != MediaType.json else { return Answer(json: try await reduced(range, points: points)) }
        let first = try await page(of: range, after: nil)
        return Answer(body: .stream(export(range, first, as: type == MediaType.ndjson ? .ndjson : csv)))
    }

    /// - Parameter otherwise: What else the route takes, for the error about a missing parameter.
    func range(of query: Query, otherwise: String = "") throws(Problem) -> Range {
        let missing = "is missing" + (otherwise.isEmpty ? "" : ": give it" + otherwise)
        guard let device = try query.device() else { throw .badParameter("device_id", missing) }
        guard let metric = try query.metric() else { throw .badParameter("type", missing) }
        let (from, to) = try span(of: query)
        return Range(series: Series(device: device, metric: metric), from: from, to: to)
    }

    func span(of query: Query) throws(Problem) -> (from: Instant, to: Instant) {
        let now = node.receiptTime()
        let from = try query.instant("from")
        let to = try query.instant("to")
        let start =
            from ?? min(now, to ?? now).advanced(byMicroseconds: -Self.defaultSpanMicroseconds)
        let end = to ?? max(start, now.advanced(byMicroseconds: Self.clockAheadMicrosecondsMax))
        guard start <= end else { throw .badParameter("from", "must not be later than `to`") }
        return (start, end)
    }

    func page(of range: Range, after: HistoryPoint? = nil, limit: Int = HTTPLimits.historyPageMax) async throws(Problem)
        -> [HistoryPoint]
    {
        do {
            return try await node.archive.history(
                of: range.series, from: range.from, to: range.to, after: after, limit: limit)
        } catch {
            throw problem(of: error)
        }
    }

    /// Passes each page to `take`, from `first` until a page is not full.
    @concurrent func forEachPage(
        of range: Range, from first: [HistoryPoint], _ take: @concurrent ([HistoryPoint]) async throws -> Void
    ) async throws {
        var page = first
        while true {
            try await take(page)
            guard page.count >= HTTPLimits.historyPageMax, let last = page.last else { return }
            try Task.checkCancellation()
            page = try await self.page(of: range, after: last)
        }
    }

    // MARK: Charts

    private func outline(of range: Range, points: Int) async throws(Problem) -> [HistoryPoint]? {
        do {
            return try await node.archive.outline(of: range.series, from: range.from, to: range.to, points: points)
        } catch {
            throw problem(of: error)
        }
    }

    func chart(of range: Range, points: Int) async throws -> [HistoryPoint] {
        var reducer = HistoryReducer(pointsMax: points)
        if let outline = try await outline(of: range, points: points) {
            for point in outline { reducer.add(point) }
        } else {
            try await forEachPage(of: range, from: try await page(of: range, after: nil)) { page in
                for point in page { reducer.add(point) }
            }
        }
        return reducer.finish()
    }

    func reduced(_ range: Range, points: Int) async throws -> JSONWriter {
        let kept = try await chart(of: range, points: points)
        let marked = zip(kept, await errors(among: kept, of: range))
        var json = JSONWriter(capacity: 16_384)
        let states = node.names.states(of: range.series)
        json.object { json in
            json.key("device_id")
            json.value(range.series.device.text)
            json.key("type")
            json.value(range.series.metric.text)
            json.writeSeriesNames(node.names[range.series.device], range.series.metric)
            json.key("points")
            json.array(marked) { $0.write($1.0, states: states, isError: $1.1) }
        }
        return json
    }

    private func errors(among points: [HistoryPoint], of range: Range) async -> [Bool] {
        let hasCodes = points.contains { ErrorCode.all.contains($0.value) }
        let usual = hasCodes ? try? await node.archive.usual(of: range.series, from: range.to, to: range.to) : nil
        let past =
            (try? await node.archive.settings(of: range.series)) ?? PointHistory(of: range.series, in: node.names)
        let measure = usual?.measure(set: past.steps.last?.terms.measure)
        var sieve = past.sieve(usual ?? Usual(spans: []), for: measure)
        return points.map { sieve.isError($0.value, at: $0.time) }
    }

    // MARK: Export

    private enum ExportFormat { case csv, namedCSV, ndjson }

    private func export(
        _ range: Range, _ first: [HistoryPoint], as format: ExportFormat
    ) -> @Sendable @concurrent (inout AnswerStream) async throws -> Void {
        { stream in
            var text = JSONWriter(capacity: 64 << 10)
            var (header, cells) = ("timestamp,value,score,result", "")
            if format == .namedCSV {
                var csv = CSVWriter()
                csv.write(range.series, node.names[range.series.device])
                cells = "," + String(decoding: csv.bytes, as: UTF8.self)
                // Excel needs the byte order mark to read the names as UTF-8.
                header = "\u{FEFF}\(header),\(CSVWriter.seriesHeadings.joined(separator: ","))"
            }
            let states = self.node.names.states(of: range.series)
            if format != .ndjson { text.writeLine(header + (states.isEmpty ? "" : ",state")) }
            let stateCells = states.isEmpty ? nil : states.mapValues(CSVWriter.cell)
            try await self.forEachPage(of: range, from: first) { page in
                for point in page {
                    switch format {
                    case .csv, .namedCSV: text.writeCSV(point, followedBy: cells, states: stateCells)
                    case .ndjson: text.writeNDJSON(point, states: states)
                    }
                }
                try await stream.write(text.takeBuffer())
            }
        }
    }
}
