package import Detection
package import Ports
package import Telemetry

/// Checks the unscored and late readings of a watched series that its state has overtaken, or may yet overtake. Every other
/// search begins after the state's newest reading.
package enum OvertakenReadings {
    /// The part of a span to read. Older readings are history, or come as a `BackdatedRun`.
    package static func times(
        within span: ClosedRange<Instant>, of series: Series, in slot: SlotCore, _ models: ModelRegistry
    ) -> ClosedRange<Instant>? {
        guard let state = slot.series?[series], let time = state.time, !state.verdict.isLate,
            !models.limits.limits(of: series).isEmpty
        else { return nil }
        let oldest = max(span.lowerBound, time.advanced(byMicroseconds: -ReadingBatch.bufferedAgeMax))
        return oldest <= span.upperBound ? oldest...span.upperBound : nil
    }

    /// Whether the store's note can go, because the next owner would learn from the saved state what is left to check.
    package static func areKept(of series: Series, in slot: SlotCore) -> Bool {
        slot.series?[series]?.vigil?.hasUnsavedSpan != true
    }

    /// A value that breaks a limit has its span checked again. If it has the time of the newest, it replaces a good value.
    /// - Parameter recorded: The stored faults of the last day. An owner that died may have left some without their true end.
    package static func take(
        _ points: [HistoryPoint], recorded: [AnomalyEpisode] = [], of series: Series, into slot: inout SlotCore,
        _ models: ModelRegistry, at wall: Instant
    ) {
        guard var open = slot.takeOpen() else { return }
        defer { slot.state = .open(open) }
        guard let state = open.series[series], let time = state.time, !state.verdict.isLate else { return }
        let known = models.limits.limits(of: series)
        let breaches = points.filter { $0.result == .unscored && known.areBroken(by: $0.value) }
        let seenThrough = max(time, state.vigil?.timeBeforeStep ?? time)
        let points = points.prefix { $0.time <= seenThrough }
        if let last = points.last(where: { $0.result == .unscored }), last.time > time {
            open.series[series]?.keepVigil { $0.missedBehind = last.time }
        }
        let waiting = state.vigil?.rechecks ?? []
        expect(breaches, in: &open.series[series], at: wall)
        let scoredAfter = max(
            state.vigil?.afterImport?.lowerBound ?? .distantPast, state.vigil?.timeBeforeStep ?? .distantPast)
        let scored = points.filter { $0.result != .unscored && scoredAfter < $0.time }.map(\.time)
        let lost = recorded.filter { fault in
            let next = scored[scored.partitionPoint { $0 < fault.start }...].first
            return fault.limitSince != nil && next ?? .distantFuture < fault.end ?? .distantPast
                && state.vigil?.lateFaults.contains(fault.start) != true
        }
        open.series[series]?.keepVigil { $0.lateFaults.note(lost) }
        let lateFaults = open.series[series]?.vigil?.lateFaults
        let starts = points.compactMap { point -> Instant? in
            let isUnscored = point.result == .unscored
            guard point.time < time, isUnscored || point.time > scoredAfter else { return nil }
            let start =
                lateFaults?.start(changedAt: point.time)
                ?? (known.areBroken(by: point.value) ? point.time : nil)
            return start.flatMap { start in
                waiting.contains {
                    $0.from <= start && point.time <= $0.through
                        && (isUnscored || ($0.missedThrough != nil && $0.judged?.through ?? .distantPast < start))
                } ? nil : start
            }
        }
        if let first = starts.min() { open.series[series]?.suspect(lateAt: first, known) }
        guard !known.areBroken(by: state.value), let tie = breaches.last(where: { $0.time == time }) else { return }
        Replacement(Reading(series: series, time: time, value: tie.value), state.verdict).apply(
            to: &open, &slot.faults, models)
    }

    /// The comparison with the store would score a breach that is newer than the state, but the series may report first.
    private static func expect(_ breaches: [HistoryPoint], in state: inout SeriesState?, at wall: Instant) {
        guard let time = state?.time, breaches.last?.time ?? time > time else { return }
        let waiting = state?.vigil?.rechecks ?? []
        // A reading that lies in the clock's future came before the step. No later reading's gap will ever contain it.
        if state?.isBehindStep == true,
            let ahead = breaches.first(where: { $0.time.microseconds(since: max(time, wall)) > ReadingAge.lateMin })
        {
            if waiting.contains(where: { $0.isBeforeStep && $0.from <= ahead.time }) { return }
            state?.suspect(beforeStepFrom: ahead.time, LimitWatch(), firstSeen: waiting.last?.firstSeen ?? time)
        } else {
            if waiting.contains(where: { $0.from <= time && time <= $0.missedThrough ?? .distantPast }) { return }
            state?.suspect(from: time, through: time, isMissed: true)
        }
        state?.keepVigil { $0.hasUnsavedSpan = true }
        state?.unsaved.noteNews()
    }
}
