import Testing

/// One operand has a gap, and the other goes on.
extension DerivedTests {
    @Test(arguments: [20..<21, 20..<23, 20..<40, 20..<200], [["a", "b"], ["b", "a"]])
    func anOperandThatPausedAloneIsInStepAtOnce(gap: Range<Int>, order: [String]) throws {
        for apart in [0, 10_000] as [Int64] {
            let sums = try sums(rows: gap.upperBound + 50, apart: apart) { gap.contains($0) ? ["a"] : order }
            #expect(sums.indices.dropFirst(gap.upperBound).filter { sums[$0] != [Double(2 * $0)] } == [])
        }
    }

    /// During a later gap it holds, and so it may in the row of its return.
    @Test func anOperandStaysInStepThroughSeveralGaps() throws {
        let gaps = [20..<26, 30..<36, 40..<46]
        let sums = try sums(rows: 80) { row in gaps.contains { $0.contains(row) } ? ["a"] : ["a", "b"] }
        #expect([27..<30, 37..<40, 47..<80].joined().filter { sums[$0] != [Double(2 * $0)] } == [])
    }

    @Test(
        arguments: [
            ([20..<40], 30), ([20..<40], 43), ([3..<20], nil), ([7..<9], nil),
            ([20..<26, 30..<36, 40..<46, 50..<56, 60..<66, 70..<76], nil),
        ] as [([Range<Int>], Int?)], [0, 10_000] as [Int64])
    func noRowAfterAReturnHasAFormerValue(life: (gaps: [Range<Int>], restart: Int?), apart: Int64) throws {
        func isAway(_ row: Int) -> Bool { life.gaps.contains { $0.contains(row) } }
        let sums = try sums(rows: 110, apart: apart, restart: life.restart) { isAway($0) ? ["a"] : ["a", "b"] }
        #expect(sums.indices.filter { !isAway($0) && !isAway($0 - 1) && sums[$0] != [Double(2 * $0)] } == [])
    }

    @Test func anOperandThatSlowsDownForGoodHolds() throws {
        let sums = try sums(rows: 90) { $0 < 30 || $0 % 4 == 0 ? ["a", "b"] : ["a"] }
        #expect((48..<90).filter { !sums[$0].contains(Double($0 + $0 / 4 * 4)) } == [])
    }
}
