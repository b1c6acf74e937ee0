import Depth
import Harness
import Ports
import SQL
import Telemetry
import Testing

@testable import Store
@testable import StoreKit

/// A log gets the readings of the table, whether or not their days are packed, and whatever has changed them since.
@Suite(.enabled(if: Server.isInstalled, .noPostgres), .tags(.seeded))
struct PackedDayTests {
    private static let series = Make.series("d")

    private func time(_ days: Double) -> Instant {
        Make.midnight.advanced(byMicroseconds: Int64((days - 400) * 86_400e6))
    }

    private func expectRows(_ store: PostgresStore, sourceLocation: SourceLocation = #_sourceLocation) async throws {
        for range in [time(-1)..<time(60), time(1.3)..<time(44.6)] {
            let empty = DayLog(days: [range], DayLog.Terms())
            let log = try await store.fill(empty, from: Self.series)
            let rows = try await store.history(
                of: Self.series, from: range.lowerBound, to: range.upperBound, after: nil, limit: .max)
            let expected = rows.reduce(into: empty) { $0.add($1.value, at: $1.time) }
            #expect(
                log.days == expected.days && log.gaps == expected.gaps && !rows.isEmpty, sourceLocation: sourceLocation)
        }
    }

    @Test(arguments: Mode.atThisDepth) func packedDaysFollowEveryChange(mode: Mode) async throws {
        let server = try Server.shared(mode)
        let database = try server.database()
        let store = try Server.store(server.address(database))
        func packed() throws -> String {
            try server.run("SELECT count(*) FROM packed_days WHERE \(PackedDay.isCurrent)", in: database)
        }
        func pack() async throws {
            let id = Int64(try server.run("SELECT id FROM series", in: database)) ?? 0
            while try await store.use(
                store.upkeep, "packing",
                { link throws(Failure) in
                    try DayPacker(of: id, try store.chunks.map(link), link).fill(until: Moment(microseconds: .max))
                })
            {}
        }
        _ = try await store.prepare()
        // Too few readings for the node to pack them by itself, with a day that has none.
        let days = stride(from: 0.0, to: 45, by: 0.05).filter { !(3..<4).contains($0) }
        try await store.append(
            days.map {
                Reading(series: Self.series, time: time($0), value: ($0 * 37).truncatingRemainder(dividingBy: 5))
            })
        try await pack()
        #expect(try packed() == "44")
        try await expectRows(store)

        try await store.append([2.51, 3.5].map { Reading(series: Self.series, time: time($0), value: 99) })
        _ = try await store.deletePart(of: ReadingChoice(Self.series, in: time(7.2)..<time(7.4)))
        #expect(try packed() == "42")
        try await expectRows(store)

        try await pack()
        _ = try await store.dropReadings(before: time(1.5), after: nil, try await store.elect("n0"))
        try await expectRows(store)

        try server.script(
            "UPDATE packed_days SET blocks = '\\x05ff' WHERE day = (SELECT max(day) FROM packed_days)", in: database)
        try await expectRows(store)

        // This is all that release 0.3 does when it deletes readings.
        try server.script("DELETE FROM readings WHERE value > 4; DELETE FROM outlines WHERE series = 0", in: database)
        #expect(try packed() == "0")
        try await expectRows(store)
        try await pack()
        try await expectRows(store)
        await store.close()
    }
}
