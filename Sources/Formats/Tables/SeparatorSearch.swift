/// Finds the separator of a table in the first bytes of its file.
enum SeparatorSearch {
    static let sampleBytesCount = 64 * 1024
    private static let rowsCountMax = 500
    private static let titlesCountMax = 5
    /// In the order that breaks a tie: text and numbers contain commas more often than tabs or semicolons.
    private static let candidates: [UInt8] = [.tab, .semicolon, .comma, UInt8(ascii: "|")]

    /// Reads a first line such as `sep=;`, which Excel understands.
    static func declared(in sample: UnsafeBufferPointer<UInt8>) -> (separator: UInt8, lineEnd: Int)? {
        let line = sample.prefix { !$0.isLineBreak }
        let text = line.drop(while: TableEncoding.utf8Mark.contains).filter { $0 != .quote }
        guard text.count >= 5, String(decoding: text[..<4], as: UTF8.self).lowercased() == "sep=", text[4] < 0x80,
            text[5...].allSatisfy({ $0 == text[4] || $0 == 0x20 })
        else { return nil }
        return (text[4], line.count)
    }

    /// The candidate that splits the longest run of rows. Title lines therefore do not decide.
    /// - Returns: nil if the file has no separator.
    static func best(in sample: UnsafeBufferPointer<UInt8>, isLast: Bool) -> UInt8? {
        let splitter = RowSplitter()
        var best = (separator: UInt8.comma, score: (0, 0))
        for separator in candidates where sample.contains(separator) {
            var (position, run, longestRun, rowsCount) = (0, 0, 0, 0)
            var widths: [Int: Int] = [:]
            while position < sample.count, rowsCount < rowsCountMax {
                let outcome = splitter.split(
                    sample, from: position, separator: separator, isLast: isLast || position == 0)
                if case .openQuote(let next) = outcome {
                    (position, rowsCount) = (next, rowsCount + 1)
                    continue
                }
                guard case .row(let count, let next, _) = outcome else { break }
                let line = sample[position..<next]
                position = next
                if line.allSatisfy({ $0 <= 0x20 || candidates.contains($0) }) { continue }
                rowsCount += 1
                let cells = UnsafeBufferPointer(start: splitter.cells, count: count)
                run = count > 1 && isPlausible(cells, of: line, separator) ? run + 1 : 0
                longestRun = max(longestRun, run)
                if run > 0 { widths[count, default: 0] += 1 }
            }
            let score = (longestRun, widths.values.max() ?? 0)
            if score > best.score { best = (separator, score) }
        }
        // A comma in the title of a longer file separates nothing.
        let linesCount = sample.split(maxSplits: titlesCountMax, whereSeparator: \.isLineBreak).count
        return best.score.0 > (linesCount > titlesCountMax ? 1 : 0) ? best.separator : nil
    }

    private static func isPlausible(
        _ cells: UnsafeBufferPointer<RowSplitter.Cell>, of line: Slice<UnsafeBufferPointer<UInt8>>, _ separator: UInt8
    ) -> Bool {
        let bare = cells.filter { !$0.isQuoted }.map { line[$0.start..<$0.end] }
        // A quote beside another candidate shows that the split went through a quoted cell.
        let cutsQuotes = bare.contains { cell in
            zip(cell, cell.dropFirst()).contains {
                $1 == .quote && candidates.contains($0)
                    || cell.first == .quote && $0 == .quote && candidates.contains($1)
            }
        }
        if cutsQuotes { return false }
        if separator == .tab {
            // Tabs after commas or semicolons only align the columns, and tabs at the ends of a line only pad it.
            let filled = bare.filter { !$0.isEmpty }
            guard bare.count == cells.count, filled.contains(where: { $0.contains(where: candidates.contains) })
            else { return true }
            return !filled.dropLast().allSatisfy { $0.last == .comma || $0.last == .semicolon }
        }
        guard separator == .comma, bare.contains(where: { $0.contains(where: candidates.contains) }) else {
            return true
        }
        // Beside another candidate, commas that all stand between digits are decimal commas.
        return !cells.dropLast().allSatisfy {
            $0.end > $0.start && $0.end + 1 < line.endIndex && line[$0.end - 1].isDigit
                && line[$0.end + 1].isDigit
        }
    }
}
