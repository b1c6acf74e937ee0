/// A limit on its way through replacements to a sensor, which may have another unit.
package struct FittedLimit: Sendable {
    /// Conversions round a little, so a scale is measured over this span, and compared with this tolerance.
    private static let span = 1_000.0
    private static let tolerance = 1e-5

    package let written: AlarmLimit
    private var steps: [(unit: String, convert: UnitConversion)] = []

    init(_ written: AlarmLimit) { self.written = written }

    func passed(through match: MetricMatches.Match, isBack: Bool = false) -> FittedLimit {
        guard let conversion = isBack ? match.backward : match.forward else { return self }
        var next = self
        next.steps.append((isBack ? match.newUnit : match.oldUnit, conversion))
        return next
    }

    /// The limit in the sensor's unit.
    var held: AlarmLimit { steps.reduce(written) { $0.converted($1.convert) } }

    /// What turns a written number into the sensor's unit; nil if the numbers hold as they are written.
    package var conversion: (writtenUnit: String, scale: Double, offset: Double)? {
        let (low, high) = steps.reduce((0.0, Self.span)) { ($1.convert($0.0), $1.convert($0.1)) }
        guard let first = steps.first, written.states.isEmpty, abs(high / Self.span - 1) > Self.tolerance else {
            return nil
        }
        return (first.unit, (high - low) / Self.span, low)
    }
}
