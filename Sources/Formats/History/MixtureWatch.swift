/// Notices that the rows of one series come from several sensors: its times repeat or start again just when a column
/// without a role changes.
struct MixtureWatch {
    private struct Watched {
        let column: Int
        /// Set for whole numbers and for text that differs in every row. Such a column changes anyway, so it counts only
        /// if times often repeat and it changes with every repeat.
        let isRestless: Bool
        var changes = 0
        var changesAtRestarts = 0
        var firstLine = 0
    }

    private struct Source {
        var last: Int64
        var direction: Int64 = 0
    }

    private static let columnsCountMax = 8

    private var watched: [Watched]
    private var sources: [Source] = []
    /// For each source, a hash of its last cell in each watched column.
    private var hashes: [UInt64] = []
    private var rowsCount = 0
    private var restartsCount = 0
    private var repeatsCount = 0
    private var hasTimeOfDay = false
    private var repeatedTimes: (count: Int, last: Int64?) = (0, nil)

    init(_ sample: TableSample, free: [Int], values: [Int]) {
        func recurs(_ index: Int) -> Bool {
            2 * Set(sample.columns[index].cells).count <= sample.columns[index].cells.count
        }
        let names = free.filter {
            sample.columns[$0].isMostly { $0 == .text } || Headings.isCounter(sample.columns[$0].heading) && recurs($0)
        }
        let numbers = values.filter {
            (sample.columns[$0].cells.allSatisfy { Int($0) != nil } || StateColumns.fills(sample.columns[$0]))
                && recurs($0)
        }
        let all =
            names.map { Watched(column: $0, isRestless: !recurs($0)) }
            + numbers.map { Watched(column: $0, isRestless: true) }
        watched = Array(all.prefix(Self.columnsCountMax))
    }

    /// - Parameter source: Sources are numbered in the order in which they first appear here.
    @inline(__always)
    mutating func see(_ row: TableReader.Row, source: Int, time: Int64) {
        let isNew = source >= sources.count
        if isNew {
            sources.append(Source(last: time))
            hashes += repeatElement(0, count: watched.count)
        }
        let before = sources[source]
        let direction = (time - before.last).signum()
        let restarts = !isNew && (direction == 0 || direction == -before.direction)
        sources[source].last = time
        if before.direction == 0 { sources[source].direction = direction }
        rowsCount += 1
        if restarts { restartsCount += 1 }
        if restarts, direction == 0 {
            repeatsCount += 1
            if repeatedTimes.last != time { repeatedTimes = (repeatedTimes.count + 1, time) }
        }
        if !hasTimeOfDay { hasTimeOfDay = time % CellTime.day != 0 }
        for index in 0..<watched.count {
            let hash = row[watched[index].column].reduce(UInt64(0)) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
            let last = exchange(&hashes[source * watched.count + index], with: hash)
            guard hash != last, hash != 0, last != 0 else { continue }
            watched[index].changes += 1
            guard watched[index].isRestless ? direction == 0 : restarts else { continue }
            if watched[index].changesAtRestarts == 0 { watched[index].firstLine = row.line }
            watched[index].changesAtRestarts += 1
        }
    }

    /// - Parameter date: The first column of the time.
    func problem(_ sample: TableSample, date: Int) -> HistoryProblem? {
        let mixture = mixture(sample)
        guard !hasTimeOfDay, repeatsCount > 0, 2 * repeatsCount >= rowsCount,
            repeatedTimes.count > 1 || sample.columns.count > 2
        else { return mixture }
        let hours = sample.columns.indices.first { index in
            let cells = Set(sample.columns[index].cells)
            return index != date && sample.columns[index].isMostly { $0 == .clock }
                || cells.count <= 25 && (1...23).allSatisfy(Set(cells.compactMap { Int($0) }).contains)
        }
        let remedy =
            hours.map { "if \(sample.label($0)) has it, pass --time-column \(date + 1) --time-column \($0 + 1)" }
            ?? "write it as 06:30 into a column headed Time"
        return HistoryProblem(
            line: sample.body.first?.line,
            "several rows have the same date and no time of day, so all would be stored at midnight: \(remedy). If the rows are whole days, "
                + (mixture?.reason ?? "pass the column that tells them apart as --device-column"))
    }

    private func mixture(_ sample: TableSample) -> HistoryProblem? {
        let found = watched.first {
            if $0.isRestless { return 3 * repeatsCount > rowsCount && $0.changesAtRestarts == repeatsCount }
            return $0.changes > 0 && 3 * $0.changesAtRestarts >= max($0.changes, restartsCount)
        }
        return found.map {
            HistoryProblem(
                line: $0.firstLine,
                "the times repeat or start again when \(sample.label($0.column)) changes, so it seems to tell series apart: "
                    + Self.remedy(for: $0.column))
        }
    }

    static func remedy(for column: Int) -> String {
        let number = column + 1
        return "pass --device-column \(number), --type-column \(number), --tag-column \(number), "
            + "--value-column or --ignore-column \(number)"
    }

    var warning: String? {
        guard 3 * repeatsCount > rowsCount else { return nil }
        return
            "\(repeatsCount) rows repeat the time of the row before; if a column tells devices apart, pass it as --device-column"
    }
}
