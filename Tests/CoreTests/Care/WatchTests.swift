import Core
import Ports
import Telemetry
import Testing
import Upkeep

private let origin = Instant(rfc3339: "2026-11-22T15:00:00Z") ?? .epoch
private func moment(_ seconds: Int) -> Moment { Moment(microseconds: Int64(seconds) * 1_000_000) }
private func time(_ seconds: Int) -> Instant { origin.advanced(byMicroseconds: Int64(seconds) * 1_000_000) }

struct TroubleWatchTests {
    private let trouble = Trouble(.broker, .high, after: 30_000_000, "away")

    private func confirmations(observedAt seconds: some Sequence<Int>, until end: Int) -> [Int] {
        var watch = TroubleWatch()
        let observed = Set(seconds)
        return (0...end).filter {
            !watch.look(observed.contains($0) ? [trouble] : [], now: moment($0), at: time($0)).begun.isEmpty
        }
    }

    @Test func aTroubleIsConfirmedOnceAfterItsPatience() {
        #expect(confirmations(observedAt: 0...29, until: 100) == [])
        #expect(confirmations(observedAt: 0...100, until: 100) == [30])
        #expect(
            confirmations(observedAt: stride(from: 0, through: 100, by: 3), until: 100) == [30], "it comes and goes")
        #expect(confirmations(observedAt: Array(0...20) + Array(30...50), until: 100) == [], "two restarts")
    }

    @Test func aFrozenProcessLooksAgain() {
        var watch = TroubleWatch()
        for second in [0, 600] { #expect(watch.look([trouble], now: moment(second), at: time(second)).begun.isEmpty) }
    }
}

struct DiskWatchTests {
    private static let (size, gigabyte, hour): (Int64, Int64, Int) = (64_000_000_000, 1_000_000_000, 3_600)

    /// The first second at which a disk with this free space is in trouble, with the words.
    private func firstTrouble(days: Int, _ free: (Int) -> Int64) -> (at: Int, words: String)? {
        var watch = DiskWatch()
        for second in stride(from: 0, to: days * 24 * Self.hour, by: 20) {
            // The node restarts every five hours.
            if second.isMultiple(of: 5 * Self.hour) { watch = DiskWatch(slowPaces: watch.slowPaces) }
            watch.look(size: Self.size, free: free(second), after: 20_000_000)
            let trouble = watch.trouble(
                of: "pi", folder: "/data", uses: [("the store" as Wording, 30 * Self.gigabyte)], isRefusing: false,
                clock: .utc,
                at: time(second))
            if let trouble { return (second, trouble.words) }
        }
        return nil
    }

    @Test func aSteadyLossIsToldTwoWeeksAheadWithItsDate() throws {
        let (at, words) = try #require(
            firstTrouble(days: 20) { 20 * Self.gigabyte - Int64($0) * Self.gigabyte / 86_400 })
        #expect((6 * 24 * Self.hour - 60...6 * 24 * Self.hour + 60).contains(at))
        #expect(
            words.contains("will be full on 2026-12-12") && words.contains("30 GB for the store, 20 GB for other files")
        )
    }

    @Test func aNightlyJobShowsInTheDays() {
        #expect(
            firstTrouble(days: 6) { (20 - 2 * Int64($0 / 86_400)) * Self.gigabyte }?.words.contains("will be full")
                == true)
    }

    @Test func aCopyOrATrimmedLogPredictsNothing() {
        #expect(firstTrouble(days: 5) { ($0 < 86_400 ? 30 : 8) * Self.gigabyte } == nil)
        #expect(firstTrouble(days: 5) { 3 * Self.gigabyte - Int64($0 % 7_200) * 9_000 } == nil)
    }

    @Test func littleRoomIsToldWithoutATrend() {
        #expect(firstTrouble(days: 1) { _ in 900_000_000 }?.words.contains("is running out of room") == true)
        #expect(firstTrouble(days: 1) { _ in 1_000_000 }?.words.contains("is all but full") == true)
    }
}

