import Foundation
package import Testing

/// Chooses between the little work of the quick run and the full work of the deep run, which sets `STARLING_DEEP=1`.
package enum Depth {
    private static let isDeep = ProcessInfo.processInfo.environment["STARLING_DEEP"] == "1"

    /// A suite that calls this needs the tag `.seeded`, or the deep run leaves it out.
    package static func choose<Value>(quick: Value, deep: Value) -> Value { isDeep ? deep : quick }

    /// The seeds from 1 to one of the two counts, unless `STARLING_SEEDS=A..B` chooses others.
    package static func seeds(quick: UInt64, deep: UInt64) -> ClosedRange<UInt64> {
        guard let text = ProcessInfo.processInfo.environment["STARLING_SEEDS"] else {
            return 1...choose(quick: quick, deep: deep)
        }
        let ends = text.components(separatedBy: "..").map { UInt64($0) }
        guard ends.count == 2, let first = ends[0], let last = ends[1], first <= last else {
            fatalError("STARLING_SEEDS is \"\(text)\". Give the first and the last seed, such as 1001..2000.")
        }
        return first...last
    }
}

extension Tag {
    /// The suite uses `Depth`, so the deep run runs it again.
    @Tag package static var seeded: Self
}
