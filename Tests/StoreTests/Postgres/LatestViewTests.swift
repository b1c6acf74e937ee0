import Depth
import Harness
import Ports
import SQL
import Synchronization
import Telemetry
import Testing

@testable import Store
@testable import StoreKit

@Suite("The table latest as a view", .enabled(if: Server.isInstalled, .noPostgres), .tags(.seeded))
struct LatestViewTests {
    private static let series = PostgresWork().series(0)
    private static let slots = [Slot(of: series.device)]

    /// One series with a saved row at its first reading, and three later ones. The last is an anomaly.
    private struct Setting {
        let server: PostgresServer
        let database: String
        let store: PostgresStore
        let start = Instant.now.advanced(byMicroseconds: -60_000_000)

        init(_ mode: Mode = .plain) async throws {
            server = try Server.shared(mode)
            database = try server.database()
            store = try Server.store(server.address(database))
            _ = try await store.prepare()
            let work = PostgresWork()
            _ = try await work.register(store)
            let readings = (0..<4).map { [start] in
                Reading(series: series, time: start.advanced(byMicroseconds: $0 * 10_000_000), value: Double($0))
            }
            var verdicts = VerdictBatch(repeating: .learning, count: 3)
            verdicts.append(Verdict(result: .anomaly, score: 1, model: .states, isLate: false))
            let batch = ScoredBatch(
                position: .start, readings: ReadingBatch(receivedAt: start, readings: readings), verdicts: verdicts)
            _ = try await store.commit(
                StoreTransaction(
                    log: work.log, writer: PostgresWork.writer, start: .start, end: batch.end, batches: [batch],
                    damaged: 0, accepted: batch.end))
            try await save(0)
        }

        func save(_ number: Int64) async throws {
            let time = start.advanced(byMicroseconds: number * 10_000_000)
            let row = LatestRow(
                series: series, time: time, value: Double(number), verdict: .learning, lastHeard: time,
                usualInterval: 10_000_000, state: [7])
            #expect(try await store.flush(latest: [row]) == [])
        }

        func grow() async { await store.adapt(toSeries: ViewPlan.seriesMin + 1, besideOlderNodes: false) }

        @discardableResult func run(_ sql: String) throws -> String { try server.run(sql, in: database) }
    }

    @Test(arguments: Mode.atThisDepth)
    func itKeepsItsColumnsAndReadersAndStaysFresh(mode: Mode) async throws {
        let setting = try await Setting(mode)
        let columns = """
            SELECT string_agg(column_name || data_type, ',' ORDER BY ordinal_position) FROM information_schema.columns
            WHERE table_name = 'latest'
            """
        let before = try setting.run(columns)
        try setting.run("GRANT SELECT ON latest TO pg_monitor")
        #expect(try await setting.store.saved(in: Self.slots).later.isEmpty && setting.store.sparedSeriesMax == 0)
        await setting.grow()
        #expect(setting.store.sparedSeriesMax > ViewPlan.seriesMin)
        #expect(try setting.run(columns) == before)
        #expect(try setting.run("SELECT has_table_privilege('pg_monitor', 'latest', 'SELECT')") == "t")
        #expect(try setting.run("SELECT value, last_heard = time FROM latest") == "2|t")
        let saved = try await setting.store.saved(in: Self.slots)
        #expect(saved.rows.map(\.value) == [0] && saved.later[Self.series]?.map(\.value) == [1, 2, 3])
        let start = setting.start.advanced(byMicroseconds: 10_000_000)
        let silence = Silence(series: Self.series, start: start, noticed: start, end: nil, value: 1, usualInterval: 1)
        #expect(try await setting.store.note([silence], ended: []).isEmpty && saved.silentSince.isEmpty)
        #expect(try await setting.store.saved(in: Self.slots).silentSince == [Self.series: start])
        #expect(try await setting.store.newest(in: Self.slots).rows.map(\.value) == [2])
        try await setting.save(3)
        #expect(try setting.run("SELECT value FROM latest") == "3")
        #expect(try await setting.store.delete(Self.series.device) != nil)
        #expect(try setting.run("SELECT count(*) FROM latest") == "0")
        await setting.store.close()
    }

    @Test func aProcedureBringsTheTableBack() async throws {
        let setting = try await Setting()
        await setting.grow()
        let other = try Server.store(setting.server.address(setting.database))
        _ = try await other.prepare()
        await other.adapt(toSeries: 0, besideOlderNodes: false)
        #expect(other.hasLatestView)
        try setting.run("GRANT SELECT ON latest TO pg_monitor; CALL latest_as_table(); CALL latest_as_table()")
        let shape = """
            SELECT relkind, schema_version, has_table_privilege('pg_monitor', 'latest', 'SELECT')
            FROM pg_class, flock WHERE relname = 'latest'
            """
        #expect(try setting.run(shape) == "r|4|t")
        try await setting.save(1)
        #expect(try setting.run("SELECT value FROM latest") == "1")
        for store in [setting.store, other] { await store.close() }
    }

