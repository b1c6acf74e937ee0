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

/// What a series takes as usual, and whether it is still finding that out.
package struct Usual: Hashable, Sendable {
    package let spans: [UsualSpan]
    /// When a new series will have learned enough for all rules, if it goes on reporting; nil once it has.
    package let learnsUntil: Instant?
    /// The error codes that cannot be measurements of the series.
    package var errorCodes: [Double] = []
    /// Whether the series only rises, as a meter does.
    package var isCounter = false

    package init(spans: [UsualSpan], learnsUntil: Instant? = nil) {
        self.spans = spans
        self.learnsUntil = learnsUntil
    }
}
