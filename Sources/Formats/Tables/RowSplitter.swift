/// Finds the cells of one row (RFC 4180, with any line ending) without copying them.
struct RowSplitter: ~Copyable {
    /// The position of a cell's content, without its quotes and the blanks around it.
    struct Cell {
        var start: Int
        var end: Int
        var isQuoted = false
        var hasDoubledQuotes = false
    }

    enum Outcome {
        case row(cellsCount: Int, next: Int, linesCount: Int)
        /// The line that ends before `next` opens a quote that is never closed.
        case openQuote(next: Int)
        case incomplete
        case tooLarge
    }

    private enum Quoted {
        case cell(Cell, next: Int, breaksCount: Int)
        /// The quotes are part of the text, as in `"Big" tank`.
        case literal
        case open
        case incomplete
    }

    static let bytesCountMax = 1 << 20
    /// As many columns as Excel has.
    static let cellsCountMax = 16_384

    /// The cells of the last row.
    let cells = UnsafeMutablePointer<Cell>.allocate(capacity: cellsCountMax)

    deinit { cells.deallocate() }

    /// - Parameter isLast: Whether the file ends with `bytes`.
    func split(_ bytes: UnsafeBufferPointer<UInt8>, from start: Int, separator: UInt8, isLast: Bool) -> Outcome {
        let isCut = bytes.count - start > Self.bytesCountMax
        let window = isCut ? UnsafeBufferPointer(rebasing: bytes[..<(start + Self.bytesCountMax)]) : bytes
        let outcome = row(window, from: start, separator, isLast: isLast && !isCut)
        if isCut, case .incomplete = outcome { return .tooLarge }
        return outcome
    }

    @inline(__always)
    private func row(_ bytes: UnsafeBufferPointer<UInt8>, from start: Int, _ separator: UInt8, isLast: Bool) -> Outcome
    {
        let end = bytes.count
        var (index, count, linesCount) = (start, 0, 1)
        // Files that were joined have a byte order mark at the start of each part.
        while end - index >= 3, bytes[index] == 0xEF, bytes[index + 1] == 0xBB, bytes[index + 2] == 0xBF { index += 3 }
        while count < Self.cellsCountMax {
            while index < end, Self.isBlank(bytes[index], separator) { index += 1 }
            var cell = Cell(start: index, end: index)
            if index < end, bytes[index] == .quote {
                switch Self.quoted(bytes, from: index + 1, separator, isLast: isLast) {
                case .cell(let found, let next, let breaks):
                    (cell, index, linesCount) = (found, next, linesCount + breaks)
                case .literal: break
                case .incomplete: return .incomplete
                case .open:
                    let lineEnd = bytes[start...].firstIndex(where: \.isLineBreak) ?? end
                    return Self.nextLine(bytes, after: lineEnd, isLast: isLast).map(Outcome.openQuote) ?? .incomplete
                }
            }
            if !cell.isQuoted {
                while index < end, bytes[index] != separator, !bytes[index].isLineBreak { index &+= 1 }
                cell.end = index
                while cell.end > cell.start, Self.isBlank(bytes[cell.end - 1], separator) { cell.end -= 1 }
            }
            cells[count] = cell
            count += 1
            guard index < end, bytes[index] == separator else {
                guard let next = Self.nextLine(bytes, after: index, isLast: isLast) else { return .incomplete }
                return .row(cellsCount: count, next: next, linesCount: linesCount)
            }
            index += 1
        }
        return .tooLarge
    }

    private static func quoted(
        _ bytes: UnsafeBufferPointer<UInt8>, from start: Int, _ separator: UInt8, isLast: Bool
    ) -> Quoted {
        var cell = Cell(start: start, end: start, isQuoted: true)
        var (index, breaksCount) = (start, 0)
        while true {
            guard index < bytes.count else { return isLast ? .open : .incomplete }
            let byte = bytes[index]
            index += 1
            if byte == .quote {
                guard index < bytes.count, bytes[index] == .quote else { break }
                cell.hasDoubledQuotes = true
                index += 1
            } else if byte == .carriageReturn || byte == .lineFeed && bytes[index - 2] != .carriageReturn {
                breaksCount += 1
            }
        }
        cell.end = index - 1
        while index < bytes.count, isBlank(bytes[index], separator) { index += 1 }
        guard index == bytes.count || bytes[index] == separator || bytes[index].isLineBreak else {
            return breaksCount == 0 ? .literal : .open
        }
        return .cell(cell, next: index, breaksCount: breaksCount)
    }

    /// - Returns: nil if the next chunk decides where the next line starts.
    @inline(__always)
    private static func nextLine(_ bytes: UnsafeBufferPointer<UInt8>, after lineEnd: Int, isLast: Bool) -> Int? {
        if lineEnd < bytes.count, bytes[lineEnd] == .lineFeed { return lineEnd + 1 }
        guard lineEnd + 1 < bytes.count else { return isLast ? bytes.count : nil }
        return bytes[lineEnd + 1] == .lineFeed ? lineEnd + 2 : lineEnd + 1
    }

    /// Blanks include the zeros that pad a logger's file and the Ctrl-Z that ends a DOS file.
    @inline(__always)
    private static func isBlank(_ byte: UInt8, _ separator: UInt8) -> Bool {
        byte <= 0x20 && byte != separator && (byte == 0x20 || byte == .tab || byte == 0 || byte == 0x1A)
    }
}

extension UInt8 {
    static var tab: UInt8 { 0x09 }
    static var lineFeed: UInt8 { 0x0A }
    static var carriageReturn: UInt8 { 0x0D }
    static var unitSeparator: UInt8 { 0x1F }
    static var quote: UInt8 { 0x22 }
    static var comma: UInt8 { 0x2C }
    static var semicolon: UInt8 { 0x3B }

    var isLineBreak: Bool { self <= 0x0D && (self == 0x0A || self == 0x0D) }
}
