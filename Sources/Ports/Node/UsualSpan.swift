package import Telemetry

/// The values that are usual for a series during `from..<to`.
package struct UsualSpan: Hashable, Sendable {
    package let from: Instant
    package var to: Instant
    package let values: ClosedRange<Double>

    package init(from: Instant, to: Instant, values: ClosedRange<Double>) {
        self.from = from
        self.to = to
        self.values = values
    }
}
