import Foundation

/// Finds the start in a cell that holds both ends of an interval.
enum TimeSpan {
    private static let joints = [" - ", " to ", " bis ", " tot ", " / ", "~"]

    /// Reads `2026-11-20 06:00 to 2026-11-20 07:00` and `20.11.2026 06:00 - 07:00`.
    static func start(of text: String) -> CellTime? {
        for joint in joints {
            guard let range = text.range(of: joint) else { continue }
            let (first, second) = (String(text[..<range.lowerBound]).tidied, String(text[range.upperBound...]).tidied)
            // A zone or PM that stands only after the end may or may not hold for the start.
            guard let start = first.withBytes(TimeScanner.time),
                let end = second.withBytes(TimeScanner.time) ?? ("2000-01-01 " + second).withBytes(TimeScanner.time),
                start.zone == end.zone, first.last?.isLetter == second.last?.isLetter
            else { continue }
            return start
        }
        return nil
    }

    /// Whether cells such as `06:00-07:00` are intervals. One alone also reads as a time with an offset from UTC.
    static func fills(_ cells: [String]) -> Bool {
        let pairs = cells.compactMap { cell -> (start: Substring, end: Substring)? in
            let parts = cell.narrowed.split(separator: "-").suffix(2)
            guard parts.count == 2, parts.allSatisfy({ $0.contains(":") }), let start = parts.first,
                let end = parts.last,
                end.allSatisfy({ $0.isNumber || $0 == ":" })
            else { return nil }
            return (start.suffix(end.count), end)
        }
        // The offsets of several sites do not follow from the time of day, and the ends of intervals do.
        let ends = Set(pairs.map(\.end))
        let linked = ends.intersection(pairs.map(\.start))
        return ends.count > 1 && 2 * ends.count > Set(pairs.map(\.start)).count
            && (2 * linked.count >= ends.count || ends.contains { !["00", "30"].contains($0.suffix(2)) })
    }

    /// The bytes before the last dash of a cell for which `fills` holds.
    static func cut(_ cell: UnsafeBufferPointer<UInt8>) -> UnsafeBufferPointer<UInt8> {
        guard let dash = cell.lastIndex(where: { !$0.isDigit && $0 != UInt8(ascii: ":") }),
            let last = cell[..<dash].lastIndex(where: \.isDigit)
        else { return cell }
        return UnsafeBufferPointer(rebasing: cell[...last])
    }
}
