package import Telemetry

/// A reading on its way to a comparison with its peers. It brings the scale of its series along, so that the comparison
/// has nothing to learn and can begin on any node.
package struct PeerSample: Hashable, Sendable {
    /// Raw values travel between nodes: never renumber.
    package enum Standing: UInt8, Sendable {
        case settled = 0
        /// The series has not shown its range yet.
        case new = 1
        /// The series has only risen so far, and may be a counter.
        case rising = 2
        /// The series is a counter or has states, or its role excludes learned alarms.
        case apart = 3
    }

    /// A series gives at most one sample in this many microseconds.
    private static let spacing: Int64 = 30_000_000

    package let series: Series
    package let time: Instant
    package let value: Double
    package let usual: ClosedRange<Double>
    /// The smallest step that the sensor can show.
    package let quantum: Double
    package let standing: Standing

    package init(
        _ series: Series, at time: Instant, value: Double, usual: ClosedRange<Double>, quantum: Double = 0,
        standing: Standing = .settled
    ) {
        (self.series, self.time, self.value) = (series, time, EWMAResidual.bounded(value))
        self.usual = ClosedRange(between: usual.lowerBound, usual.upperBound)
        (self.quantum, self.standing) = (abs(EWMAResidual.bounded(quantum)), standing)
    }

    package static func isDue(at time: Instant, after last: Instant?) -> Bool {
        last.map { $0.microseconds / spacing != time.microseconds / spacing } ?? true
    }
}

extension DetectorState {
    /// It changes no state, but a call that is not `mutating` would copy the whole state out of its box.
    @inline(never) package mutating func sample(of reading: Reading, isApart: Bool) -> PeerSample {
        let standing: PeerSample.Standing =
            isApart || counter.isKnown ? .apart : counter.isLikely ? .rising : picture.isNew ? .new : .settled
        return PeerSample(
            reading.series, at: reading.time, value: reading.value,
            usual: picture.usual.isEmpty ? reading.value...reading.value : picture.usual.range,
            quantum: resolution.step, standing: standing)
    }
}
