import Ports
import SQL
import Telemetry
import Testing

extension ConformanceCase {
    static let imports: [ConformanceCase] = [
        .init("an import's note keeps what was there first", notesAreKept),
        .init("only one import claims a reading", claimsAreApart),
    ]

    private static func claimsAreApart(_ store: any Store) async throws {
        let notes = try #require(ImportTable.notes(in: store))
        @Sendable func row(_ part: String, hour: Int64) -> ImportRow {
            let time = Make.time(0).advanced(byMicroseconds: hour * 3_600_000_000)
            return ImportRow(id: Deed.id(at: time, salt: 0), part: part, span: Make.time(0)...Make.time(9))
        }
        @Sendable func claim(_ part: String, _ marks: Set<UInt64>, hour: Int64 = 0) async throws -> Set<UInt64> {
            try await notes.claim([Make.series("d"): marks], for: row(part, hour: hour)) { _ in [5] }
        }
        async let a = claim("a", [1, 2])
        async let b = claim("b", [2, 3])
        let first = try await [a, b]
        #expect(Set(first) == [[], [2]])
        #expect(try await [claim("a", [1, 2]), claim("b", [2, 3])] == first)
        _ = try await notes.put(row("a", hour: 1))
        #expect(try await claim("c", [1, 3], hour: 2) == [3])
        #expect(try await claim("d", [1, 3], hour: 7) == [1])

        _ = try await claim("e", [4, 5], hour: 8)
        let choice = ReadingChoice(Make.series("d"), in: Make.time(5)..<Make.time(6))
        let erasure = Erasure(of: choice.series.device, choice, at: Make.time(9 * 3_600), salt: 0)
        try await #require(store.continuity).redo(.erasure(erasure))
        #expect(try await claim("f", [4, 5], hour: 10) == [4])
    }

    private static func notesAreKept(_ store: any Store) async throws {
        let (notes, span) = (try #require(ImportTable.notes(in: store, marksMax: 3)), Make.time(0)...Make.time(9))
        func note(_ part: String) async throws -> ImportNote {
            try await notes.note(of: part, span: span, series: [Make.series("d"): 1])
        }
        var written: [ImportRow] = []
        func put(_ part: String, found: Set<UInt64>?) async throws {
            // The clock runs backwards.
            var row = ImportRow(id: Int64(1_000 - 10 * written.count), part: part, span: span)
            if let found { (row.series, row.found) = ([9], found) }
            written.append(try await notes.put(row))
        }
        try await store.append([Make.reading(Make.series("d"), 0)])
        try await put("new", found: [])
        try await put("a", found: [1, 2, .max])
        try await put("a", found: [1, 5, .max])
        #expect(try await note("a") == .open(found: [1, .max]))
        #expect(try await notes.rows(finding: [1], within: span) == [written[2]])
        #expect(try await notes.rows(finding: [2], within: span).isEmpty)
        #expect(try await note("other") == .unknown(firstHeard: [:]))
        try await put("a", found: nil)
        #expect(try await note("a") == .closed)
        try await put("a", found: [4, 5])
        for row in written.reversed() {
            #expect(try await store.continuity?.deed(row.id) == .note(row))
            try await store.continuity?.redo(.note(row))
        }
        #expect(try await note("a") == .open(found: [4, 5]))
        try await put("b", found: [6, 7])
        #expect(try await [note("a"), note("b"), note("new")] == [.closed, .open(found: [6, 7]), .open(found: [])])
    }
}