    @Test(arguments: [false, true]) func aLaterMigrationIsNotTakenForTheView(hasView: Bool) async throws {
        let setting = try await Setting()
        if hasView { await setting.grow() }
        try setting.run("UPDATE flock SET schema_version = schema_version + 1")
        let other = try Server.store(setting.server.address(setting.database))
        let error = await #expect(throws: StoreError.self) { try await other.prepare() }
        #expect(error?.message.contains("start a newer starling") == true)
        for store in [setting.store, other] { await store.close() }
    }

    @Test(arguments: [
        "CREATE VIEW mine AS SELECT value FROM latest", "GRANT SELECT (value) ON latest TO pg_monitor",
        "CREATE FUNCTION mine() RETURNS bigint BEGIN ATOMIC SELECT count(*) FROM latest; END",
        "CREATE TRIGGER mine BEFORE UPDATE ON latest FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()",
        "CREATE PUBLICATION mine FOR TABLE latest", "ALTER TABLE latest ENABLE ROW LEVEL SECURITY",
    ])
    func whatSomebodyHasBuiltOnItKeepsTheTable(sql: String) async throws {
        let setting = try await Setting()
        try setting.run(sql)
        await setting.grow()
        #expect(try setting.store.sparedSeriesMax == 0 && setting.run("SELECT schema_version FROM flock") == "4")
        await setting.store.close()
    }

    @Test func theListOfDevicesIsAheadOfTheirRows() async throws {
        let setting = try await Setting()
        await setting.grow()
        try setting.run("UPDATE devices SET last_heard = now() - interval '2 minutes'")
        let device = Self.series.device
        #expect(try await setting.store.device(device)?.lastHeard == setting.start.advanced(byMicroseconds: 20_000_000))
        let isRecent = "SELECT last_heard > now() - interval '1 minute' FROM devices"
        try await setting.store.hear([device], .later)
        #expect(try setting.run(isRecent) == "t")
        try setting.run("UPDATE devices SET last_heard = now() - interval '2 minutes'")
        try await setting.store.hear([device], .later)
        #expect(try setting.run(isRecent) == "f")
        try await setting.store.hear([], .exactly)
        #expect(try setting.run(isRecent) == "t")
        await setting.store.close()
    }

    @Test func statesDoNotWaitBehindAListOfDevices() async throws {
        let setting = try await Setting()
        let (server, database, store) = (setting.server, setting.database, setting.store)
        await setting.grow()
        let held = try await server.hold(database, "LOCK TABLE reading_counts")
        #expect(try await store.deviceMetrics(after: nil, limit: 9).map(\.metrics) == [[Self.series.metric]])
        async let list = store.devices(after: nil, limit: 9)
        try await server.wait("wait_event_type = 'Lock' AND query LIKE 'WITH page%' AND datname = '\(database)'")
        #expect(try await store.saved(in: Self.slots).rows.count == 1)
        #expect(try await store.tombstones(in: Self.slots, limit: 9).isEmpty)
        try server.end(held, database)
        #expect(try await list.count == 1)
        await store.close()
    }

    @Test func thePrunerSeesASteadyDeviceWithoutAnUpdateOfItsRow() async throws {
        let setting = try await Setting()
        let (store, device, need) = (setting.store, Self.series.device, HeardNeed.roughly(within: 60_000_000))
        func silent() async throws -> [DeviceID] {
            let time = Instant.now.advanced(byMicroseconds: -1_800_000_000)
            return try await store.silentDevices(heardThrough: time, grace: nil, isHidden: false, limit: 9).map(
                \.device)
        }
        for _ in 0..<2 { try await store.hear([device], .later) }
        try setting.run("UPDATE devices SET last_heard = now() - interval '1 hour'")
        #expect(try await silent() == [device])
        // The second round is that of a store which has lost the list.
        for _ in 0..<2 {
            try setting.run("DELETE FROM witnesses")
            try await store.hear([], need)
            #expect(try await silent() == [])
        }
        #expect(try setting.run("SELECT last_heard < now() - interval '30 minutes' FROM devices") == "t")
        let witness = store.heard.withLock { $0.witness }
        try await store.use(store.flusher, "vouching") { link throws(Failure) in
            try SteadyDevices.vouch(for: [DeviceID(unchecked: "another")], heardWithin: 0, as: witness, link)
        }
        #expect(try await silent() == [device])
        await store.close()
    }

    @Test func onlyALaterReportEndsARefusal() async throws {
        let setting = try await Setting()
        let (store, device) = (setting.store, Self.series.device)
        try setting.run("UPDATE devices SET last_heard = now() - interval '2 hours'")
        #expect(try await store.setKept(true, [device], by: "Ada") == [device])
        for (age, kept) in [(3_600_000_000, [device]), (0, [])] as [(Int64, [DeviceID])] {
            try await store.use(store.flusher, "hearing") { link throws(Failure) in
                try PostgresLatest.hear([(device, age)], link)
            }
            #expect(try await store.keptDevices(limit: 9) == kept)
        }
        await store.close()
    }

