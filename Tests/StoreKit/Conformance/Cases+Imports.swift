import Ports
import SQL
import Telemetry
import Testing

extension ConformanceCase {
    static let imports: [ConformanceCase] = [.init("an import's note keeps what was there first", notesAreKept)]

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
