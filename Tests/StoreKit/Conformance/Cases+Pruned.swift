import Ports
import Telemetry
import Testing

extension ConformanceCase {
    static let pruned: [ConformanceCase] = [
        .init("a device of which something came since is not deleted", notDeleted),
        .init("the tombstone of a silent device lies between its silence and now", middle),
        .init("silent devices among a thousand are deleted whole", amongThousand),
        .init("a deletion leaves its lines in the journal, and a spared device none", linesGoWithDeletions),
        .init("a tombstone gets no older", tombstoneStays),
        .init("a device with a shelved or unseen alarm is not deleted", sparedForAlarms),
        .init("an incident, an alarm that is back and a new fault spare a device", sparedForNews),
        .init("an acknowledgement that no longer holds spares a device", sparedAgain),
    ]

    private static func all(_ store: any Store) async throws -> [SilentDevice] {
        try await store.silentDevices(heardThrough: .distantFuture, limit: 10_000)
    }

    private static func sparedForAlarms(_ store: any Store) async throws {
        let token = try await store.elect("n0")
        _ = try await store.beginRun(token, every: 0)
        let now = try #require(try await store.job()?.lastRun)
        func time(_ days: Int64) -> Instant { now.advanced(byMicroseconds: days * 86_400_000_000) }
        let alarms: [(device: String, AlarmPriority, end: Instant?, AlarmAct.Kind?)] = [
            ("shelved", .low, nil, .shelve(until: time(1))), ("unseen", .medium, time(-6), nil),
            ("open", .high, nil, nil), ("seen", .high, time(-1), .acknowledge), ("low", .low, time(-1), nil),
            ("old", .high, time(-8), nil), ("was-shelved", .low, time(-1), .shelve(until: time(-1))),
            ("open-low", .low, nil, nil), ("open-seen", .medium, nil, .acknowledge), ("silent-low", .low, nil, nil),
            ("silent-high", .high, nil, nil), ("expired", .high, nil, .acknowledge),
        ]
        let series = alarms.map { Make.series($0.device) }
        try await store.append(series.map { Make.reading($0, 0) })
        try await store.flush(latest: series.map { Make.latest($0, 0) })
        let listed = try await all(store)
        for (device, priority, end, act) in alarms {
            let kind: AnomalyEpisode.Kind = device.hasPrefix("silent") ? .silence : .anomaly
            let episode = AnomalyEpisode(
                id: "\(device)", kind: kind, series: Make.series(device), start: time(-9), peak: time(-9), end: end,
                score: 1, value: 1, reason: "r", model: .none)
            let alert = Alert(episode, cause: kind, through: time(-9), devices: 1, fate: .told, priority: priority)
            _ = try await store.record(AlertChange(alerts: [alert]))
            if let act { _ = try await store.act(AlarmAct(act, by: "anna", at: time(-2)), on: alert.id) }
        }
        let due: Set = ["open-seen", "silent-low", "seen", "low", "old", "was-shelved"]
        #expect(try await Set(all(store).map(\.device.text)) == due)
        #expect(try await Set(store.delete(listed, reason: "r", token).map(\.device.text)) == due)
        let spared = Set(alarms.map(\.device)).subtracting(due).sorted()
        for _ in 0..<2 {
            let count = try await store.noteSpared(heardThrough: .distantFuture, limit: 99, reason: "alarm", token)
            let told = try await store.audit(limit: 99).filter { $0.decision == .wait && $0.reason == "alarm" }
            #expect(count == spared.count && told.compactMap(\.device?.text).sorted() == spared)
        }
        // Hiding and retention leave the alarms as they are.
        let before = try await store.alarms(AlarmQuery(limit: 99))
        _ = try await store.hide(heardThrough: .distantFuture, grace: nil, limit: 99, reason: "r", token)
        _ = try await store.dropReadings(before: time(400), after: nil, token)
        #expect(try await store.alarms(AlarmQuery(limit: 99)) == before)
        #expect(try await all(store).isEmpty)
        _ = try await store.act(AlarmAct(.acknowledge, by: "anna", at: now), on: "open")
        #expect(try await store.delete(all(store), reason: "r", token).map(\.device.text) == ["open"])
    }

