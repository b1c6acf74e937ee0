import Blocks
package import Ports
import SQL
package import Telemetry

/// The store's methods that read or delete readings.
extension SQLiteStore {
    func scanning<T: Sendable>(
        _ doing: String, _ body: @escaping @Sendable (ReadingTables) throws -> T
    ) async throws(StoreError) -> T {
        try await read(doing) { [damage] in try body(ReadingTables($0, damage: damage)) }
    }

    package func history(
        of series: Series, from: Instant, to: Instant, after: HistoryPoint?, limit: Int
    ) async throws(StoreError) -> [HistoryPoint] {
        try await scanning("reading history") { tables in
            let id = try SeriesLookUp.id(of: series, tables.connection)
            guard limit > 0, let times = ClosedRange(from: max(from, after?.time ?? from), to: to) else { return [] }
            let last = after.map { StoredReading(series: id, time: $0.time.microseconds, value: $0.value) }
            let countMax = min(limit, SQLLimits.answerRowsMax)
            var points: [HistoryPoint] = []
            try tables.scan(id, times) { readings in
                let start = readings.firstIndex(past: { last?.precedes($0) == false })
                points += readings[start...].prefix(countMax - points.count).lazy.map(\.point)
                return points.count < countMax
            }
            return points
        }
    }

    package func series(in slots: [Slot]) async throws(StoreError) -> [ListedSeries] {
        try await read("listing series") { connection in
            var listed = try SlotSeries.list(slots, connection)
            let pending = try PendingCounts.sums(of: listed.map(\.id).sorted(), connection)
            for index in listed.indices { listed[index].readingsCount &+= pending[listed[index].id] ?? 0 }
            return listed
        }
    }

    package func firstTimes(after times: [Int64: Instant]) async throws(StoreError) -> [Int64: Instant] {
        try await scanning("looking for newer readings") { tables in
            // In the order of the series, a part that many of them share is unpacked once.
            try times.sorted { $0.key < $1.key }.reduce(into: [:]) { found, one in
                found[one.key] = try tables.first(of: one.key, after: one.value.microseconds) { _ in true }
            }
        }
    }

    /// A block that is no wider than two of the chart's points gives only its extremes and its anomalies.
    package func outline(
        of series: Series, from: Instant, to: Instant, points: Int
    ) async throws(StoreError) -> [HistoryPoint]? {
        try await scanning("reading a chart") { tables in
            let id = try SeriesLookUp.id(of: series, tables.connection)
            guard let times = ClosedRange(from: from, to: to) else { return [] }
            let widthMax = try Self.outlinedWidth(of: id, times, points: max(1, points), tables)
            let codec = tables.connection.codec
            var reducer = HistoryReducer(pointsMax: points)
            try tables.scan(id, times) { place, block throws(FormatError) in
                guard Double(place.lastTime) - Double(place.firstTime) < widthMax else { return false }
                let picks = try codec.head(of: block).extremes + codec.anomalies(of: block).map(\.point)
                for point in picks.sorted(by: { $0.time < $1.time }) { reducer.add(point) }
                return true
            } take: { readings in
                for index in readings.indices { reducer.add(readings[index].point) }
                return true
            }
            return reducer.finish()
        }
    }

    /// - Returns: In microseconds; 0 if the blocks hold so few readings that the chart should choose among all.
    private static func outlinedWidth(
        of id: Int64, _ times: ClosedRange<Int64>, points: Int, _ tables: ReadingTables
    ) throws(StoreError) -> Double {
        var blocks = tables.blockPages(of: id, times)
        var (count, first, last) = (0, Int64.max, Int64.min)
        while let block = try blocks.first() {
            blocks.dropFirst()
            guard block.lies(within: times) else { continue }
            (count, first, last) = (count + block.count, min(first, block.firstTime), block.lastTime)
        }
        guard count / points >= SQLiteLimits.outlinedPerPointMin else { return 0 }
        return 2 * (Double(last) - Double(first)) / Double(points)
    }

    package func summarise(_ series: Series, with summariser: Summariser) async throws(StoreError) -> Summariser {
        try await scanning("summing up readings") { tables in
            let id = try SeriesLookUp.id(of: series, tables.connection)
            var summariser = summariser
            guard let times = ClosedRange(from: summariser.window.lowerBound, to: summariser.window.upperBound) else {
                return summariser
            }
            try tables.scan(id, times) { _, block throws(FormatError) in
                summariser.add(try tables.connection.codec.head(of: block).digest)
            } take: { readings in
                summariser.add(readings)
                return !summariser.isOverfull
            }
            return summariser
        }
    }

