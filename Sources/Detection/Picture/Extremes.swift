/// The values from `low` to `high`. Unlike a `ClosedRange`, it can be empty.
struct Extent: Hashable, Sendable {
    var low = EWMAResidual.magnitudeMax
    var high = -EWMAResidual.magnitudeMax

    var isEmpty: Bool { low > high }
    var width: Double { max(0, high - low) }
    var range: ClosedRange<Double> { isEmpty ? 0...0 : .init(between: low, high) }

    /// How far a value lies outside; negative inside, and 0 if the extent is empty.
    func distance(of value: Double) -> Double { isEmpty ? 0 : max(value - high, low - value) }

    /// How far another extent reaches outside.
    func distance(of other: Extent) -> Double { max(other.high - high, low - other.low) }

    func edge(near value: Double) -> Double { EWMAResidual.bounded(value > high ? high : low) }

    mutating func take(_ value: Double) { (low, high) = (min(low, value), max(high, value)) }

    /// The edges that lie `part` of the way out to those of another extent. Empty if that reaches no further.
    func growth(towards other: Extent, part: Double) -> Extent {
        var growth = Extent()
        if other.low < low { growth.take(low + part * (other.low - low)) }
        if other.high > high { growth.take(high + part * (other.high - high)) }
        return growth
    }

    func union(_ other: Extent) -> Extent { Extent(low: min(low, other.low), high: max(high, other.high)) }

    /// The other extent without what reaches beyond this one.
    func clamping(_ other: Extent) -> Extent { Extent(low: max(low, other.low), high: min(high, other.high)) }

    mutating func code(with coder: inout some StateCoder) {
        coder.code(&low)
        coder.code(&high)
    }
}

extension Extent {
    init(_ range: ClosedRange<Double>) { self.init(low: range.lowerBound, high: range.upperBound) }
}

/// A quantity whose largest value a series remembers. Raw values are places in the stored state.
enum Record: Int {
    /// The step from one reading to the next.
    case jump
    /// The mean step of the last hour.
    case restlessness
    /// How far the last half hour was outside what that time of day had shown.
    case oddness
    /// The step from one day's mean to the next.
    case dayStep
    /// How long one value lasted, at an edge of the range or between the edges.
    case stillAtEdge, stillBetween
    /// How long the series stayed on one side of its mean.
    case above, notAbove
}

/// The most that a series has shown in some span of time.
struct Extremes: Hashable, Sendable {
    /// The medians of three successive readings, so that no single reading counts.
    var held = Extent()
    /// All readings.
    var peaks = Extent()
    var records = SIMD8<Float>.zero

    subscript(record: Record) -> Double {
        get { Double(records[record.rawValue]) }
        set { records[record.rawValue] = Float(EWMAResidual.bounded(newValue)) }
    }

    @inline(__always) mutating func take(_ other: Extremes) {
        (held, peaks) = (held.union(other.held), peaks.union(other.peaks))
        records.replace(with: other.records, where: other.records .> records)
    }

    mutating func code(with coder: inout some StateCoder) {
        held.code(with: &coder)
        peaks.code(with: &coder)
        for index in records.indices { coder.code(&records[index]) }
    }
}
