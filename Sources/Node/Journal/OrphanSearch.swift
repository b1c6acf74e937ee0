import Core
import Ports
import Telemetry

/// Finds the readings of a derived series that lose their ground when some readings of an operand are deleted.
///
/// It needs those readings still in the store. A value that today's formula does not give from them stays.
struct OrphanSearch {
    typealias Key = ReadingChoice.Key

    /// Operands may have several values at one time. A result with more possible rows than this stays.
    private static let rowsMax = 4_096
    /// This many remaining readings before a step show the operand's rhythm.
    private static let leadIn = 64

    let choice: ReadingChoice
    let series: Series
    let names: NameCatalogue
    var pageMax = 5_000
    let read: @Sendable (Series, Instant, Int) async throws(StoreError) -> [HistoryPoint]

    /// Gives `take` the readings step by step, oldest first.
    func run(_ take: (ReadingChoice) async throws(StoreError) -> Void) async throws(StoreError) {
        guard let formula = names.formula(of: series, keeping: choice.series), formula.formula.isOfRows,
            let place = formula.operands.firstIndex(of: choice.series)
        else { return }
        // The last deleted reading may have held until the next.
        let end = try await page(choice.series, choice.range.upperBound, 1).first?.time ?? .distantFuture
        var from = choice.range.lowerBound
        var earlier = try await points(of: choice.series, before: from)
        while from < end, case let results = try await page(series, from, pageMax), let start = results.first?.time,
            start < end
        {
            var (columns, until) = ([[HistoryPoint]](), min(end, reach(of: results)))
            for operand in formula.operands {
                let next = try await page(operand, start, pageMax)
                columns.append(try await points(of: operand, before: start) + next)
                until = min(until, reach(of: next))
            }
            from = max(until, start.advanced(byMicroseconds: 1))
            let first = columns[place].first?.time ?? start
            var rest = columns
            rest[place] = earlier.filter { $0.time < first } + columns[place].filter { !isDeleted($0) }
            earlier = rest[place].filter { $0.time < from }.suffix(Self.leadIn)
            let after = DerivedReplay(rest, by: formula, as: series, names)
            let orphans = results.filter { $0.time < from && needsDeleted($0, columns, formula) && !after.derives($0) }
            guard !orphans.isEmpty else { continue }
            try await take(ReadingChoice(series, keys: Set(orphans.map { Key(time: $0.time, value: $0.value) })))
        }
    }

    /// Whether some rows give the result, and each of them has a deleted reading.
    private func needsDeleted(_ result: HistoryPoint, _ columns: [[HistoryPoint]], _ formula: FittedFormula) -> Bool {
        // An operand that came last gives the row its time, so the others may be a little ahead.
        for looksAhead in [false, true] {
            var rows = [(values: [Double](), isLost: false)]
            for (operand, column) in zip(formula.operands, columns) {
                let next = column.partitionPoint { $0.time <= result.time }
                let held = column[..<next].last?.time ?? .distantPast
                let end = looksAhead && held < result.time ? min(next + 1, column.count) : next
                let points = column[column.partitionPoint { $0.time < held }..<end]
                guard rows.count * points.count <= Self.rowsMax else { return false }
                let isChosen = operand == choice.series
                rows = rows.flatMap { row in
                    points.map { (row.values + [$0.value], row.isLost || isChosen && isDeleted($0)) }
                }
            }
            rows.removeAll { formula.result(of: $0.values) != result.value }
            if !rows.isEmpty { return rows.allSatisfy(\.isLost) }
        }
        return false
    }

    private func isDeleted(_ point: HistoryPoint) -> Bool {
        choice.range.contains(point.time) && choice.keys?.contains(Key(time: point.time, value: point.value)) != false
    }

    /// The page has all readings before this time.
    private func reach(of page: [HistoryPoint]) -> Instant { page.dropFirst(pageMax - 1).last?.time ?? .distantFuture }

    private func points(of series: Series, before time: Instant) async throws(StoreError) -> [HistoryPoint] {
        try await ReadingSearch.points(of: series, before: time, in: page)
    }

    private func page(_ series: Series, _ from: Instant, _ limit: Int) async throws(StoreError) -> [HistoryPoint] {
        guard from < .distantFuture else { return [] }
        return try await ReadingSearch.known { () async throws(StoreError) in try await read(series, from, limit) }
    }
}