    @Test func aReportThatHasWaitedUndoesNoRetirement() async throws {
        let setting = try await Setting()
        for _ in 0..<2 { try await setting.store.hear([Self.series.device], .later) }
        try setting.run("UPDATE devices SET hidden = true")
        #expect(try await setting.store.retire(Self.series.device, by: "Ada"))
        try await setting.store.hear([], .exactly)
        #expect(try await setting.store.device(Self.series.device)?.isRetired == true)
        await setting.store.close()
    }
}

struct SparingPlanTests {
    private static func moment(_ seconds: Int64) -> Moment { Moment(microseconds: seconds * 1_000_000) }

    @Test func theViewWaitsForAnHourWithoutOlderNodes() {
        var plan = ViewPlan()
        plan.noteCreated()
        let steps: [(Int64, Int, Bool)] = [
            (0, 2_000, false), (5, 9_000, false), (10, 9_000, true), (3_600, 9_000, false), (3_610, 9_000, false),
        ]
        let looks = steps.map { plan.look(seriesCount: $1, besideOlderNodes: $2, Self.moment($0)) }
        #expect(looks == [false, nil, false, false, true])
        plan.note(exists: true)
        plan.note(exists: false)
        #expect(plan.look(seriesCount: 9_000, besideOlderNodes: false, Self.moment(3_700)) == false)
    }

    @Test func aDeviceIsWrittenOnceInALagAndExactlyAtItsEnd() {
        var (heard, written) = (HeardDevices(), [Int64]())
        for second in stride(from: Int64(0), to: 900, by: 10) {
            let now = Self.moment(second)
            let due = heard.due(after: second <= 300 ? [DeviceID(unchecked: "a")] : [], .later, now)
            heard.noteStored(due, now)
            written += due.map { second - $0.age / 1_000_000 }
        }
        #expect(written == [0, 120, 240, 300])
    }

    @Test func onlyADeviceThatHasFallenSilentOrIsSlowIsWrittenForThePruner() {
        let (quick, slow) = (DeviceID(unchecked: "quick"), DeviceID(unchecked: "slow"))
        var (heard, written, steady) = (HeardDevices(), [DeviceID: [Int64]](), [Int64?]())
        for second in stride(from: Int64(0), through: 240, by: 10) {
            let (now, isAsked) = (Self.moment(second), second.isMultiple(of: 60))
            let reporting = (second <= 160 ? [quick] : []) + (second.isMultiple(of: 40) ? [slow] : [])
            let due = heard.due(after: reporting, isAsked ? .roughly(within: 30_000_000) : .later, now)
            heard.noteStored(due, now)
            for (device, age) in due { written[device, default: []].append(second - age / 1_000_000) }
            guard isAsked else { continue }
            let listed = heard.steady(within: 30_000_000, now)
            #expect(listed?.devices ?? [quick] == [quick])
            steady.append(listed?.age)
        }
        #expect(written == [quick: [0, 120, 160], slow: [0, 40, 120, 160, 240]])
        #expect(steady == [nil, 0, 0, 20_000_000, nil])
    }

    @Test func aDeviceThatIsBackIsWrittenForThePrunerAlthoughItIsSteadyAgain() {
        var (heard, written, device) = (HeardDevices(), [Int64](), DeviceID(unchecked: "a"))
        for second in stride(from: Int64(0), through: 80, by: 2) {
            let (now, need): (Moment, HeardNeed) = (Self.moment(second), .roughly(within: 8_000_000))
            let due = heard.due(
                after: (12...42).contains(second) ? [] : [device], second % 10 == 0 ? need : .later, now)
            heard.noteStored(due, now)
            written += due.map { second - $0.age / 1_000_000 }
        }
        #expect(written == [0, 10, 50])
    }

    @Test func thePrunerGetsEachTimeOnceAndExactly() {
        var (heard, written, device) = (HeardDevices(), [Int64](), DeviceID(unchecked: "a"))
        for second in stride(from: Int64(0), through: 180, by: 10) {
            let now = Self.moment(second)
            let isTaken = second == 110 && heard.takes(device, now)
            for need in second.isMultiple(of: 60) ? [HeardNeed.later, .exactly, .exactly] : [.later] {
                let due = heard.due(after: second < 110 && need == .later ? [device] : [], need, now)
                heard.noteStored(due, now)
                written += due.map { second - $0.age / 1_000_000 }
            }
            #expect(isTaken == (second == 110))
        }
        let isTaken = heard.takes(device, Self.moment(180))
        #expect(written == [0, 60, 110] && !isTaken)
    }
}
