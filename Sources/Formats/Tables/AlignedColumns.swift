/// The columns of a table that blanks line up, as weather stations print them.
struct AlignedColumns {
    /// A run of bytes without a blank, and the characters of its line that it covers.
    private typealias Word = (bytes: Range<Int>, place: Range<Int>)

    private static let rowsCountMax = 500
    private static let columnsCountMax = 256

    /// The characters that the rows of data fill, from left to right. Empty if single blanks separate the columns.
    private var places: [Range<Int>] = []

    /// - Returns: nil unless the sample has lines of several words that begin with a digit.
    init?(in sample: UnsafeBufferPointer<UInt8>) {
        let lines = sample.split(whereSeparator: \.isLineBreak).prefix(Self.rowsCountMax)
        let rows = lines.map { Self.words(in: sample, $0.startIndex..<$0.endIndex) }
            .filter { $0.count > 1 && sample[$0[0].bytes.lowerBound].isDigit }
        guard rows.count > 1, let widest = rows.map(\.count).max(), widest <= Self.columnsCountMax else { return nil }
        for place in rows.joined().map(\.place).sorted(by: { $0.lowerBound < $1.lowerBound }) {
            guard let last = places.last, place.lowerBound <= last.upperBound else {
                places.append(place)
                continue
            }
            places[places.count - 1] = last.lowerBound..<max(last.upperBound, place.upperBound)
        }
        // A line that ends at the end of the sample may be cut.
        let isFull = rows.dropLast().allSatisfy { $0.count == widest }
        guard places.count < widest else { return }
        guard isFull else { return nil }
        places = []
    }

    /// The cells of a line. A word belongs to the column that it covers most, or else is nearest to.
    func cells(of line: Range<Int>, in bytes: UnsafeBufferPointer<UInt8>) -> [Range<Int>] {
        guard !bytes[line].allSatisfy("-= ".utf8.contains) else { return [] }
        let words = Self.words(in: bytes, line)
        guard !places.isEmpty else { return words.prefix(Self.columnsCountMax).map(\.bytes) }
        var cells = [Range<Int>](repeating: line.lowerBound..<line.lowerBound, count: places.count)
        var column = 0
        for (own, place) in words {
            func cover(_ other: Range<Int>) -> Int {
                min(other.upperBound, place.upperBound) - max(other.lowerBound, place.lowerBound)
            }
            while column + 1 < places.count, cover(places[column + 1]) > cover(places[column]) { column += 1 }
            cells[column] = (cells[column].isEmpty ? own : cells[column]).lowerBound..<own.upperBound
        }
        return cells
    }

    private static func words(in bytes: UnsafeBufferPointer<UInt8>, _ line: Range<Int>) -> [Word] {
        var words: [Word] = []
        var place = 0
        for index in line {
            let next =
                place
                + (UTF8.isContinuation(bytes[index]) && index > line.lowerBound && bytes[index - 1] >= 0x80 ? 0 : 1)
            defer { place = next }
            guard bytes[index] > 0x20 else { continue }
            if let last = words.last, last.bytes.upperBound == index {
                words[words.count - 1] = (last.bytes.lowerBound..<(index + 1), last.place.lowerBound..<next)
            } else {
                words.append((index..<(index + 1), place..<next))
            }
        }
        return words
    }
}
