import Core
import Ports
import Telemetry
import Testing

/// How a slot's owner detects devices that stop reporting. Times are in seconds, the same on all clocks.
struct SilenceTests {
    private static let other = Owner(name: "other", incarnation: 1)
    private static let humidity = Series(device: SlotBench.device, metric: Metric(unchecked: "humidity"))
    private static let neighbour = series("neighbour")

    private static func instant(_ seconds: Double) -> Instant { Instant(microseconds: Int64(seconds * 1_000_000)) }

    /// A series of another device in the same slot.
    private static func series(_ device: String) -> Series {
        Series(device: DeviceID(unchecked: device), metric: SlotBench.metric)
    }

    // MARK: Detection

    @Test func aDeviceThatStopsIsToldOnceWithWhatWasHeardLast() {
        var owner = SlotBench("owner")
        owner.open()
        owner.listen(0...20, hearing: [SlotBench.series], every: 1)
        // The threshold is at least a minute, and the slot is checked twice a second.
        let silences = owner.listen(20...220)
        #expect(silences.count == 1)
        let silence = silences.first
        #expect(silence?.series == SlotBench.series)
        #expect(silence?.start == Self.instant(20))
        #expect(silence?.noticed == Self.instant(80.5))
        #expect(silence?.end == nil)
        #expect(silence?.value == 20)
        #expect(silence?.usualInterval == 1_000_000)
        #expect(owner.core.series?[SlotBench.series]?.isSilent(at: Self.instant(0)) == true, "`latest` says so, too")
    }

    @Test(arguments: [(1, 60.5), (10, 60.5), (20, 60.5), (30, 90.5), (300, 900.5)])
    func howLongItTakesDependsOnItsRhythm(seconds: Int, after: Double) {
        var owner = SlotBench("owner")
        owner.open()
        let last = Double(max(20, 6 * seconds))
        owner.listen(0...last, hearing: [SlotBench.series], every: Double(seconds))
        let silences = owner.listen(last...(last + 2_000))
        #expect(silences.map(\.noticed) == [Self.instant(last + after)])
    }

    @Test func aMetricThatStopsIsNoSilenceWhileItsDeviceIsHeard() {
        var owner = SlotBench("owner")
        owner.open()
        owner.listen(0...20, hearing: [SlotBench.series, Self.humidity], every: 1)
        var silences = owner.listen(20...200, hearing: [Self.humidity], every: 1)
        #expect(silences.isEmpty)
        let states = owner.core.series
        #expect(states?[SlotBench.series]?.isSilent(at: Self.instant(200)) == true, "`latest` shows that the metric is")
        #expect(states?[Self.humidity]?.isSilent(at: Self.instant(200)) == false)
        silences = owner.listen(200...400)
        #expect(silences.map(\.series) == [Self.humidity], "one, called like the first of its metrics")
        #expect(silences.map(\.start) == [Self.instant(200)])
    }

    /// The battery reports every ten minutes, but the device is silent once its fastest metric is overdue.
    @Test func aDeviceIsMissedByTheMetricThatIsDueFirst() {
        var owner = SlotBench("owner")
        owner.open()
        let battery = Series(device: SlotBench.device, metric: Metric(unchecked: "battery"))
        for time in stride(from: 0.0, through: 6_000, by: 600) {
            owner.hear(battery, time: time, at: time)
            let silences = owner.listen(time...(time + 599.5), hearing: [SlotBench.series], every: 10)
            #expect(silences.isEmpty)
        }
        let silences = owner.listen(6_600...7_000)
        #expect(silences.map(\.series) == [battery])
        #expect(silences.map(\.start) == [Self.instant(6_590)])
        #expect(silences.map(\.noticed) == [Self.instant(6_650.5)])
        let ends = SlotBench.ends(owner.hear(SlotBench.series, time: 7_001, at: 7_001))
        #expect(ends == [SilenceEnd(series: battery, start: Self.instant(6_590), end: Self.instant(7_001))])
    }

    @Test func whatDoesNotFitIsToldByTheNextLooks() {
        var owner = SlotBench("owner")
        owner.open()
        let names = (0..<7).map { Self.series("d\($0)") }
        owner.listen(0...20, hearing: names, every: 2)
        let counts = (0..<5).map { step in
            owner.look(at: 90 + Double(step) / 2, atMost: 3).map(\.series)
        }
        // Seventy seconds without a check count as a process stall.
        #expect(counts.allSatisfy { $0.isEmpty })
        let early = owner.listen(92...210)
        #expect(early.isEmpty)
        let told = (0..<4).map { step in owner.look(at: 210.5 + Double(step) / 2, atMost: 3).map(\.series) }
        #expect(told == [Array(names[0..<3]), Array(names[3..<6]), Array(names[6...]), []])
    }

