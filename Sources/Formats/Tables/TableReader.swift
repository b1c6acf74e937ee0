/// Reads CSV and TSV from chunks of bytes, and finds their encoding and separator.
///
/// Call `next` until it returns nil after each `append` and after `finish`. The reader then holds at most one chunk and
/// one row, and its rows do not depend on where the chunks end. It skips rows whose cells are all empty.
package struct TableReader: ~Copyable {
    /// A view of the reader's memory that is valid until the next call of the reader.
    package struct Row {
        /// The line on which the row starts, from 1.
        package let line: Int
        package let count: Int
        fileprivate let bytes: UnsafePointer<UInt8>
        fileprivate let cells: UnsafePointer<RowSplitter.Cell>

        /// A cell's bytes, in UTF-8 or Windows-1252. Cells beyond the row's end are empty.
        package subscript(column: Int) -> UnsafeBufferPointer<UInt8> {
            guard column >= 0, column < count else { return UnsafeBufferPointer(start: nil, count: 0) }
            return UnsafeBufferPointer(
                start: bytes + cells[column].start, count: cells[column].end - cells[column].start)
        }

        package func text(_ column: Int) -> String { TableEncoding.text(of: self[column]) }
    }

    /// Known from the first row on.
    package private(set) var separator: UInt8?
    /// UTF-8 or UTF-16, known from the first row on. `Row.text` reads cells that are not UTF-8 as Windows-1252.
    package private(set) var encoding: TableEncoding?

    /// Whether blanks line the columns up, known from the first row on.
    package var isAligned: Bool { aligned != nil }

    private let mayBeAligned: Bool
    private var aligned: AlignedColumns?
    private let splitter = RowSplitter()
    private var buffer = UnsafeMutablePointer<UInt8>.allocate(capacity: 1)
    private var capacity = 1
    private var count = 0
    private var position = 0
    private var line = 1
    /// The first bytes, until there are enough to tell the encoding.
    private var start: [UInt8] = []
    private var converter: UTF16Converter?
    private var hasBegun = false
    private var isFinished = false

    /// - Parameters:
    ///   - separator: nil to find it in the file.
    ///   - mayBeAligned: Whether a file without a separator may have columns that blanks line up.
    package init(separator: UInt8? = nil, mayBeAligned: Bool = false) {
        self.separator = separator
        self.mayBeAligned = mayBeAligned
    }

    deinit { buffer.deallocate() }

    package mutating func append(_ chunk: [UInt8]) throws(TableError) {
        guard encoding == nil else { return convert(chunk) }
        start += chunk
        if start.count >= TableEncoding.sampleBytesCount { try findEncoding() }
    }

    /// Signals the end of the file.
    package mutating func finish() throws(TableError) {
        if encoding == nil { try findEncoding() }
        var rest: [UInt8] = []
        converter.take()?.finish(into: &rest)
        store(rest)
        isFinished = true
    }

    /// - Returns: nil if the reader needs another chunk, or the file has ended.
    package mutating func next() throws(TableError) -> Row? {
        if !hasBegun { begin() }
        guard hasBegun, let separator else { return nil }
        let bytes = UnsafeBufferPointer(start: buffer, count: count)
        while position < count {
            let first = line
            switch splitter.split(bytes, from: position, separator: separator, isLast: isFinished) {
            case .incomplete: return nil
            case .tooLarge: throw .rowTooLarge(line: first)
            case .openQuote(let next):
                (position, line) = (next, first + 1)
                throw .openQuote(line: first)
            case .row(var cellsCount, let next, let linesCount):
                if let cells = aligned?.cells(
                    of: position..<(bytes[position..<next].firstIndex(where: \.isLineBreak) ?? next), in: bytes)
                {
                    for (column, cell) in cells.enumerated() {
                        splitter.cells[column] = .init(start: cell.lowerBound, end: cell.upperBound)
                    }
                    cellsCount = cells.count
                }
                (position, line) = (next, first + linesCount)
                var isEmpty = true
                for column in 0..<cellsCount {
                    if splitter.cells[column].hasDoubledQuotes { undoubleQuotes(&splitter.cells[column]) }
                    if splitter.cells[column].end > splitter.cells[column].start { isEmpty = false }
                }
                if !isEmpty { return Row(line: first, count: cellsCount, bytes: buffer, cells: splitter.cells) }
            }
        }
        return nil
    }

    private func undoubleQuotes(_ cell: inout RowSplitter.Cell) {
        var (from, to) = (cell.start, cell.start)
        while from < cell.end {
            buffer[to] = buffer[from]
            from += buffer[from] == .quote ? 2 : 1
            to += 1
        }
        cell.end = to
    }

    private mutating func begin() {
        let isWhole = count <= SeparatorSearch.sampleBytesCount
        guard isFinished || !isWhole else { return }
        let sample = UnsafeBufferPointer(start: buffer, count: min(count, SeparatorSearch.sampleBytesCount))
        let declared = SeparatorSearch.declared(in: sample)
        position = declared?.lineEnd ?? 0
        separator = separator ?? declared?.separator ?? SeparatorSearch.best(in: sample, isLast: isWhole)
        if separator == nil, mayBeAligned { aligned = AlignedColumns(in: sample) }
        // No line of an aligned table has this separator, so the splitter only finds its end.
        separator = separator ?? (aligned == nil ? .comma : .unitSeparator)
        hasBegun = true
    }

    private mutating func findEncoding() throws(TableError) {
        let found = try TableEncoding(start: start)
        encoding = found
        if found != .utf8 { converter = UTF16Converter(isBigEndian: found == .utf16BigEndian) }
        convert(start)
        start = []
    }

    private mutating func convert(_ chunk: [UInt8]) {
        guard var converter else { return store(chunk) }
        var converted: [UInt8] = []
        converted.reserveCapacity(chunk.count)
        chunk.withUnsafeBytes { converter.convert($0, into: &converted) }
        self.converter = converter
        store(converted)
    }

    private mutating func store(_ bytes: [UInt8]) {
        let kept = count - position
        if kept + bytes.count > capacity {
            capacity = max(2 * capacity, kept + bytes.count)
            let larger = UnsafeMutablePointer<UInt8>.allocate(capacity: capacity)
            larger.initialize(from: buffer + position, count: kept)
            buffer.deallocate()
            buffer = larger
        } else if position > 0 {
            buffer.update(from: buffer + position, count: kept)
        }
        (buffer + kept).initialize(from: bytes, count: bytes.count)
        (position, count) = (0, kept + bytes.count)
    }
}

extension Table.Row {
    /// Presents a row that was kept as text to code that reads a reader's rows.
    func withView(_ body: (TableReader.Row) throws -> Void) rethrows {
        var bytes: [UInt8] = [0]
        let places = cells.map { cell in
            bytes += cell.utf8
            return RowSplitter.Cell(start: bytes.count - cell.utf8.count, end: bytes.count)
        }
        try bytes.withUnsafeBufferPointer { bytes in
            try places.withUnsafeBufferPointer { places in
                guard let start = bytes.baseAddress, let cells = places.baseAddress else { return }
                try body(TableReader.Row(line: line, count: places.count, bytes: start, cells: cells))
            }
        }
    }
}
