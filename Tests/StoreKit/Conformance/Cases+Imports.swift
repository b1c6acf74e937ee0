import Ports
import SQL
import Telemetry
import Testing

extension ConformanceCase {
    static let imports: [ConformanceCase] = [.init("an import's note keeps what was there first", notesAreKept)]

    private static func notesAreKept(_ store: any Store) async throws {
        let (notes, span) = (try #require(ImportTable.notes(in: store, marksMax: 3)), Make.time(0)...Make.time(9))
        func note(_ part: String) async throws -> ImportNote {
            try await notes.note(of: part, span: span, marks: [1, 7])
        }
        try await notes.open("new", span: span, found: [])
        try await notes.open("a", span: span, found: [1, 2, .max])
        try await notes.open("a", span: span, found: [1, 5, .max])
        #expect(try await note("a") == .open(found: [1, .max]))
        #expect(try await note("other") == .unknown(found: [1]))
        try await notes.close("a")
        #expect(try await note("a") == .closed)
        try await notes.open("a", span: span, found: [4, 5])
        #expect(try await note("a") == .open(found: [4, 5]))
        try await notes.open("b", span: span, found: [6, 7])
        #expect(try await [note("a"), note("b"), note("new")] == [.closed, .open(found: [6, 7]), .open(found: [])])
    }
}
