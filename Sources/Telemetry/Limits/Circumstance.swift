/// What another point must show for a limit to apply (docs/develop/decisions/0076).
package struct Circumstance: Hashable, Sendable {
    /// Either states or bounds.
    package struct Test: Hashable, Sendable {
        package let states: [String]
        package let low: Double?
        package let high: Double?
        private let numbers: Set<Double>

        /// The words by which senders say that they do not know a state.
        private static let unknown = Set(["unknown", "unavailable", "offline"].map(StateWord.code))

        package init(states: [String] = [], low: Double? = nil, high: Double? = nil) {
            (self.states, self.low, self.high) = (states, low, high)
            numbers = Set(
                states.flatMap { [StateWord.number(of: $0), StateWord.code(of: $0), Double($0)] }.compactMap {
                    $0?.isFinite == true ? $0 : nil
                })
        }

        /// - Returns: nil if the value says nothing, as any word does of bounds.
        package func isPassed(by value: Double) -> Bool? {
            guard states.isEmpty else {
                let isListed = numbers.contains(value) || numbers.contains(StateWord.level(of: value))
                return isListed || !Self.unknown.contains(value) ? isListed : nil
            }
            return StateWord.isCode(value) ? nil : value >= low ?? -.infinity && value <= high ?? .infinity
        }

        package func converted(_ conversion: UnitConversion?) -> Test {
            guard let conversion, states.isEmpty else { return self }
            return Test(low: low.map(conversion.reading), high: high.map(conversion.reading))
        }
    }

    /// Nil for the equipment that the limit guards.
    package private(set) var device: DeviceID?
    package private(set) var metric: Metric
    package private(set) var test: Test
    /// For how many microseconds the limit still rests once the circumstance is back.
    package let settling: Int64
    /// For how many microseconds it rests at most, settling included; nil for no end.
    package let restMax: Int64?

    /// The most that `settling` and `restMax` can be.
    package static let lengthMax = CalendarUnit.day.length
    /// The news of another device takes at most so many microseconds to reach a limit, whose `for` is therefore no shorter.
    package static let newsLag: Int64 = 3_000_000

    package init(of device: DeviceID? = nil, _ metric: Metric, _ test: Test, settling: Int64 = 0, restMax: Int64? = nil)
    {
        (self.device, self.metric, self.test, self.settling, self.restMax) = (device, metric, test, settling, restMax)
    }

    /// The sensor that shows it today. The metric and the bounds follow replacements.
    /// - Parameter guarded: The device of the series that the limit covers.
    package func cue(beside guarded: DeviceID, _ fittings: Fittings) -> Cue {
        let written = Cue(Series(device: device ?? guarded, metric: metric), test)
        guard !fittings[written.series.device].isEmpty else { return written }
        let chain = device.map(fittings.takeovers) ?? fittings.lineage(of: guarded).reversed()
        return chain.reduce(written) { cue, fitting in
            let match = fitting.matches[old: cue.series.metric]
            return Cue(
                Series(device: fitting.new, metric: match.new ?? match.old), cue.test.converted(match.forward))
        }
    }

    /// The same, with the sensor that has replaced the one that it names.
    package func today(_ fittings: Fittings) -> Circumstance {
        guard let cue = device.map({ cue(beside: $0, fittings) }) else { return self }
        var next = self
        (next.device, next.metric, next.test) = (cue.series.device, cue.series.metric, cue.test)
        return next
    }

    /// The times in which the limit rests, given those in which its cue has failed the test.
    func rests(after pauses: CuePauses) -> TimeSpans {
        func settled(_ spans: TimeSpans) -> TimeSpans {
            settling == 0
                ? spans : TimeSpans(spans.all.map { $0.lowerBound..<$0.upperBound.advanced(byMicroseconds: settling) })
        }
        guard let restMax else { return settled(pauses.spans) }
        let allowed = settled(pauses.unbroken).all.map {
            $0.clamped(to: .distantPast..<$0.lowerBound.advanced(byMicroseconds: restMax))
        }
        return settled(pauses.spans).intersection(TimeSpans(allowed))
    }
}

/// A series that tells limits whether they apply, and what it must show.
package struct Cue: Hashable, Sendable {
    package let series: Series
    package let test: Circumstance.Test

    package init(_ series: Series, _ test: Circumstance.Test) { (self.series, self.test) = (series, test) }
}