    private static func sparedForNews(_ store: any Store) async throws {
        let series = ["back", "fault", "member", "plain"].map { Make.series($0, $0) }
        try await store.append(series.map { Make.reading($0, 0) })
        let token = try await store.elect("n0")
        _ = try await store.beginRun(token, every: 0)
        let heard = try #require(try await all(store).first).lastHeard
        func ago(_ seconds: Int64) -> Instant { heard.advanced(byMicroseconds: -seconds * 1_000_000) }
        func due() async throws -> Set<String> { Set(try await all(store).map(\.device.text)) }
        func alert(_ device: String, _ id: String, cause: AnomalyEpisode.Kind = .anomaly) -> Alert {
            let episode = AnomalyEpisode(
                id: "\(id)", kind: device == "*" ? .fleet : cause, series: Make.series(device, id), start: ago(9),
                peak: ago(9), end: nil, score: 1, value: 1, reason: "r", model: .none)
            return Alert(episode, cause: cause, through: ago(9), devices: 1, fate: .told, priority: .high)
        }
        var back = alert("back", "back")
        _ = try await store.record(AlertChange(alerts: [back, alert("*", "member")]))
        _ = try await store.act(AlarmAct(.acknowledge, by: "anna", at: ago(8)), on: back.id)
        try await store.note(faults: [alert("fault", "fault").episode])
        #expect(try await due() == ["back", "plain"])
        (back.through, back.times) = (ago(7), 2)
        _ = try await store.record(AlertChange(alerts: [back, alert("*", "cut", cause: .silence)]))
        #expect(try await due().isEmpty)
        try await store.endRun(
            "waits", waiting: Waiting(reason: "r", approval: Approval(heardThrough: ago(-60))), token)
        _ = try await store.approve()
        #expect(try await due() == ["plain"], "an approval covers only the common silence")
        for id in [back.id, "member"] { _ = try await store.act(AlarmAct(.acknowledge, by: "anna", at: heard), on: id) }
        #expect(try await due() == ["back", "member", "plain"])
    }

    private static func sparedAgain(_ store: any Store) async throws {
        let token = try await store.elect("n0")
        _ = try await store.beginRun(token, every: 0)
        let now = try #require(try await store.job()?.lastRun)
        func ago(_ hours: Int64) -> Instant { now.advanced(byMicroseconds: -hours * 3_600_000_000) }
        let alarms: [(device: String, AlarmPriority, seenHoursAgo: Int64, laterValue: Double)] = [
            ("high", .high, 23, 9), ("high-expired", .high, 24, 9), ("medium", .medium, 167, 9),
            ("medium-expired", .medium, 168, 9), ("low", .low, 900, 9), ("steady", .high, 1, 9.5),
            ("worse", .high, 1, 40),
        ]
        try await store.append(alarms.map { Make.reading(Make.series($0.device), 0) })
        let listed = try await all(store)
        for (device, priority, hours, later) in alarms {
            func alert(_ value: Double) -> Alert {
                let episode = AnomalyEpisode(
                    id: "\(device)", kind: .anomaly, series: Make.series(device), start: ago(999), peak: ago(999),
                    end: nil, score: value / 40, value: value,
                    reason: "outside everything seen so far: 9, never above 2 before; usually 1 to 2", model: .none)
                return Alert(episode, cause: .anomaly, through: ago(999), devices: 1, fate: .told, priority: priority)
            }
            _ = try await store.record(AlertChange(alerts: [alert(9)]))
            _ = try await store.act(AlarmAct(.acknowledge, by: "anna", at: ago(hours)), on: alert(9).id)
            _ = try await store.record(AlertChange(alerts: [alert(later)]))
        }
        let due = ["high", "low", "medium", "steady"]
        #expect(try await all(store).map(\.device.text).sorted() == due)
        _ = try await store.hide(heardThrough: .distantFuture, grace: nil, limit: 99, reason: "r", token)
        #expect(try await store.retire(heardThrough: .distantFuture, limit: 99, reason: "r", token).map(\.text) == due)
        #expect(try await store.delete(listed, reason: "r", token).map(\.device.text).sorted() == due)
        for id: AlertID in ["high-expired", "worse"] {
            _ = try await store.act(AlarmAct(.acknowledge, by: "anna", at: now), on: id)
        }
        #expect(try await all(store).map(\.device.text).sorted() == ["high-expired", "worse"])
    }

