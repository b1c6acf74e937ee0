import Glibc

/// Finds rows of a `BlockTable` on pages that SQLite cannot reach, because a page above them is lost.
///
/// The layout is that of https://www.sqlite.org/fileformat2.html, sections 1.6, 1.7 and 2.1. A page does not say which table
/// it belongs to, so the caller checks each block.
final class LooseBlocks {
    private let file: Int32
    private let pageBytes: Int

    private static let tableLeaf: UInt8 = 0x0D
    /// No block is longer.
    private static let recordBytesMax = 2 << 20

    init?(_ path: String, pageBytes: Int) {
        guard pageBytes >= 512, case let file = open(path, O_RDONLY | O_CLOEXEC), file >= 0 else { return nil }
        (self.file, self.pageBytes) = (file, pageBytes)
    }

    deinit { close(file) }

    /// Passes the last column of each row that has one of these ids.
    func scan<Failure>(for ids: Set<Int64>, _ take: (Int64, [UInt8]) throws(Failure) -> Void) throws(Failure) {
        for number in stride(from: 2, through: Int(lseek(file, 0, SEEK_END)) / pageBytes, by: 1) {
            guard let page = page(number), page[0] == Self.tableLeaf else { continue }
            for index in 0..<min(Self.number(page[3..<5]), (pageBytes - 8) / 2) {
                var cell = page.dropFirst(Self.number(page[(8 + 2 * index)...].prefix(2)))
                guard let size = LoosePages.varint(&cell), let id = LoosePages.varint(&cell), ids.contains(Int64(id)),
                    size <= Self.recordBytesMax, let blob = Self.lastBlob(of: record(of: size, from: cell))
                else { continue }
                try take(Int64(id), blob)
            }
        }
    }

    private func page(_ number: Int) -> [UInt8]? {
        var page = [UInt8](repeating: 0, count: pageBytes)
        return number > 0 && pread(file, &page, pageBytes, off_t((number - 1) * pageBytes)) == pageBytes ? page : nil
    }

    /// A long record begins in its cell, and goes on in a chain of pages.
    private func record(of size: Int, from cell: ArraySlice<UInt8>) -> [UInt8] {
        let (localMax, localMin) = (pageBytes - 35, (pageBytes - 12) * 32 / 255 - 23)
        let fitting = localMin + (size - localMin) % (pageBytes - 4)
        let local = size <= localMax ? size : fitting <= localMax ? fitting : localMin
        var (record, next) = (Array(cell.prefix(local)), Self.number(cell.dropFirst(local).prefix(4)))
        while record.count < size, let page = page(next) {
            record += page[4...].prefix(size - record.count)
            next = Self.number(page[..<4])
        }
        return record
    }

    private static func lastBlob(of record: [UInt8]) -> [UInt8]? {
        var header = record[...]
        guard let headerBytes = LoosePages.varint(&header) else { return nil }
        header = record.prefix(headerBytes).dropFirst(header.startIndex)
        var last = 0
        while let type = LoosePages.varint(&header) { last = type }
        return last >= 12 && last % 2 == 0 ? Array(record.suffix((last - 12) / 2)) : nil
    }

    private static func number(_ bytes: ArraySlice<UInt8>) -> Int { bytes.reduce(0) { $0 << 8 | Int($1) } }
}
