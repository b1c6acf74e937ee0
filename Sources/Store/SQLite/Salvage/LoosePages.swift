import Glibc
import SQL

/// Finds readings on the pages of a damaged file that SQLite cannot reach, because a page above them is lost.
///
/// The layout is that of https://www.sqlite.org/fileformat2.html, sections 1.6 and 2.1. A page does not say which table it
/// belongs to, so a reading is known by the shape of its record.
enum LoosePages {
    struct Row {
        let series: Int64
        let time: Int64
        /// For all columns of `readings`, in their order.
        let values: [SQLValue]
    }

    /// The page types of tables without row ids, with the lengths of their headers and of what precedes a cell's size.
    private static let layouts: [UInt8: (header: Int, skipped: Int)] = [0x02: (12, 4), 0x0A: (8, 0)]
    private static let numbersCount = 7

    /// Reads the file page by page, and skips those that the disk cannot deliver.
    static func scan<Failure>(_ path: String, pageBytes: Int, _ take: (Row) throws(Failure) -> Void) throws(Failure) {
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return }
        defer { close(file) }
        var page = [UInt8](repeating: 0, count: pageBytes)
        for offset in stride(from: pageBytes, to: Int(lseek(file, 0, SEEK_END)), by: pageBytes) {
            guard pread(file, &page, pageBytes, off_t(offset)) == pageBytes else { continue }
            for row in rows(on: page) { try take(row) }
        }
    }

    static func rows(on page: [UInt8]) -> [Row] {
        guard page.count >= 512, let layout = layouts[page[0]] else { return [] }
        func short(_ at: Int) -> Int { Int(page[at]) << 8 | Int(page[at + 1]) }
        // A longer record continues on another page.
        let localMax = (page.count - 12) * 64 / 255 - 23
        return (0..<min(short(3), (page.count - layout.header) / 2)).compactMap { index in
            var cell = page.dropFirst(short(layout.header + 2 * index) + layout.skipped)
            guard let size = varint(&cell) else { return nil }
            return row(from: cell.prefix(size), isWhole: size <= localMax)
        }
    }

    private static func row(from record: ArraySlice<UInt8>, isWhole: Bool) -> Row? {
        var header = record
        guard let headerBytes = varint(&header) else { return nil }
        header = header.prefix(max(0, headerBytes - (record.count - header.count)))
        var (body, numbers): (ArraySlice<UInt8>, [(whole: Int64?, real: Double)]) = (record.dropFirst(headerBytes), [])
        for _ in 0..<numbersCount {
            guard let type = varint(&header), let number = number(ofType: type, &body) else { return nil }
            numbers.append(number)
        }
        // Rows from before the column `reason` have no reason.
        let type = header.isEmpty ? 0 : varint(&header) ?? 1
        guard header.isEmpty, type == 0 || (type >= 13 && type % 2 == 1),
            !isWhole || body.count == max(0, type - 13) / 2,
            let series = numbers[0].whole, let time = numbers[1].whole, numbers[2].real.isFinite,
            (0...1).contains(numbers[3].real), let result = numbers[4].whole, (0..<8).contains(result),
            let late = numbers[5].whole, (0...1).contains(late), let model = numbers[6].whole
        else { return nil }
        let reason = type > 0 && isWhole ? String(decoding: body, as: UTF8.self) : nil
        return Row(
            series: series, time: time,
            values: [
                .int64(series), .int64(time), .double(numbers[2].real), .double(numbers[3].real), .int64(result),
                .int64(late), .int64(model), .text(reason),
            ])
    }

    /// SQLite also writes a real number as an integer where that is exact.
    private static func number(ofType type: Int, _ body: inout ArraySlice<UInt8>) -> (whole: Int64?, real: Double)? {
        if type == 8 || type == 9 { return (Int64(type - 8), Double(type - 8)) }
        guard (1...7).contains(type), case let length = [1, 2, 3, 4, 6, 8, 8][type - 1], body.count >= length else {
            return nil
        }
        let bits = body.prefix(length).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        body = body.dropFirst(length)
        guard type != 7 else { return (nil, Double(bitPattern: bits)) }
        let whole = Int64(bitPattern: bits << (64 - 8 * length)) >> (64 - 8 * length)
        return (whole, Double(whole))
    }

    /// The sizes, types and row ids of a store take at most six bytes.
    static func varint(_ bytes: inout ArraySlice<UInt8>) -> Int? {
        var value = 0
        for _ in 0..<6 {
            guard let byte = bytes.popFirst() else { return nil }
            value = value << 7 | Int(byte & 0x7F)
            if byte < 0x80 { return value }
        }
        return nil
    }
}