    private static func notDeleted(_ store: any Store) async throws {
        let series = (0..<5).map { Make.series("d\($0)") }
        try await store.append(series.map { Make.reading($0, 0) })
        let token = try await store.elect("n0")
        let read = try await all(store)
        #expect(read.count == 5)
        // Meanwhile, devices report, store a new series, store to an existing one, or are deleted by an operator.
        try await store.flush(latest: [Make.latest(series[0], 1)])
        try await store.append([Make.reading(Make.series("d1", "new"), 0)])
        try await store.append([Make.reading(series[2], 1)])
        _ = try await store.delete(series[3].device)
        let unknown = SilentDevice(
            device: DeviceID(unchecked: "nobody"), lastHeard: .epoch, readings: 0, isHidden: false)
        let gone = try await store.delete(read + [unknown], reason: "silent", token)
        #expect(gone.map(\.device) == [series[4].device])
        #expect(try await store.devices(after: nil, limit: 10).map(\.device) == series.prefix(3).map(\.device))
        let audit = try await store.audit(limit: 10)
        #expect(audit.map(\.device) == [series[4].device, series[3].device])
        #expect(audit.map(\.job) == ["prune", AuditRow.operatorJob] && audit.map(\.token) == [token, nil])
        #expect(audit.allSatisfy { $0.decision == .delete })
        #expect(try await store.delete([], reason: "silent", token).isEmpty)
        #expect(try await store.delete(read, reason: "silent", token).isEmpty)
    }

    private static func linesGoWithDeletions(_ store: any Store) async throws {
        func line(_ id: String) -> JournalEntry {
            var entry = JournalEntry(.deletion, Alarm.Remark(by: "Bo", at: Make.time(0), note: ""))
            (entry.id, entry.link) = (id, id)
            return entry
        }
        let series = ["asked", "back", "silent"].map { Make.series($0) }
        try await store.append(series.map { Make.reading($0, 0) })
        var silent = try await all(store)
        for index in silent.indices { silent[index].lines = [line(silent[index].device.text), line("shared")] }
        try await store.append([Make.reading(series[1], 1)])
        _ = try await store.delete(series[0].device, isKnown: false, leaving: [line("by hand")])
        _ = try await store.delete(Make.series("unknown").device, isKnown: false, leaving: [line("unknown")])
        _ = try await store.delete(silent, reason: "silent", try await store.elect("n0"))
        #expect(try await store.journal(JournalQuery(.deletion)) == ["by hand", "shared", "silent"].map(line))
    }

    private static func middle(_ store: any Store) async throws {
        let series = Make.series("d")
        try await store.append(Make.readings(series, 0..<3))
        let token = try await store.elect("n0")
        let silent = try #require(try await all(store).first)
        guard case .begun(let before) = try await store.beginRun(token, every: 0) else {
            Issue.record("no run")
            return
        }
        let gone = try await store.delete([silent], reason: "silent for long", token)
        let tombstone = try #require(gone.first)
        let row = try #require(try await store.audit(limit: 1).first)
        #expect(row.device == series.device && row.decision == .delete && row.reason == "silent for long")
        #expect(row.token == token)
        let earliest = silent.tombstone(at: before.time).time
        let latest = silent.tombstone(at: row.time).time
        #expect(earliest > silent.lastHeard && latest < row.time)
        #expect(tombstone.device == series.device && (earliest...latest).contains(tombstone.time))
        #expect(try await store.tombstones(in: [Slot(of: series.device)], limit: 10) == gone)
        // Readings received before the deletion are discarded, and later ones are stored.
        let old = try await store.append(Make.readings(series, 0..<3), to: Make.log(2), receivedAt: tombstone.time)
        #expect(old.discarded == 3)
        #expect(try await store.device(series.device) == nil)
        let after = tombstone.time.advanced(byMicroseconds: 1)
        let new = try await store.append(Make.readings(series, 1..<3), to: Make.log(2), receivedAt: after)
        #expect(new.stored == 2)
        #expect(try await store.wholeHistory(of: series).map(\.value) == [1, 2])
        // The device was recreated, so the pruner's earlier snapshot no longer matches it.
        #expect(try await store.delete([silent], reason: "silent", token).isEmpty)
    }