    // MARK: Ends

    @Test(arguments: [(101.0, 101.0), (20, 20), (12, 20)])
    func theFirstReadingAfterItEndsIt(time: Double, end: Double) {
        var owner = SlotBench("owner")
        owner.open()
        owner.listen(0...20, hearing: [SlotBench.series], every: 1)
        owner.listen(20...100)
        let effects = owner.hear(SlotBench.series, time: time, at: 101)
        #expect(
            SlotBench.ends(effects)
                == [SilenceEnd(series: SlotBench.series, start: Self.instant(20), end: Self.instant(end))])
        let next = owner.hear(SlotBench.series, time: 102, at: 102)
        #expect(SlotBench.ends(next).map(\.end) == (time == 101 ? [] : [Self.instant(101)]))
        let isSilent = owner.core.series?[SlotBench.series]?.isSilent(at: Self.instant(102))
        #expect(isSilent == false)
        let again = owner.listen(102...240)
        #expect(again.count == 1, "and the next one is noticed, too")
    }

    /// A device counts as active again even if its firmware renamed the metric.
    @Test func anyMetricEndsTheSilenceOfItsDevice() {
        var owner = SlotBench("owner")
        owner.open()
        owner.listen(0...20, hearing: [SlotBench.series, Self.humidity], every: 1)
        owner.listen(20...100)
        let new = Series(device: SlotBench.device, metric: Metric(unchecked: "a new one"))
        let ended = [SilenceEnd(series: Self.humidity, start: Self.instant(20), end: Self.instant(101))]
        for (one, ends) in [(new, ended), (SlotBench.series, []), (Self.humidity, [])] {
            let effects = owner.hear(one, time: 101, at: 101)
            #expect(SlotBench.ends(effects) == ends)
        }
    }

    @Test func aReadingThatWasReceivedBeforeItSaysNothing() {
        var owner = SlotBench("owner")
        owner.open()
        owner.listen(0...20, hearing: [SlotBench.series], every: 1)
        owner.listen(20...100)
        // An old reading arrives from the log of a node that was down.
        let effects = owner.hear(SlotBench.series, time: 12.5, receivedAt: 12.5, at: 101)
        #expect(SlotBench.ends(effects).isEmpty)
        let isSilent = owner.core.series?[SlotBench.series]?.isSilent(at: Self.instant(0))
        #expect(isSilent == true)
    }

    @Test func aLongPauseEndsASilenceDetectedByAnEarlierOwner() {
        // After a restart the owner has only the store's rows.
        var owner = SlotBench("owner")
        owner.open([Self.row(SlotBench.series, at: 20)])
        let effects = owner.hear(SlotBench.series, time: 60, at: 60)
        #expect(
            SlotBench.ends(effects)
                == [SilenceEnd(series: SlotBench.series, start: Self.instant(20), end: Self.instant(60))])
        var soon = SlotBench("soon")
        soon.open([Self.row(SlotBench.series, at: 20)])
        let none = soon.hear(SlotBench.series, time: 25, at: 25)
        #expect(SlotBench.ends(none).isEmpty)
    }

    @Test func aSilenceDoesNotSlowTheRhythmDown() {
        var owner = SlotBench("owner")
        owner.open()
        owner.listen(0...20, hearing: [SlotBench.series], every: 1)
        owner.hear(SlotBench.series, time: 3_620, at: 3_620)
        let after = owner.core.series?[SlotBench.series]?.silentAfter ?? 0
        #expect(after < 75_000_000, "an hour's silence, and the next is noticed in time")
        // Yet a new rhythm is learned.
        for time in stride(from: 3_920.0, through: 6_620, by: 300) {
            owner.hear(SlotBench.series, time: time, at: time)
        }
        let slow = owner.core.series?[SlotBench.series]?.silentAfter ?? 0
        #expect(slow >= 600_000_000)
    }

    // MARK: No false alarms

    /// All nodes restart after five minutes of downtime. Clients that could not connect retry later.
    @Test func aRestartIsNoSilenceOfThoseThatComeBackInTime() {
        var owner = SlotBench("owner")
        let late = Self.series("late")
        owner.now = Moment(microseconds: 300_000_000)
        owner.open([SlotBench.series, Self.neighbour, late].map { Self.row($0, at: 20, every: 4) })
        var silences = owner.listen(300...320)
        owner.hear(SlotBench.series, time: 320, at: 320)
        silences += owner.listen(320.5...379)
        owner.hear(SlotBench.series, time: 379, at: 379)
        silences += owner.listen(379.5...419)
        owner.hear(late, time: 419, at: 419)
        silences += owner.listen(419.5...420)
        #expect(silences.isEmpty)
        silences = owner.listen(420.5...430)
        #expect(silences.map(\.series) == [Self.neighbour])
        #expect(silences.map(\.start) == [Self.instant(20)])
    }

    @Test func aProcessThatStoodStillHeardNothingAndSaysNothing() {
        var owner = SlotBench("owner")
        owner.open()
        owner.listen(0...20, hearing: [SlotBench.series, Self.neighbour], every: 1)
        // The owner stalls for ten minutes. One of the two devices never reports again.
        let first = owner.look(at: 620)
        #expect(first.isEmpty)
        let silences = owner.listen(620.5...760, hearing: [Self.neighbour], every: 1)
        #expect(silences.map(\.series) == [SlotBench.series])
    }

    @Test func anOwnerByAnOldRingSaysNothing() {
        var owner = SlotBench("owner")
        owner.open()
        owner.listen(0...20, hearing: [SlotBench.series], every: 1)
        owner.handle(.disowned(to: Self.other))
        let byOldRing = owner.listen(20...140)
        #expect(byOldRing.isEmpty)
        // The owner regains the slot and restarts its observation period.
        owner.handle(.owned(from: Self.other))
        let early = owner.listen(140.5...260)
        #expect(early.isEmpty)
        let silences = owner.listen(260.5...262)
        #expect(silences.count == 1)
    }

    @Test func whatComesByHandOverIsListenedToFirst() throws {
        var before = SlotBench("before")
        before.open()
        before.listen(0...20, hearing: [SlotBench.series], every: 1)
        // The slot was opened long before its state arrives.
        var after = SlotBench("after")
        after.handle(.owned(from: before.me))
        after.listen(0...1)
        after.handle(.pullFailed(from: before.me))
        after.handle(.warmed([], []))
        after.listen(1...28)
        after.handle(.offered(by: before.me))
        after.handle(.pulled(try SlotBench.sent(before.pull(by: after.me)), from: before.me))
        let early = after.listen(28.5...88)
        #expect(early.isEmpty)
        let silences = after.listen(88.5...89)
        #expect(silences.count == 1)
    }

    /// Both sides of a partition own the slot, but devices report to only one side.
    @Test(arguments: [false, true])
    func aPartitionsFalseSilenceEndsWhenTheStatesMeet(isMineLater: Bool) throws {
        var here = SlotBench("here")
        here.open()
        here.listen(0...20, hearing: [SlotBench.series], every: 1)
        var there = SlotBench("there")
        there.open([Self.row(SlotBench.series, at: 20, every: 1)])
        let silences = here.listen(20...100)
        #expect(silences.count == 1)
        there.now = Moment(microseconds: 20_000_000)
        there.listen(21...100, hearing: [SlotBench.series], every: 1)
        let ended = [SilenceEnd(series: SlotBench.series, start: Self.instant(20), end: Self.instant(100))]
        if isMineLater {
            there.handle(.offered(by: here.me))
            let effects = there.handle(.pulled(try SlotBench.sent(here.pull(by: there.me)), from: here.me))
            #expect(SlotBench.ends(effects) == ended)
        } else {
            here.handle(.offered(by: there.me))
            let effects = here.handle(.pulled(try SlotBench.sent(there.pull(by: here.me)), from: there.me))
            #expect(SlotBench.ends(effects) == ended)
            let isSilent = here.core.series?[SlotBench.series]?.isSilent(at: Self.instant(101))
            #expect(isSilent == false)
        }
    }

    @Test func theStoresRowsThatComeLateEndWhatTheyMayHaveBegun() {
        var owner = SlotBench("owner")
        owner.handle(.owned(from: nil))
        owner.hear(SlotBench.series, time: 90, at: 90)
        owner.handle(.warmFailed)
        let effects = owner.handle(.warmed([Self.row(SlotBench.series, at: 20)], []))
        #expect(
            SlotBench.ends(effects)
                == [SilenceEnd(series: SlotBench.series, start: Self.instant(20), end: Self.instant(90))])
    }

    @Test func aDeletedDeviceIsNotMissed() {
        var owner = SlotBench("owner")
        owner.open()
        owner.listen(0...20, hearing: [SlotBench.series], every: 1)
        owner.handle(.forget(SlotBench.device, at: Self.instant(25)))
        let silences = owner.listen(20...200)
        #expect(silences.isEmpty)
    }

    private static func row(_ series: Series, at time: Double, every seconds: Int64 = 1) -> LatestRow {
        LatestRow(
            series: series, time: instant(time), value: 1, verdict: .learning, lastHeard: instant(time),
            usualInterval: seconds * 1_000_000, state: [])
    }
}
