import Detection
import Telemetry

extension DetectorState {
    /// On its first day, a series without a model is left to its limits. The rules may have learned a fault as usual, and
    /// would then take the recovery for a leap.
    private func yielding(_ verdict: Verdict, to limits: LimitIndex, of series: Series) -> Verdict {
        guard verdict.model == Detector.untrained.id, isOnFirstDay, !limits.limits(of: series).isEmpty else {
            return verdict
        }
        return Verdict(result: .learning, score: 0, model: .none, isLate: verdict.isLate)
    }

    /// The detector gives all late readings outside the usual range one score. Their distance from the usual orders them, so that their alarm
    /// names the worst.
    private func ranking(_ verdict: Verdict, of value: Double) -> Verdict {
        let widths = abs(value - usualMean) / usualWidth
        guard verdict.score == Detector.newsLine, widths.isFinite else { return verdict }
        let score = verdict.score + (Detector.scoreMax - verdict.score) * widths / (widths + Self.halfwayWidths)
        return Verdict(result: .anomaly, score: score, model: verdict.model, isLate: true).with(verdict.finding)
    }

    /// At a distance of so many usual ranges, the score goes half the way to the highest.
    private static let halfwayWidths = 10.0

    /// Scores a reading with its metric's model. Without one, the rules judge it and it joins the first training set.
    /// - Parameter isLate: The reading is not newer than this state, and so teaches nothing.
    mutating func verdict(
        on reading: SeriesState.Arrival, of series: Series, isLate: Bool, _ models: inout ModelRegistry
    ) -> Verdict {
        use(models.clock.offset(at: reading.time), acceptAfter: models.acceptAfter, rules: models.rules)
        defer {
            if !isLate, !models.limits.calendars.isEmpty {
                askCalendar { models.limits.isHoliday(for: series.device, at: $0) }
            }
        }
        let isInvalid = models.roles.validRange(of: series)?.contains(reading.value) == false
        if isInvalid, isLate {
            return Verdict(result: .normal, score: 0, model: Detector.errorModel, isLate: true)
        }
        guard let model = models.rememberedModel(for: series.metric) else {
            if isLate {
                let verdict = ranking(judgeUntrained(late: reading.value, at: reading.time), of: reading.value)
                return yielding(verdict, to: models.limits, of: series)
            }
            let (verdict, sample) = judgeUntrained(
                reading.value, at: reading.time, isInvalid: isInvalid, isHistory: reading.isHistory)
            if let sample { _ = models.observe(sample, at: reading.time, series: series) }
            return yielding(verdict, to: models.limits, of: series)
        }
        if isLate {
            let found = model.assess(reading.value, at: reading.time, frozen: self)
            return ranking(model.verdict(found, isLate: true), of: reading.value)
        }
        // Passing the state copies it.
        if models.hasShadows {
            models.scoreInShadow(Reading(series: series, time: reading.time, value: reading.value), frozen: self)
        }
        return model.verdict(
            model.assess(reading.value, at: reading.time, isInvalid: isInvalid, state: &self), isLate: reading.isHistory
        )
    }
}