    private static func amongThousand(_ store: any Store) async throws {
        let series = (0..<1_000).flatMap { [Make.series("d\($0)", "a"), Make.series("d\($0)", "b")] }
        let readings = series.map { Make.reading($0, 0) }
        let verdicts = [Verdict](repeating: Make.verdict(.anomaly), count: readings.count)
        try await store.append(readings, verdicts: verdicts)
        let isSilent = { (series: Series) in series.device.text.hasSuffix("77") }
        let silence = series.map {
            Silence(
                series: $0, start: Make.time(0), noticed: Make.time(9), end: nil, value: 1, usualInterval: 1_000_000)
        }
        try await store.note(silence, ended: [])
        try await store.flush(latest: series.map { Make.latest($0, 0, isHeard: !isSilent($0)) })
        let token = try await store.elect("n0")
        let longest = try #require(try await all(store).first)
        let read = try await store.silentDevices(heardThrough: longest.lastHeard, limit: 50)
        let expected = Set(series.filter(isSilent).map(\.device))
        #expect(Set(read.map(\.device)) == expected && expected.count == 10)
        #expect(read.allSatisfy { $0.readings == 2 })
        let gone = try await store.delete(read, reason: "silent", token)
        #expect(Set(gone.map(\.device)) == expected)
        #expect(Set(try await store.tombstones(in: Make.allSlots, limit: 100)) == Set(gone))
        #expect(try await store.audit(limit: 100).map(\.device).count == 10)
        let rest = Set(series.filter { !isSilent($0) })
        func check(_ note: Comment) async throws {
            let devices = try await store.devices(after: nil, limit: 2_000)
            #expect(Set(devices.map(\.device)) == Set(rest.map(\.device)), note)
            #expect(Set(try await store.saved(in: Make.allSlots).rows.map(\.series)) == rest, note)
            let query = AnomalyQuery(from: .distantPast, to: .distantFuture, limit: 10_000)
            #expect(Set(try await store.anomalies(query).map(\.series)) == rest, note)
            #expect(Set(try await store.silences(query).map(\.series)) == rest, note)
            for one in series where isSilent(one) {
                #expect(try await store.historyIfKnown(of: one) == nil, note)
            }
        }
        try await check("deleted")
        // Replay the transaction from another log, and flush the state that owners still hold.
        let oldest = try #require(gone.map(\.time).min())
        let row = try await store.append(readings, to: Make.log(2), receivedAt: oldest, verdicts: verdicts)
        #expect(row.discarded == 20 && row.duplicates == 1_980 && row.isBalanced)
        try await store.flush(latest: series.map { Make.latest($0, 1) })
        try await store.note(silence, ended: [])
        try await check("replayed")
    }

    private static func tombstoneStays(_ store: any Store) async throws {
        let series = Make.series("d")
        try await store.append([Make.reading(series, 0)])
        let first = try #require(try await store.delete(series.device))
        try await store.append([Make.reading(series, 0)], receivedAt: first.advanced(byMicroseconds: 1))
        // The pruner's deletion must not move the existing tombstone back in time.
        let token = try await store.elect("n0")
        let silent = try #require(try await all(store).first)
        let second = try #require(try await store.delete([silent], reason: "silent", token).first)
        #expect(second.time >= first)
        #expect(try await store.tombstones(in: Make.allSlots, limit: 10) == [second])
    }
}
