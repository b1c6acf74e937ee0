import Formats
import Testing

@Suite struct TableReaderTests {
    private func cells(_ text: String) throws -> [[String]] { try Table(bytes: Array(text.utf8)).rows.map(\.cells) }

    private func rows(_ bytes: [UInt8], inChunksOf size: Int) throws -> [Table.Row] {
        var reader = TableReader()
        var rows: [Table.Row] = []
        for start in stride(from: 0, to: bytes.count, by: size) {
            try reader.append(Array(bytes[start...].prefix(size)))
            while let row = try reader.next() { rows.append(Table.Row(row)) }
        }
        try reader.finish()
        while let row = try reader.next() { rows.append(Table.Row(row)) }
        return rows
    }

    @Test(arguments: [",", ";", "\t", "|"], ["\n", "\r\n", "\r"])
    func separatorsLineEndsAndQuotes(separator: String, end: String) throws {
        let lines = [
            ["Hall 1, left; cold"], [], ["id", "name"], ["", ""], [" a ", "\"x\(end)\"\"y\"\",;\""], ["b", "2\" pipe"],
        ]
        let table = try Table(bytes: Array(lines.map { $0.joined(separator: separator) }.joined(separator: end).utf8))
        let (header, body) = try #require(table.split { $0[0] == "id" })
        #expect(header.line == 3)
        #expect(body == [.init(line: 5, cells: ["a", "x\(end)\"y\",;"]), .init(line: 7, cells: ["b", "2\" pipe"])])
    }

    @Test(arguments: [
        ("A, b\nC, d\nTime;Temp, C\n06:00;21,5\n06:01;21,6", ["06:01", "21,6"]), ("1|2,5\n2|3,5", ["2", "3,5"]),
        ("id,labels\na,k=v;x=y;z=1", ["a", "k=v;x=y;z=1"]), ("a,\"x;y\"", ["a", "x;y"]), ("a,\tb", ["a", "b"]),
        ("\u{FEFF}sep=,\r\na;b,c", ["a;b", "c"]), ("\"Big\" tank,1\n\u{1A}", ["\"Big\" tank", "1"]),
        ("a,b\t", ["a", "b"]),
    ])
    func theSeparatorIsToldFromPunctuation(text: String, last: [String]) throws {
        #expect(try cells(text).last == last)
    }

    @Test(arguments: ["", "\u{FEFF}"]) func encodingsAndChunksDoNotChangeTheRows(mark: String) throws {
        let filler = String(repeating: String(repeating: "x", count: 1000) + ";1\r\n", count: 70)
        let text = mark + filler + String(repeating: "Kühlraum 🐄;\"冷\r\n\"\"\"\r\n", count: 20)
        let expected = try Table(bytes: Array(text.utf8)).rows
        #expect(expected.last == .init(line: 109, cells: ["Kühlraum 🐄", "冷\r\n\""]))
        let little = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        let big = text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }
        for bytes in [Array(text.utf8), little, big] { #expect(try rows(bytes, inChunksOf: 11) == expected) }
        let windows = Array(filler.utf8) + [0xB0, 0x43, 0x3B, 0x80, 0x9F]
        #expect(try rows(windows, inChunksOf: 4096).last?.cells == ["°C", "€Ÿ"])
    }

    @Test func brokenFilesNameTheirLine() {
        #expect(throws: TableError.openQuote(line: 2)) { try cells("a,b\nc,\"d\ne,f\n") }
        #expect(throws: TableError.openQuote(line: 2)) { try cells("a,b\nc,\"d\ne,\"f\"\n") }
        #expect(throws: TableError.rowTooLarge(line: 2)) { try cells("a,b\n" + String(repeating: ",", count: 20_000)) }
        #expect(throws: TableError.rowTooLarge(line: 1)) { try cells(String(repeating: "x", count: 1 << 20 + 1)) }
        #expect(#expect(throws: TableError.self) { try cells("PK\u{3}\u{4}") }?.reason.contains(".xlsx") == true)
    }

    @Test func writtenTextComesBackAndIsNoFormula() throws {
        let texts = ["=1+1", "'=1", "'s", " -2", "@a", "a\"b", "a;b", "a,\r\nb", "", "\tx", "Kühl "]
        var writer = CSVWriter(byteOrderMark: true)
        writer.row(texts)
        writer.plain("-1.5")
        writer.endRow()
        let rows = try Table(bytes: writer.bytes).rows
        #expect(rows[0].cells.prefix(5) == ["'=1+1", "''=1", "'s", "' -2", "'@a"])
        #expect(rows[0].cells.map(CSVWriter.unguarded) == texts)
        #expect(rows[1].cells == ["-1.5"])
    }
}
