/// The values that a sensor can measure, as a person has given them. Any other is the sensor's error.
package struct ValidRange: Hashable, Sendable {
    /// Infinite on an open side.
    package let low: Double
    package let high: Double

    /// - Returns: nil without a bound, or if `low` is not below `high`.
    package init?(low: Double?, high: Double?) {
        (self.low, self.high) = (low ?? -.infinity, high ?? .infinity)
        guard self.low < self.high, self.low.isFinite || self.high.isFinite else { return nil }
    }

    /// Reads `text`.
    package init?(_ text: String) {
        let words = text.split(separator: " ")
        guard words.count == 3, let low = Double(words[0]), let high = Double(words[2]) else { return nil }
        self.init(low: low, high: high)
    }

    /// The stored form, such as `-40.0 to inf`.
    package var text: String { "\(low) to \(high)" }

    package func contains(_ value: Double) -> Bool { low <= value && value <= high }

    package func converted(_ conversion: UnitConversion?) -> ValidRange? {
        conversion.map { ValidRange(low: $0(low), high: $0(high)) } ?? self
    }
}
