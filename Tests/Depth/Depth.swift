import Foundation
package import Testing

/// Chooses between the little work of the quick run and the full work of the deep run, which sets `STARLING_DEEP=1`.
package enum Depth {
    private static let isDeep = ProcessInfo.processInfo.environment["STARLING_DEEP"] == "1"

    /// A suite that calls this needs the tag `.seeded`, or the deep run leaves it out.
    package static func choose<Value>(quick: Value, deep: Value) -> Value { isDeep ? deep : quick }

    /// The seeds from 1 to one of the two counts.
    package static func seeds(quick: UInt64, deep: UInt64) -> ClosedRange<UInt64> {
        1...choose(quick: quick, deep: deep)
    }
}

extension Tag {
    /// The suite uses `Depth`, so the deep run runs it again.
    @Tag package static var seeded: Self
}
