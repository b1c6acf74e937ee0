import Ports
import Telemetry
import Testing

extension ConformanceCase {
    static let silent: [ConformanceCase] = [
        .init("a device is silent by its own rhythm", byRhythm),
        .init("devices are counted and told by when they were heard last", toldBySilence),
        .init("a device that is heard comes out of hiding", hiddenAndHeard),
        .init("a fast device is not hidden for a minute") { try await spared(every: 1, for: 60, $0) },
        .init("a slow device is not hidden between reports") { try await spared(every: 300, for: 900, $0) },
        .init("a new device is not hidden for ten minutes") { try await spared(every: 0, for: 600, $0) },
        .init("no device is spared beyond the longest grace") { try await spared(every: 900, for: 1_000, $0) },
        .init("a row that only moved is no sign of life", moved),
        .init("at most so many devices are hidden, each told in the audit", hideLimited),
        .init("a device that is restored counts as heard", restored),
        .init("a kept device is not pruned until it is released or has reported", keptFromPruner),
        .init("the states of many series are read at once", statesOfSeries),
        .init("the series of slots are listed and counted without a state too", seriesOfSlots),
        .init("unscored readings are noted until an owner has seen them all", unscoredSpans),
        .init("late readings beyond a limit are noted too", lateSpans),
        .init("a log notes the readings of a clock that went back", backdatedReadings),
    ]

