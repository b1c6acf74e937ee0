package import Telemetry

/// The detector's state for one series.
///
/// It is independent of the model version, so it survives when the metric's model is replaced.
package struct DetectorState: Hashable, Sendable {
    /// The forecast that single readings are compared with.
    var residual: EWMAResidual
    /// Statistics over several readings: runs, seasonality, range and standstills.
    var watch: SeriesWatch

    /// The learned size of normal spikes.
    private(set) var reach: SpikeReach

    /// Behaviour over hours and days.
    var routine = Routine()

    /// The active alarm, if any.
    @IndirectOptional var alarm: OpenAlarm?

    /// The last alarm that an operator accepted as normal.
    @IndirectOptional var acceptance: Acceptance?

    private(set) var counter = Counter()
    var setPoints = SetPoints()

    /// Microseconds until a steady alarm is accepted as normal, or nil for never. Set before each reading.
    private(set) var acceptAfter: Int64? = acceptAfterUsual
    package static let acceptAfterUsual: Int64 = 7 * 86_400_000_000

    /// Creates the state of a series without readings.
    package init() {
        self.init(residual: EWMAResidual(), watch: SeriesWatch(), reach: SpikeReach())
    }

    private init(residual: EWMAResidual, watch: SeriesWatch, reach: SpikeReach) {
        self.residual = residual
        self.watch = watch
        self.reach = reach
    }

    /// Start of the active alarm, or nil if there is none.
    package var alarmSince: Instant? { alarm?.start }

    /// Time of the first reading that the state has learned from.
    package var learnsSince: Instant? { watch.count > 0 ? watch.firstTime : nil }

    /// Time of the newest reading; nil before the first.
    @inline(__always) var last: Instant? {
        guard !counter.isKnown else { return counter.lastTime }
        return residual.readings > 0 ? max(residual.lastTime, alarm?.last ?? .epoch) : nil
    }

    /// Returns the quantity to score for a finite reading: its value, or its rate if the series is a counter.
    /// - Returns: nil if no new rate is available yet.
    mutating func measure(_ value: Double, at time: Instant) -> Double? {
        // A sensor's first reading is often its power-on value, such as 85 °C, so exclude it from the range.
        if watch.count == 1, counter.lastTime == watch.firstTime, !counter.isKnown {
            (watch.lowest, watch.highest) = (value, value)
        }
        let mayBegin = (alarm?.cause ?? .early) == .early
        switch counter.take(value, at: time, interval: watch.interval, mayBegin: mayBegin) {
        case .plain: return value
        case .rate(let rate): return rate
        case .wait: return nil
        case .changed:
            var fresh = DetectorState()
            fresh.counter = counter
            fresh.use(watch.offset, acceptAfter: acceptAfter)
            self = fresh
            return nil
        }
    }

    /// Learns from a reading whose metric has no model yet, so that the series is warm when the model arrives.
    /// Otherwise its first readings after that could not be scored.
    package mutating func learn(_ value: Double, at time: Instant) {
        guard value.isFinite, let measured = measure(EWMAResidual.bounded(value), at: time) else { return }
        learn(measured: measured, at: time)
    }

    mutating func learn(measured value: Double, at time: Instant) {
        routine.settled.settle()
        routine.takeStandstill(value, at: time, interval: watch.interval)
        let isWarm = residual.isWarm
        let found = residual.take(value, at: time, typical: 0)
        if isWarm { reach.learn(found.quick, line: EWMAResidual.outlyingFrom) }
        _ = watch.take(value, at: time)
    }

    /// Updates the state with a finite reading whose metric has a model.
    mutating func take(
        _ value: Double, at time: Instant, world: MetricBaseline, isForeign: Bool
    ) -> (alone: EWMAResidual.Residual, watched: SeriesWatch.Finding) {
        // The metric's baseline describes raw values and does not apply to a counter's rate.
        let typical = counter.isKnown ? 0 : world.typicalDeviation
        let alone = residual.take(value, at: time, typical: typical, isForeign: isForeign && !counter.isKnown)
        return (alone, watch.take(value, at: time))
    }

    /// Updates the spike threshold with a residual, in deviations.
    mutating func learn(reached residual: Double) {
        reach.learn(residual, line: EWMAResidual.outlyingFrom)
    }

    /// Updates only the single-reading forecast, which is all that training needs.
    mutating func update(with value: Double, at time: Instant, world: MetricBaseline) {
        residual.update(
            with: value, at: time, typical: world.typicalDeviation,
            isForeign: world.isForeign(value, to: residual))
    }

    /// Applies the node's settings. Days follow local time, which is `offset` microseconds ahead of UTC.
    package mutating func use(_ offset: Int64, acceptAfter: Int64? = acceptAfterUsual) {
        watch.offset = offset
        self.acceptAfter = acceptAfter
    }

    /// Appends the series' normal ranges to a reason, once they are known.
    package func addingUsual(to reason: String, at time: Instant) -> String {
        guard !counter.isKnown, !watch.isNew(at: time) else { return reason }
        return ReasonText.adding(usual, to: reason, number: AnomalyReason.short)
    }

    package var usualMean: Double { watch.slowLevel }

    /// How wide the range is in which the series' values usually are; 0 for a counter, which has none.
    package var usualWidth: Double { counter.isKnown ? 0 : max(0, watch.highest - watch.lowest) }
}

