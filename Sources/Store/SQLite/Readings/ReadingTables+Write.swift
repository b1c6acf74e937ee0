import Blocks
import Ports
import SQL

/// Puts new readings into blocks and runs, and merges runs.
extension ReadingTables {
    /// Stores the readings of one commit, which are in order and new to the store.
    /// - Returns: The number of the newest commit now.
    func append(_ readings: [StoredReading], after last: Int64) throws(StoreError) -> Int64 {
        var run = try newRun()
        run.commit = last &+ 1
        let rewritten = try distribute(readings[...], to: &run)
        if run.count > 0 { try save(run) }
        // `NewestTimes` learns of a commit from its run, so one whose readings are not all there takes a second number.
        let commit = last &+ (run.count == readings.count ? 1 : 2)
        try connection.run(
            "UPDATE layout SET commits = $1, appended = appended + $2, rewritten = rewritten + $3",
            [.int64(commit), .int64(Int64(readings.count)), .int64(Int64(rewritten))])
        return commit
    }

    /// Does one transaction's part of the merge that is most due.
    /// - Returns: The number of readings that it moved; nil if no merge is due.
    func mergePart() throws(StoreError) -> Int? {
        let all = try runs()
        guard let plan = MergePlan(all, commit: try ReadingLayout(connection).commits) else { return nil }
        var (sources, target): ([Run], Run)
        switch plan {
        case .begin(let ids): (sources, target) = (all.filter { ids.contains($0.id) }, try newRun())
        case .resume(let id):
            sources = all.filter { $0.target == id }
            target = all.first { $0.id == id } ?? Run(id: id, count: 0, seriesCount: 0)
        }
        let (parts, through) = try nextParts(of: sources)
        var readings: [StoredReading] = []
        readings.reserveCapacity(parts.count * (SQLiteLimits.blockReadings + SQLiteLimits.blockReadingsMin))
        // In the order of the runs, a series' readings mostly need no sorting.
        for part in parts.sorted(by: { $0.run < $1.run }) {
            let own = part.lastSeries <= through ? try take(part) : try self.readings(at: part) ?? []
            readings += own[..<own.firstIndex(past: { $0.series <= through })]
        }
        let rewritten = readings.count + (try distribute(readings.orderedWithoutDuplicates()[...], to: &target))
        for var source in sources {
            (source.target, source.mergedThrough) = (target.id, through)
            if through == .max { try drop(source) } else { try save(source) }
        }
        if through == .max, target.count == 0 { try drop(target) } else { try save(target) }
        try connection.run("UPDATE layout SET rewritten = rewritten + $1", [.int64(Int64(rewritten))])
        return readings.count
    }

    /// The parts that hold the lowest series of some runs, about `mergedPerTransaction` readings in all.
    /// - Returns: Also the last of those series; `.max` if they are the last of the runs.
    private func nextParts(of runs: [Run]) throws(StoreError) -> (parts: [BlockPlace], through: Int64) {
        let sql = BlockTable.parts.places(where: "run = $1 ORDER BY last_series LIMIT $2")
        let countMax = SQLiteLimits.mergedPerTransaction / SQLiteLimits.blockReadings
        var parts: [BlockPlace] = []
        for run in runs { parts += try places(sql, [.int64(run.id), .int64(Int64(countMax + 1))]) }
        parts.sort { $0.lastSeries < $1.lastSeries }
        let through = parts.count > countMax ? parts[countMax - 1].lastSeries : .max
        return (parts.filter { $0.firstSeries <= through }, through)
    }

    /// Puts each series that has enough readings into its blocks, and adds the others to a run.
    /// - Returns: How many readings of existing blocks were written again.
    private func distribute(_ readings: ArraySlice<StoredReading>, to run: inout Run) throws(StoreError) -> Int {
        // The next part is `parted`, followed by the stretch from `start` on. Most parts are one stretch, and need no copy.
        var (parted, start, rewritten): ([StoredReading], Int, Int) = ([], readings.startIndex, 0)
        func insertPart(before end: Int) throws(StoreError) {
            try insert(parted.isEmpty ? readings[start..<end] : (parted + readings[start..<end])[...], run: run.id)
            (parted, start) = ([], end)
        }
        for segment in readings.segments {
            guard segment.count < SQLiteLimits.blockReadingsMin else {
                rewritten += try settle(readings[segment])
                parted += readings[start..<segment.lowerBound]
                start = segment.upperBound
                continue
            }
            (run.count, run.seriesCount) = (run.count &+ Int64(segment.count), run.seriesCount &+ 1)
            run.firstTime = min(run.firstTime, readings[segment.lowerBound].time)
            run.lastTime = max(run.lastTime, readings[segment.upperBound - 1].time)
            if parted.count + segment.upperBound - start >= SQLiteLimits.blockReadings {
                try insertPart(before: segment.upperBound)
            }
        }
        try insertPart(before: readings.endIndex)
        return rewritten
    }

    /// Puts readings of one series into its blocks. Each joins the first block that does not end before it. Those after the
    /// last block fill that one up, and then begin new ones.
    /// - Returns: How many readings of existing blocks were written again.
    @discardableResult
    func settle(_ readings: ArraySlice<StoredReading>) throws(StoreError) -> Int {
        var (rest, rewritten) = (readings, 0)
        let full = SQLiteLimits.blockReadings
        while let first = rest.first {
            let key: [SQLValue] = [.int64(first.series), .int64(first.time), .double(first.value)]
            let inner = try places(Self.blockOfReading, key).first
            let last = inner == nil ? try places(Self.lastBlock, [key[0]]).first : nil
            var old: ArraySlice<StoredReading> = []
            if let block = inner ?? last, inner != nil || block.count < full { old = try take(block) }
            // The first reading always goes, so that a damaged index cannot keep this loop running.
            let end = inner.map { block in rest.dropFirst().firstIndex(past: { !block.end.precedes($0) }) }
            let all = old.merged(with: rest[..<(end ?? rest.endIndex)])
            (rest, rewritten) = (rest[(end ?? rest.endIndex)...], rewritten + old.count)
            // Only the last block grows later, so inner ones are split evenly.
            let pieces = (all.count + full - 1) / full
            let size = inner == nil ? full : (all.count + pieces - 1) / pieces
            for start in stride(from: 0, to: all.count, by: size) { try insert(all[start...].prefix(size)) }
        }
        return rewritten
    }

    private static let blockOfReading = BlockTable.blocks.places(
        where: """
            run = 0 AND last_series = $1 AND (last_time, last_value) >= ($2, $3) ORDER BY last_time, last_value LIMIT 1
            """)
    private static let lastBlock = BlockTable.blocks.places(
        where: "run = 0 AND last_series = $1 ORDER BY last_time DESC, last_value DESC LIMIT 1")
}