    package func fill(_ log: DayLog, from series: Series) async throws(StoreError) -> DayLog {
        try await scanning("reading for a report") { tables in
            let id = try SeriesLookUp.id(of: series, tables.connection)
            var log = log
            guard let times = ClosedRange(from: log.window.lowerBound, to: log.window.upperBound) else { return log }
            try tables.scan(id, times) { readings in
                readings.pour(into: &log)
                return true
            }
            return log
        }
    }

    package func anomalies(_ query: AnomalyQuery) async throws(StoreError) -> [AnomalyRow] {
        try await scanning("reading anomalies") { try SQLiteAnomalySearch(query, $0).run() }
    }

    package func sample(_ query: SampleQuery) async throws(StoreError) -> [SampledSeries] {
        try await scanning("reading a sample of \(query.metric)") { try SQLiteSampleSearch(query: query).run($0) }
    }

    func faults(where chosen: String, _ values: [SQLValue], _ connection: SQLiteConnection) throws -> [AnomalyEpisode] {
        let tables = ReadingTables(connection, damage: damage)
        var faults = try connection.select(FaultTable.select(chosen, end: "NULL"), values, FaultTable.row)
        let known = try faults.indices.compactMap { index in
            try SeriesLookUp.knownID(of: faults[index].series, connection).map { (id: $0, index: index) }
        }
        // In the order of the series, a part that many of them share is unpacked once. The records of one breach share
        // one search for its end.
        var last: (id: Int64, isSilence: Bool, end: Instant?)?
        let ordered = known.sorted { ($0.id, faults[$0.index].lastsThrough) < ($1.id, faults[$1.index].lastsThrough) }
        for (id, index) in ordered where faults[index].provenEnd == nil {
            let (isSilence, start) = (faults[index].kind == .silence, faults[index].lastsThrough)
            if last?.id != id || last?.isSilence != isSilence || last?.end ?? .distantFuture <= start {
                let end = try tables.first(of: id, after: start.microseconds) {
                    isSilence || FaultTable.endingResults.contains($0.result)
                }
                last = (id, isSilence, end)
            }
            faults[index].end = last?.end
        }
        return faults
    }

    package func deletePart(of choice: ReadingChoice) async throws(StoreError) -> DeletedPart? {
        guard let part = try await SpanDeletion(choice, in: self),
            let times = ClosedRange(from: part.span.lowerBound, to: part.span.upperBound)
        else { return nil }
        let count = try await write("deleting readings") { [damage] connection in
            guard try DeedTable.isUnfinished(choice.erasure, connection) else { return 0 }
            let id = try SeriesLookUp.id(of: part.series, connection)
            let count = try ReadingTables(connection, damage: damage).remove(
                of: id, times, keys: part.keys.map(Set.init))
            if choice.includesLatest { try connection.run("DELETE FROM latest \(SpanDeletion.rows)", part.values(id)) }
            if part.keys == nil {
                try connection.run("DELETE FROM shadow_scores \(SpanDeletion.rows)", part.values(id))
            }
            for key in part.keys ?? [] {
                try connection.run(
                    "DELETE FROM shadow_scores WHERE series = $1 AND time = $2 AND value = $3",
                    [.int64(id), .time(key.time), .double(key.value)])
            }
            try ReadingLayout.voidOlderOutlines(connection)
            try connection.run(
                "UPDATE series SET readings = readings - $2 WHERE id = $1", [.int64(id), .int64(Int64(count))])
            return count
        }
        return DeletedPart(count: count, end: part.span.upperBound)
    }
}

extension Summariser {
    /// Takes readings in digests of a few dozen where it can, which is several times faster than one by one.
    fileprivate mutating func add(_ readings: ArraySlice<StoredReading>) {
        for start in stride(from: readings.startIndex, to: readings.endIndex, by: SQLiteLimits.digestedReadings) {
            let piece = readings[start...].prefix(SQLiteLimits.digestedReadings)
            if let digest = piece.digest, add(digest) { continue }
            piece.pour(into: &self)
        }
    }
}
