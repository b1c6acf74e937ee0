import Ports
import Telemetry
import Testing

@testable import Node

extension DeriverTests {
    private static func keys(_ readings: [Reading]) -> Set<ReadingChoice.Key> {
        Set(readings.map { .init(time: $0.time, value: $0.value) })
    }

    private func expect(deleting gone: [Reading], takes orphans: [Reading], leaves rest: [Reading]) async throws {
        let stored = (gone + orphans + rest).sorted { $0.time < $1.time }
        let choice = ReadingChoice(gone[0].series, keys: Self.keys(gone))
        for pageMax in [3, 100] {
            let search = OrphanSearch(choice: choice, series: Self.sum, names: Self.names, pageMax: pageMax) {
                series, from, limit in
                stored.filter { $0.series == series && $0.time >= from }.prefix(limit).map {
                    HistoryPoint(time: $0.time, value: $0.value, score: 0, result: .normal)
                }
            }
            var found: Set<ReadingChoice.Key> = []
            try await search.run { found.formUnion($0.keys ?? []) }
            #expect(found == Self.keys(orphans))
        }
    }

    @Test(arguments: [false, true]) func resultsGoWithTheirOperand(isCorrected: Bool) async throws {
        let right = isCorrected ? Self.readings("a", 1...9) + Self.readings("sum", 1...9) : []
        let ofFormerFormula = Self.readings("sum", [5]) { _ in -4 }
        try await expect(
            deleting: Self.readings("a", 1...9) { _ in 700 }, takes: Self.readings("sum", 1...9) { _ in 701 },
            leaves: Self.readings("b", 1...9) + right + ofFormerFormula)
    }

    @Test(arguments: [1, 8] as [Int64]) func resultsOfAHeldOperandStayIfItsFormerValueGivesThem(value: Int64)
        async throws
    {
        let operands = Self.readings("b", stride(from: 60, through: 600, by: 60)) + Self.readings("a", 590...630)
        let later = Self.readings("sum", 610...620) { _ in value + 1 }
        try await expect(
            deleting: Self.readings("b", [610]) { _ in value }, takes: value == 1 ? [] : later,
            leaves: operands + Self.readings("sum", 590...609) + (value == 1 ? later : []))
    }
}