struct ClockWatchTests {
    private struct Machine {
        var watch = ClockWatch()

        mutating func look(at second: Int, offBy error: Int = 0, isSynchronised: Bool) -> Trouble? {
            watch.look(node: "n0", isSynchronised: isSynchronised, now: moment(second), at: time(second + error))
        }
    }

    @Test(arguments: [true, false]) func aJumpIsTroubleUntilItIsUndone(isSynchronised: Bool) {
        var machine = Machine()
        #expect(machine.look(at: 0, isSynchronised: isSynchronised) == nil)
        let trouble = machine.look(at: 1, offBy: 365 * 86_400, isSynchronised: isSynchronised)
        #expect(trouble?.words.contains("jumped 365 d ahead") == true && trouble?.since == time(1))
        #expect(machine.look(at: 2, isSynchronised: isSynchronised) == nil)
    }

    @Test func theFirstSynchronisationIsNoTrouble() {
        var machine = Machine()
        #expect(machine.look(at: 0, offBy: -86_400, isSynchronised: false) == nil)
        #expect(machine.look(at: 1, isSynchronised: true) == nil)
    }

    @Test func aClockBehindTheStoreTakesTheBlameUntilItIsSet() {
        var machine = Machine()
        machine.watch.take(StoreClocks(time: time(-7_200), steady: time(0)), now: moment(0), at: time(-7_200))
        #expect(machine.look(at: 1, offBy: -7_200, isSynchronised: false)?.priority == .medium)
        let blamed = [true, false].map { machine.watch.isToBlame(isSynchronised: $0, now: moment(2), at: time(-7_198)) }
        #expect(blamed == [false, true])
        #expect(machine.look(at: 3, offBy: -7_200, isSynchronised: false)?.haltsWork == true)
        #expect(machine.look(at: 4, isSynchronised: false) == nil, "a person has set it")
    }

    @Test func clocksThatDisagreeAreTrouble() {
        var machine = Machine()
        machine.watch.compare(with: "node n1", time(600), now: moment(0), at: time(0))
        #expect(machine.look(at: 1, isSynchronised: true)?.words.contains("10 min behind that of node n1") == true)
        #expect(machine.look(at: 60, isSynchronised: true) == nil, "n1 has left")
    }
}

struct TroubleWordsTests {
    /// These sentences are put together from pieces, and a piece that is no `Wording` would leave its sentence English.
    @Test(arguments: [true, false]) func troublesAreWordedLikeThoseOfReleasedNodes(isBad: Bool) throws {
        var (node, disk, apart, jumping) = (NodeCondition(node: "n0"), DiskWatch(), ClockWatch(), ClockWatch())
        (node.isStalled, node.isLogFull, node.unmetPolicy, node.deadMembers) = (true, isBad, .two, ["n1"])
        disk.look(size: 64_000_000_000, free: 900_000_000, after: 20_000_000)
        apart.take(StoreClocks(time: time(900), steady: isBad ? time(900) : nil), now: moment(0), at: time(0))
        _ = apart.isToBlame(isSynchronised: false, now: moment(0), at: time(0))
        _ = jumping.look(node: "n0", isSynchronised: false, now: moment(0), at: time(0))
        let watched = [
            disk.trouble(
                of: "pi", folder: "/d", uses: [("the store" as Wording, 9)], isRefusing: isBad, clock: .utc, at: time(0)
            ),
            apart.look(node: "n0", isSynchronised: false, now: moment(0), at: time(0)),
            jumping.look(node: "n0", isSynchronised: false, now: moment(1), at: time(isBad ? 900 : -900)),
        ]
        let comparing = NodeCondition.troubles(ofComparingOn: "n0", deaf: ["n1"], isBehind: true)
        for trouble in try node.troubles + comparing + watched.map({ try #require($0) }) {
            #expect(trouble.finding.translations == [.german: Language.german(sentences: trouble.words)])
        }
    }
}
