/// The pieces of a reason that both its writers and its parser need. Released nodes read them: never reword.
package enum ReasonText {
    static let ratePrefix = "rise per hour: "
    static let stillFarPrefix = "far outside and "
    static let rarePrefix = "a rare value: "
    static let forecastPrefix = "heading "
    static let peersPrefix = "unlike its peers: "
    static let statePrefix = "in the state "
    static let seriesPrefix = "nothing heard of this metric"
    static let worstMark = "; the worst: "
    static let noticedMark = "; noticed by "
    static let expectedMark = ", where the other metrics say "
    static let unconfirmedMark = ", unconfirmed by the other metrics"
    static let usualMark = "; usually "
    static let unwatchedSuffix = "; its limit is removed"
    static let deletedSuffix = "; its readings are deleted"
    static let retiredSuffix = "; the device is retired"

    /// Keeps three decimals below 1, two below 10, one below 1000, and none above. Below 0.001 it keeps three digits.
    /// - Returns: nil unless the value is finite.
    package static func rounded(_ value: Double) -> Double? {
        let size = abs(value)
        guard size >= 1e-15, size < 1e15 else { return value.isFinite ? value + 0 : nil }
        var scale: Double = size < 1 ? 1000 : size < 10 ? 100 : size < 1000 ? 10 : 1
        while size < 0.001, size * scale < 100 { scale *= 10 }
        return (value * scale).rounded() / scale
    }

    package static func short(_ value: Double) -> String { AlarmLimit.short(rounded(value) ?? value) }

    static func readings(_ count: Int) -> String { count == 1 ? "1 reading" : "\(count) readings" }

    static func usual(_ index: Int, _ range: ClosedRange<Double>) -> String {
        "\(index == 0 ? usualMark : " or ")\(short(range.lowerBound)) to \(short(range.upperBound))"
    }

    static func breach(_ value: Double, _ side: Finding.Side, _ id: String, _ bound: Double) -> String {
        "\(AlarmLimit.short(value)) is \(side.rawValue) the limit \(id) of \(AlarmLimit.short(bound))"
    }
}
