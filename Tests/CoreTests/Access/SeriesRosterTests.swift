import Ports
import Telemetry
import Testing

@Suite struct SeriesRosterTests {
    private static func series(_ device: Int, _ metric: String = "t") -> Series {
        Series(device: DeviceID(unchecked: "d\(device)"), metric: Metric(unchecked: metric))
    }

    private static func roster(limit: Int) -> SeriesRoster {
        var roster = SeriesRoster(limit: limit, newMax: 5)
        roster.update(stored: KeySet(), now: 0)
        return roster
    }

    private static func offer(_ series: Series, to roster: inout SeriesRoster) -> Bool {
        let hash = series.key
        if roster.isKnown(hash) { return true }
        guard roster.reserve(hash) else { return false }
        roster.admit(hash)
        roster.release([hash])
        return true
    }

    @Test func theLimitHoldsAndTheKnownGoOn() {
        var roster = Self.roster(limit: 10)
        let taken = (0..<1_000).filter { Self.offer(Self.series($0), to: &roster) }
        #expect(taken == Array(0..<10))
        #expect(roster.count == 10 && roster.isFull && roster.wantsUpdate)
        #expect((0..<10).allSatisfy { Self.offer(Self.series($0), to: &roster) })
    }

    @Test func aLoanHoldsPlacesOnlyForNewSeriesAndNoneIsGivenNearTheLimit() {
        var roster = Self.roster(limit: 20_000)
        #expect((0..<10).allSatisfy { Self.offer(Self.series($0), to: &roster) })
        let isLent = roster.lend()
        let taken = roster.repay(takenBy: (0..<13).map { Self.series($0).key })
        let loans = (0..<1_000).count { _ in roster.lend() }
        let rest = (13..<20_013).count { roster.reserve(Self.series($0).key) }
        #expect(isLent && taken.count == 3 && rest > 16_000 && loans * SeriesRoster.loan + rest == 20_000 - 13)
    }

    @Test func metricsCountAsDevicesDo() {
        var roster = Self.roster(limit: 3)
        let taken = (0..<10).filter { Self.offer(Self.series(1, "m\($0)"), to: &roster) }
        #expect(taken == [0, 1, 2])
    }

    /// Applies to one message and to many that are parsed concurrently.
    @Test func messagesCannotBringMoreThanThereIsRoomFor() {
        var roster = Self.roster(limit: 3)
        var places = (0..<5).map { roster.reserve(Self.series($0).key) }
        #expect(places == [true, true, true, false, false])
        roster.release((0..<3).map { Self.series($0).key })
        places = (5..<9).map { roster.reserve(Self.series($0).key) }
        #expect(places == [true, true, true, false], "what was not accepted took no place")
    }

    @Test func messagesThatBringTheSameSeriesShareItsPlaceUntilTheLastHasGone() {
        var roster = Self.roster(limit: 2)
        let (one, other, third) = (Self.series(1).key, Self.series(2).key, Self.series(3).key)
        var places = [one, one, other, one, other, third].map { roster.reserve($0) }
        roster.release([one, one])
        roster.admit(other)
        places.append(roster.reserve(third))
        roster.release([one])
        places.append(roster.reserve(third))
        #expect(places == [true, true, true, true, true, false, false, true])
    }

    /// The store may be unavailable after a start, so series that it holds appear to be new.
    @Test func beforeTheStoreWasAskedThereIsRoomForAllThatItMayHold() {
        var roster = SeriesRoster(limit: 10, newMax: 5)
        let taken = (0..<1_000).filter { Self.offer(Self.series($0), to: &roster) }
        #expect(taken == Array(0..<20))
        roster.update(stored: KeySet((0..<10).map { Self.series($0).key }), now: 0)
        #expect(Self.offer(Self.series(3), to: &roster) && !Self.offer(Self.series(100), to: &roster))
    }

    @Test func whatTheStoreHoldsIsKnownAndWhatItLostMakesRoom() {
        var roster = Self.roster(limit: 10)
        for device in 0..<5 { #expect(Self.offer(Self.series(device), to: &roster)) }
        #expect(roster.wantsUpdate, "many are new since the store was asked")
        // The store holds other nodes' series and all but one of this node's.
        let stored = KeySet((1..<9).map { Self.series($0).key })
        roster.update(stored: stored, now: 0)
        #expect(roster.count == 9, "the one that is not stored yet still counts")
        #expect(!roster.wantsUpdate)
        #expect(roster.isKnown(Self.series(7).key))
        // All are deleted. The series that never reached the store expires after two rotations.
        let turn: UInt64 = 601 * 1_000_000_000
        roster.update(stored: KeySet(), now: turn)
        #expect(roster.count == 1)
        roster.update(stored: KeySet(), now: turn * 2)
        #expect(roster.count == 0)
    }

    /// The store has 100 series.
    @Test(arguments: [(200, 5), (3_000, 22), (Int.max, 100)])
    func aReloadWaitsLongerFarFromTheLimit(limit: Int, newCount: Int) {
        var (roster, stored) = (Self.roster(limit: limit), KeySet())
        for number in 1...100 { stored.insert(Self.series(-number).key) }
        roster.update(stored: stored, now: 0)
        #expect((1...100).first { Self.offer(Self.series($0), to: &roster) && roster.wantsUpdate } == newCount)
    }

    @Test func namesThatTouchAreNotConfused() {
        let one = Series(device: DeviceID(unchecked: "ab"), metric: Metric(unchecked: "c"))
        let other = Series(device: DeviceID(unchecked: "a"), metric: Metric(unchecked: "bc"))
        #expect(one.key != other.key)
    }
}
