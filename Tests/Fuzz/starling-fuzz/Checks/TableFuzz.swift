import Formats
import Telemetry

/// Fuzzes the readers of CSV files. The first byte sets the chunk size and the options.
enum TableFuzz: FuzzCheck {
    /// The reader gives no row before it has 64 KiB, so chunks end within rows only after this.
    static let preamble = Array((String(repeating: "x", count: 66_000) + "\n").utf8)

    static func rows(_ bytes: [UInt8], after start: [UInt8], chunk: Int) throws -> [Table.Row] {
        var reader = TableReader()
        var rows: [Table.Row] = []
        try reader.append(start)
        for index in stride(from: 0, to: bytes.count, by: chunk) {
            try reader.append(Array(bytes[index...].prefix(chunk)))
            while let row = try reader.next() { rows.append(Table.Row(row)) }
        }
        try reader.finish()
        while let row = try reader.next() { rows.append(Table.Row(row)) }
        return rows
    }

    static func run(_ input: UnsafeRawBufferPointer) {
        guard let (first, rest) = input.divided() else { return }
        let bytes = Array(rest)
        let start = first >= 240 ? preamble : []
        let whole = try? Table(bytes: start + bytes).rows
        precondition(whole == (try? rows(bytes, after: start, chunk: Int(first % 16) + 1)), "chunks make a difference")

        let cells = [[String(repeating: "x", count: 512)]] + (whole ?? []).map(\.cells)
        var writer = CSVWriter()
        for row in cells { writer.row(row) }
        let again = try? Table(bytes: writer.bytes, separator: UInt8(ascii: ",")).rows
        precondition(again?.map { $0.cells.map(CSVWriter.unguarded) } == cells, "written and read it is another")

        var options = HistoryOptions(for: first & 1 == 0 ? .importing : .replay)
        if first & 2 != 0 { options.zone = FileZone("Europe/Berlin") }
        var reader = HistoryReader(options, fallback: DeviceID("file"))
        do {
            let readings = try reader.read(bytes) + reader.finish()
            let entries = try reader.catalog.entries(options)
            precondition(readings.allSatisfy { $0.value.isFinite && entries[$0.series] != nil })
            precondition(readings.count == SeriesCatalog.Extent(of: entries.compactMap { $0?.extent }).count)
        } catch {
            precondition(error is HistoryProblem, "\(error)")
        }
    }
}
