package import Telemetry

/// The settings that a point has had, through all of its sensors (docs/develop/decisions/0075).
package struct PointHistory: Sendable {
    /// What held from a time on.
    package struct Terms: Equatable, Sendable {
        package var holding: Holding?
        package var measure: Measure?
        /// Nil for the unit of today.
        package var formerUnit: String?

        package init(holding: Holding?, measure: Measure?, formerUnit: String? = nil) {
            (self.holding, self.measure, self.formerUnit) = (holding, measure, formerUnit)
        }
    }

    /// Oldest first. The first holds from the distant past.
    package private(set) var steps: [(from: Instant, terms: Terms)] = []
    /// In the unit of the point's history.
    package var validRanges: ErrorSieve.Ranges = []
    package var formerCodes: ErrorSieve.FormerCodes = []

    package init() {}

    /// For a point whose settings have always been these.
    package init(of series: Series, in names: NameCatalogue) {
        let measure = names[series.device].measure(of: series.metric)
        set(Terms(holding: names.roles.holding(of: series), measure: measure), from: .distantPast)
        validRanges = [(.distantPast, names.roles.validRange(of: series))]
    }

    /// Takes the terms oldest first.
    package mutating func set(_ terms: Terms, from time: Instant) {
        if steps.last?.terms != terms { steps.append((steps.isEmpty ? .distantPast : time, terms)) }
    }

    /// - Parameter usual: Of today's sensor.
    package func sieve(_ usual: Usual, for measure: Measure?) -> ErrorSieve {
        let former = formerCodes.map { until, codes in
            var own = usual
            own.errorCodes = codes
            return (until, own.errorCodes(of: measure))
        }
        return ErrorSieve(ranges: validRanges, codes: usual.errorCodes(of: measure), former: former)
    }

    /// The time around a step in which the unit was the same.
    func unitSpan(at index: Int) -> Range<Instant> {
        let unit = steps[index].terms.formerUnit
        let from = steps[..<index].lastIndex { $0.terms.formerUnit != unit }.map { steps[$0 + 1].from }
        return (from ?? .distantPast)..<(steps[index...].first { $0.terms.formerUnit != unit }?.from ?? .distantFuture)
    }
}