    /// Makes devices report at strictly increasing times and returns those times.
    private static func heard(_ count: Int, every interval: Int64 = 0, _ store: any Store) async throws -> [Instant] {
        var times: [Instant] = []
        for number in 0..<count {
            let series = Make.series("d\(number)")
            try await store.append([Make.reading(series, 0)])
            try await store.flush(latest: [Make.latest(series, 0, usualInterval: interval)])
            times.append(try #require(try await store.device(series.device)).lastHeard)
        }
        #expect(times == times.sorted() && Set(times).count == count)
        return times
    }

    private static func names(_ numbers: some Sequence<Int>) -> [DeviceID] {
        numbers.map { DeviceID(unchecked: "d\($0)") }
    }

    private static func toldBySilence(_ store: any Store) async throws {
        #expect(try await store.census(after: .epoch, old: .distantPast) == Census(heard: 0, fellSilent: 0))
        #expect(try await store.silentDevices(heardThrough: .distantFuture, limit: 10).isEmpty)
        let times = try await heard(6, store)
        let token = try await store.elect("n0")
        let cases: [(recent: Int, old: Int, Census)] = [
            (5, 0, Census(heard: 0, fellSilent: 5)), (3, 1, Census(heard: 2, fellSilent: 2)),
            (0, 0, Census(heard: 5, fellSilent: 1)),
        ]
        for (recent, old, expected) in cases {
            #expect(try await store.census(after: times[recent], old: times[old]) == expected)
        }
        // Reading counts that are not yet merged into the totals are included.
        try await store.append(Make.readings(Make.series("d0", "other"), 0..<7))
        let all = try await store.silentDevices(heardThrough: .distantFuture, limit: 10)
        #expect(all.map(\.device) == names(0..<6))
        #expect(all.map(\.lastHeard) == times)
        #expect(all.map(\.readings) == [8, 1, 1, 1, 1, 1])
        #expect(all.allSatisfy { !$0.isHidden })
        for limit in [-1, 0, 1, 5] {
            let found = try await store.silentDevices(heardThrough: times[2], limit: limit)
            #expect(found == Array(all.prefix(min(3, max(0, limit)))))
        }
        #expect(try await store.hide(heardThrough: times[1], grace: nil, limit: 10, reason: "r", token) == names(0..<2))
        #expect(try await store.census(after: times[3], old: .distantPast) == Census(heard: 2, fellSilent: 4))
        let hidden = try await store.silentDevices(heardThrough: times[2], limit: 10)
        #expect(hidden.map(\.isHidden) == [true, true, false])
        for isHidden in [true, false] {
            let some = try await store.silentDevices(
                heardThrough: .distantFuture, grace: nil, isHidden: isHidden, limit: 3)
            #expect(some.map(\.device) == (isHidden ? names(0..<2) : names(2..<5)))
        }
    }

    private static func keptFromPruner(_ store: any Store) async throws {
        let times = try await heard(4, store)
        let token = try await store.elect("n0")
        let due = try await store.silentDevices(heardThrough: .distantFuture, limit: 9)
        #expect(
            try await store.setKept(true, names((0..<250).map { $0 == 3 ? 2 : $0 }.reversed()), by: "anna")
                == names(0..<3))
        #expect(try await store.keptDevices(limit: 2) == names(0..<2))
        #expect(try await store.audit(limit: 9).map(\.decision) == [.keep, .keep, .keep])
        #expect(try await store.census(after: times[3], old: .distantPast) == Census(fellSilent: 4))
        #expect(try await store.silentDevices(heardThrough: .distantFuture, limit: 1).map(\.device) == names([3]))
        #expect(
            try await store.hide(heardThrough: .distantFuture, grace: nil, limit: 9, reason: "r", token) == names([3]))
        #expect(try await store.delete(due, reason: "r", token).map(\.device) == names([3]), "also in mid-run")
        try await store.flush(latest: [
            Make.latest(Make.series("d0"), 1), Make.latest(Make.series("d2"), 1, isHeard: false),
        ])
        #expect(try await store.setKept(false, names(0..<2), by: "ben") == names([1]))
        #expect(try await store.audit(limit: 1).map(\.reason) == ["ben: left to the pruner again"])
        #expect(try await store.keptDevices(limit: 9) == names([2]))
        #expect(try await store.silentDevices(heardThrough: .distantFuture, limit: 9).map(\.device) == names([1, 0]))
    }

    private static func statesOfSeries(_ store: any Store) async throws {
        let all = (0..<150).map { Make.series("d\($0 / 2)", "m\($0 % 2)") }
        try await store.append(all.map { Make.reading($0, 0) })
        try await store.flush(latest: all.enumerated().map { Make.latest($1, 0, state: [UInt8($0)]) })
        let found = try await store.states(of: all.dropFirst() + [Make.series("unknown"), all[1]])
        #expect(found.count == 149)
        for index in 1..<150 { #expect(found[all[index]] == [UInt8(index)]) }
    }

    private static func seriesOfSlots(_ store: any Store) async throws {
        let all = [Make.series("a", "x"), Make.series("a", "y"), Make.series("b"), Make.series("unasked")]
        try await store.append(all.map { Make.reading($0, 0) })
        try await store.flush(latest: [Make.latest(all[0], 0)])
        let slots = ["a", "b", "unknown"].map { Slot(of: DeviceID(unchecked: $0)) }
        try await store.append([0, 1, 2].map { Make.reading(all[0], $0) })
        #expect(try await store.saved(in: slots).lacking == [slots[0], slots[1]])
        let listed = try await store.series(in: slots).sorted { $0.series < $1.series }
        try #require(listed.map(\.series) == Array(all.prefix(3)))
        #expect(listed.map(\.readingsCount) == [3, 1, 1] && !listed.contains(where: \.isRetired))
        #expect(try await store.series(in: []) == [])
        let most = (0..<Slot.count).map { Slot(UInt16($0)) }.filter { $0 != Slot(of: all[3].device) }
        #expect(try await store.series(in: most).sorted { $0.series < $1.series } == listed)

        let ids = listed.map(\.id)
        let firsts = try await store.firstTimes(after: [
            ids[0]: Make.time(0), ids[1]: Make.time(0), ids[2]: .distantPast,
        ])
        #expect(firsts == [ids[0]: Make.time(1), ids[2]: Make.time(0)])
        #expect(try await store.firstTimes(after: [:]) == [:])
        try await store.flush(latest: [Make.latest(all[2], 0)])
        #expect(try await store.saved(in: slots).lacking == [slots[0]])
    }

    private static func unscoredSpans(_ store: any Store) async throws {
        let (one, other) = (Make.series("a"), Make.series("b"))
        try await store.append(Make.readings(one, 0..<1))
        #expect(try await store.unscoredSpans(after: .min, limit: 9) == [])
        try await store.append(Make.readings(one, 3..<6), verdicts: [.unscored, .unscored, Make.normal])
        try await store.append(Make.readings(other, 7..<8), verdicts: [.unscored])
        let seen = try await store.unscoredSpans(after: .min, limit: 9)
        try #require(seen.map(\.series) == [one, other])
        #expect(seen.map(\.times) == [Make.time(3)...Make.time(4), Make.time(7)...Make.time(7)])
        #expect(try await store.unscoredSpans(after: seen[0].id, limit: 9) == [seen[1]])

        try await store.append(Make.readings(one, 1..<2), verdicts: [.unscored])
        try await store.forget(unscored: seen)
        #expect(try await store.unscoredSpans(after: .min, limit: 9).map(\.times) == [Make.time(1)...Make.time(4)])
        _ = try await store.delete(one.device)
        #expect(try await store.unscoredSpans(after: .min, limit: 9) == [])
    }

    private static func lateSpans(_ store: any Store) async throws {
        let one = Make.series("a")
        let limit = AlarmLimit(id: "l", metric: one.metric, low: nil, high: 0)
        let late = [ModelID.none, limit.model].map { Verdict(result: .normal, score: 0, model: $0, isLate: true) }
        try await store.append(Make.readings(one, 0..<2), verdicts: late)
        let seen = try await store.unscoredSpans(after: .min, limit: 9)
        #expect(seen.map(\.times) == [Make.time(1)...Make.time(1)] && seen.map(\.isScored) == [true])
        try await store.append(Make.readings(one, 2..<3), verdicts: [.unscored])
        try await store.append(Make.readings(one, 3..<5), verdicts: late)
        #expect(try await store.unscoredSpans(after: .min, limit: 9).map(\.isScored) == [false])
    }

    private static func backdatedReadings(_ store: any Store) async throws {
        func receive(_ device: String, at second: Int64, log: UInt64 = 1) async throws -> Reading {
            let reading = Reading(series: Make.series(device), time: Make.time(second), value: -0.1)
            try await store.append([reading], to: Make.log(log), receivedAt: reading.time)
            return reading
        }
        _ = try await [receive("a", at: 1_000), receive("a", at: 990), receive("c", at: 0, log: 2)]
        let behind = try await [receive("a", at: 1), receive("a", at: 2), receive("b", at: 1)]
        _ = try await receive("a", at: 1_001)
        let notes = behind.map { BackdatedReading($0, step: Make.time(1_000), wasFollowed: true) }
        #expect(try await store.backdatedReadings(after: nil, limit: 9) == notes)
        #expect(try await store.backdatedReadings(after: behind[0], limit: 1) == [notes[1]])
        try await store.forget(backdated: [behind[0], behind[2]])
        #expect(try await store.backdatedReadings(after: nil, limit: 9) == [notes[1]])

        _ = try await receive("a", at: 200_000)
        let missed = Make.reading(Make.series("z"), 5)
        try await store.append([missed], to: Make.log(3), receivedAt: missed.time, verdicts: [.unscored])
        #expect(try await store.backdatedReadings(after: behind[1], limit: 9).map(\.reading) == [missed])
    }

    private static func byRhythm(_ store: any Store) async throws {
        let minute: Int64 = 60_000_000
        let times = try await heard(3, every: 10 * minute, store)
        // (Minutes since the last device reported, number of approved devices, expected census.)
        let cases: [(Int64, Int, Census)] = [
            (0, 0, Census(heard: 3)), (15, 0, Census(heard: 3)), (25, 0, Census(late: 3)),
            (40, 0, Census(heard: 0, fellSilent: 3)), (40, 2, Census(heard: 0, fellSilent: 1)),
            (40, 3, Census(heard: 0, fellSilent: 0)),
        ]
        for (minutes, approvedCount, expected) in cases {
            let query = CensusQuery(
                through: times[2].advanced(byMicroseconds: minutes * minute + 1), crowdAfter: minute, old: .distantPast,
                approved: approvedCount > 0 ? times[approvedCount - 1] : nil)
            #expect(try await store.census(query) == expected, "\(minutes) min, \(approvedCount) approved")
        }
    }

    private static func spared(every interval: Int64, for seconds: Int64, _ store: any Store) async throws {
        let second: Int64 = 1_000_000
        let time = try await heard(1, every: interval * second, store)[0]
        let token = try await store.elect("n0")
        for (silence, due) in [(seconds * second - 1, []), (seconds * second, names([0]))] {
            let grace = HidingGrace(through: time.advanced(byMicroseconds: silence), longest: 1_000 * second)
            #expect(grace.spares(heard: time, usualInterval: interval * second) == due.isEmpty)
            let planned = try await store.silentDevices(heardThrough: time, grace: grace, isHidden: false, limit: 9)
            let hidden = try await store.hide(heardThrough: time, grace: grace, limit: 9, reason: "silent", token)
            #expect(planned.map(\.device) == due && hidden == due)
        }
    }

    private static func hiddenAndHeard(_ store: any Store) async throws {
        let times = try await heard(3, store)
        let token = try await store.elect("n0")
        #expect(
            try await store.hide(heardThrough: times[1], grace: nil, limit: 10, reason: "silent", token) == names(0..<2)
        )
        #expect(try await store.hide(heardThrough: times[1], grace: nil, limit: 10, reason: "again", token).isEmpty)
        let rows = try await store.audit(limit: 10)
        #expect(rows.reversed().map(\.device) == names(0..<2))
        #expect(rows.allSatisfy { $0.decision == .hide && $0.reason == "silent" && $0.token == token })
        #expect(try await store.devices(after: nil, limit: 10).map(\.isHidden) == [true, true, false])
        try await store.flush(latest: [Make.latest(Make.series("d1"), 1)])
        let devices = try await store.devices(after: nil, limit: 10)
        #expect(devices.map(\.isHidden) == [true, false, false])
        #expect(devices[1].lastHeard > times[2])
        #expect(devices[0].lastHeard == times[0])
    }

    private static func moved(_ store: any Store) async throws {
        let times = try await heard(2, store)
        let token = try await store.elect("n0")
        _ = try await store.hide(heardThrough: times[1], grace: nil, limit: 10, reason: "silent", token)
        let series = Make.series("d0")
        try await store.flush(latest: [Make.latest(series, 7, 7, isHeard: false)])
        // The row is written although it does not count as device activity.
        #expect(try await store.saved(in: [Slot(of: series.device)]).rows.map(\.value) == [7])
        let devices = try await store.devices(after: nil, limit: 10)
        #expect(devices.map(\.isHidden) == [true, true])
        #expect(devices.map(\.lastHeard) == times)
        // A device counts as active if only one of its series, or only an older row, is marked as heard.
        try await store.append([Make.reading(Make.series("d0", "other"), 0)])
        try await store.flush(latest: [
            Make.latest(series, 8, isHeard: false), Make.latest(Make.series("d0", "other"), 1),
            Make.latest(Make.series("d1"), 3), Make.latest(Make.series("d1"), 4, isHeard: false),
        ])
        let again = try await store.devices(after: nil, limit: 10)
        #expect(again.map(\.isHidden) == [false, false])
        #expect(again.allSatisfy { $0.lastHeard > times[1] })
    }

    private static func hideLimited(_ store: any Store) async throws {
        let times = try await heard(6, store)
        let token = try await store.elect("n0")
        #expect(try await store.hide(heardThrough: times[5], grace: nil, limit: 0, reason: "r", token).isEmpty)
        #expect(try await store.hide(heardThrough: times[5], grace: nil, limit: -1, reason: "r", token).isEmpty)
        var hidden: [DeviceID] = []
        for expected in [4, 2, 0] {
            let part = try await store.hide(heardThrough: times[5], grace: nil, limit: 4, reason: "r", token)
            #expect(part.count == expected)
            hidden += part
        }
        #expect(hidden.sorted() == names(0..<6))
        #expect(try await store.audit(limit: 10).compactMap(\.device).sorted() == hidden.sorted())
    }

    private static func restored(_ store: any Store) async throws {
        let times = try await heard(2, store)
        let token = try await store.elect("n0")
        let silent = try await store.silentDevices(heardThrough: times[1], limit: 10)
        _ = try await store.hide(heardThrough: times[1], grace: nil, limit: 10, reason: "silent", token)
        #expect(try await store.restore(DeviceID(unchecked: "nobody")) == nil)
        let device = DeviceID(unchecked: "d0")
        let time = try #require(try await store.restore(device))
        #expect(time > times[1])
        let rows = try await store.audit(limit: 1)
        #expect(rows.map(\.device) == [device] && rows.map(\.decision) == [.restore] && rows[0].token == nil)
        // Only the pruner sees the adjusted time. Users still see when the device last reported.
        let row = try #require(try await store.device(device))
        #expect(!row.isHidden && row.lastHeard == times[0])
        #expect(try await store.silentDevices(heardThrough: times[1], limit: 10).map(\.device) == names([1]))
        #expect(try await store.silentDevices(heardThrough: time, limit: 10).map(\.lastHeard) == [times[1], time])
        #expect(try await store.census(after: times[1], old: .distantPast) == Census(heard: 1, fellSilent: 1))
        #expect(try await store.hide(heardThrough: times[1], grace: nil, limit: 10, reason: "silent", token).isEmpty)
        // The earlier snapshot of the device is stale, so the device is not deleted.
        let gone = try await store.delete(silent, reason: "silent", token)
        #expect(gone.map(\.device) == names([1]))
    }
}