/// Versioned bytes for hand-over and for the store. Never renumber a version.
extension DetectorState {
    private static let version: UInt8 = 3
    /// The previous format version, which has no routine or alarm.
    private static let versionBefore: UInt8 = 2

    private static let headCount = 1 + EWMAResidual.encodedCount + SpikeReach.encodedCount

    /// Encoded size of a state with all optional parts.
    package static let encodedCountMax =
        headCount + 2 + SeriesWatch.encodedCountMax + Routine.encodedCountMax + 2 + OpenAlarm.encodedCount
        + Acceptance.encodedCount + Counter.encodedCount + SetPoints.encodedCountMax

    package var encodedCount: Int {
        Self.headCount + 2 + watch.encodedCount + routine.encodedCount + 2 + Counter.encodedCount
            + setPoints.encodedCount
            + (alarm == nil ? 0 : OpenAlarm.encodedCount) + (acceptance == nil ? 0 : Acceptance.encodedCount)
    }

    package func encoded() -> [UInt8] {
        let watched = watch.encoded()
        var writer = ByteWriter(reserving: encodedCount)
        writer.write(UInt16(watched.count))
        writer.write(bytes: watched)
        routine.encode(into: &writer)
        counter.encode(into: &writer)
        setPoints.encode(into: &writer)
        writer.write(UInt8(alarm == nil ? 0 : 1))
        alarm?.encode(into: &writer)
        writer.write(UInt8(acceptance == nil ? 0 : 1))
        acceptance?.encode(into: &writer)
        return [Self.version] + residual.encoded() + reach.encoded() + writer.bytes
    }

    /// - Returns: nil unless the bytes are a state of a version known here; the series then starts anew.
    package init?(decoding bytes: some Collection<UInt8>) {
        // Warm-up decodes thousands of states, so check the length before copying anything.
        guard bytes.count > Self.headCount, bytes.count <= Self.encodedCountMax, let version = bytes.first,
            version == Self.version || version == Self.versionBefore,
            let residual = EWMAResidual(decoding: bytes.dropFirst().prefix(EWMAResidual.encodedCount)),
            let reach = SpikeReach(
                decoding: bytes.dropFirst(1 + EWMAResidual.encodedCount).prefix(SpikeReach.encodedCount))
        else { return nil }
        let rest = bytes.dropFirst(Self.headCount)
        guard version == Self.version else {
            guard var watch = SeriesWatch(decoding: rest) else { return nil }
            watch.slowDown()
            self.init(residual: residual, watch: watch, reach: reach)
            return
        }
        let counts = Array(rest.prefix(2))
        guard counts.count == 2 else { return nil }
        let count = Int(counts[0]) | Int(counts[1]) << 8
        guard let watch = SeriesWatch(decoding: rest.dropFirst(2).prefix(count)) else { return nil }
        self.init(residual: residual, watch: watch, reach: reach)
        var reader = StateReader(rest.dropFirst(2 + count))
        routine = Routine(&reader)
        counter = Counter(&reader)
        setPoints = SetPoints(&reader)
        if reader.readWord(UInt8.self) != 0 {
            alarm = OpenAlarm(&reader)
            if alarm == nil { return nil }
        }
        if reader.readWord(UInt8.self) != 0 {
            acceptance = Acceptance(&reader)
            if acceptance == nil { return nil }
        }
        guard reader.isSound, reader.isAtEnd else { return nil }
    }
}
