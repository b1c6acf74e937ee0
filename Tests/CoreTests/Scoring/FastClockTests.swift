import Core
import Ports
import Telemetry
import Testing

/// After a device's fast clock is corrected, its future-dated readings must not hide the current ones.
@Suite struct FastClockTests {
    private static let ahead = 240.0

    /// Ten readings of a clock that is ahead, one a second, the last received at second 10.
    private func fast() -> SlotBench {
        var bench = SlotBench("a")
        bench.open()
        for second in 1...10 { hear(&bench, at: Double(second), says: Double(second) + Self.ahead, 21) }
        return bench
    }

    @discardableResult
    private func hear(_ bench: inout SlotBench, at second: Double, says: Double, _ value: Double) -> Verdict? {
        let effects = bench.ask(SlotBench.series, time: says, receivedAt: second, value: value)
        return SlotBench.verdicts(effects).first
    }

    private func value(_ bench: SlotBench) -> Double? { bench.core.series?[SlotBench.series]?.value }

    @Test func whatAFastClockDatedAheadGivesWay() {
        var bench = fast()
        for second in 11...20 {
            let verdict = hear(&bench, at: Double(second), says: Double(second), 20 + Double(second) / 10)
            #expect(value(bench) == 20 + Double(second) / 10)
            #expect(verdict?.isLate == false && verdict?.result == .normal, "second \(second)")
        }
    }

    /// The same holds if the state was loaded from the store or pulled from another owner.
    @Test(arguments: [true, false]) func theNextOwnerKnowsItToo(_ isFromStore: Bool) throws {
        var (old, next) = (fast(), SlotBench("b"))
        if isFromStore {
            next.open(old.core.takeChanged(atMost: 10))
        } else {
            next.handle(.owned(from: old.me))
            next.handle(.pulled(try SlotBench.sent(old.pull(by: next.me)), from: old.me))
        }
        hear(&next, at: 11, says: 11, 22)
        #expect(value(next) == 22)
        // The former owner's state arrives late and predates the clock correction.
        next.handle(.pulled(try SlotBench.sent(fast().given(by: next.me)), from: old.me))
        #expect(value(next) == 22)
    }

    /// A much older reading stays late after a clock correction, and small clock skew is not a correction.
    @Test func lateReadingsStayLate() {
        var bench = fast()
        #expect(hear(&bench, at: 11, says: -600, 5)?.isLate == true)
        #expect(value(bench) == 21)
        hear(&bench, at: 12, says: 12, 22)
        hear(&bench, at: 13, says: 15, 23)
        #expect(hear(&bench, at: 14, says: 14, 24)?.isLate == true)
        #expect(value(bench) == 23)
    }
}

extension SlotBench {
    fileprivate func given(by owner: Owner) -> SlotCore.SlotTransfer? {
        var copy = self
        return copy.pull(by: owner)
    }
}
