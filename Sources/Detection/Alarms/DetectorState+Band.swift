package import Telemetry

/// The usual values of a series, as charts and alarm texts show them. No verdict depends on this file.
extension DetectorState {
    /// Half the width of a band, in mean absolute errors. Five are four standard deviations of Gaussian noise.
    private static let bandErrors = 5.0
    /// The least half-width of an hour's band, as a part of the whole range. A profile mostly reflects its last pass,
    /// and other days differ from that one.
    private static let bandPartMin = 0.15
    /// A profile is a pattern if its error is below these multiples of the errors of the mean and of the moving level.
    private static let patternOfMean = 0.6
    private static let patternOfLevel = 1.2
    /// A random walk can pass those two. So the profile must also beat the level clearly, or come close to the last value.
    private static let clearOfLevel = 0.8
    private static let closeToLast = 1.5

    /// The usual ranges regardless of the hour, the current set-point first. Empty before the series is scored, and for
    /// a counter, whose total has no usual value.
    package var usualRanges: [ClosedRange<Double>] {
        guard !counter.isKnown, watch.count > 0 else { return [] }
        guard watch.isNew(at: watch.lastTime) else { return usual }
        return youngRange.map { [$0] + setPoints.ranges } ?? []
    }

    /// A new series learns from its anomalies too, so its range is cut down to the bulk of its readings.
    private var youngRange: ClosedRange<Double>? {
        guard residual.isWarm, !counter.isLikely else { return nil }
        // The residual knows the last few hundred readings, the watch one in five minutes since the start.
        let means = [residual.slowLevel, watch.count > 1 ? watch.slowLevel : residual.slowLevel].sorted()
        let error = max(Double(residual.slowDeviation), watch.slowDeviation)
        guard let range = band(from: means[0], to: means[1], margin: Self.bandErrors * error) else { return nil }
        if let alarm, range.contains(alarm.value) { return nil }
        return range
    }

    /// The usual range in the hour that begins at the local time `start`; nil without a daily or weekly pattern.
    package func usualRange(inHourFrom start: Instant) -> ClosedRange<Double>? {
        let forecast = forecastBeforeAlarm
        guard !counter.isKnown, watch.hasSeen(days: 2), forecast.daysCount >= SeasonForecast.dayCount else {
            return nil
        }
        func error(_ predictor: SeasonForecast.Predictor) -> Double { forecast.deviations[predictor.rawValue] }
        let isWeekly = watch.hasSeen(days: 8) && error(.week) * SeasonForecast.weekHandicap < error(.day)
        let own = error(isWeekly ? .week : .day)
        guard own < Self.patternOfMean * watch.slowDeviation, own < Self.patternOfLevel * error(.level),
            own < max(Self.clearOfLevel * error(.level), Self.closeToLast * error(.last))
        else {
            return nil
        }
        // A profile smooths a step over the hours beside it, so the band spans their middles too.
        let half = SeasonProfile.binWidth / 2
        var values: [Double] = []
        for offset in [-half, half, 3 * half] {
            let places = SeasonProfile.places(of: start.advanced(byMicroseconds: offset))
            if !isWeekly, let day = forecast.day.value(at: places.day) { values.append(day + forecast.dayLevel) }
            // By Friday the daily profile predicts best, but it has forgotten the weekend.
            if watch.hasSeen(days: 7), let week = forecast.week.value(at: places.week) {
                values.append(week + forecast.weekLevel)
            }
        }
        guard let low = values.min(), let high = values.max() else { return nil }
        let margin = max(Self.bandErrors * own, Self.bandPartMin * watch.width)
        return band(from: forecast.origin + low, to: forecast.origin + high, margin: margin)
    }

    /// The profiles without the reading that opened the active alarm, which would distort the hour of that alarm.
    private var forecastBeforeAlarm: SeasonForecast {
        var forecast = watch.forecast
        guard let alarm, alarm.start == watch.lastTime else { return forecast }
        let places = SeasonProfile.places(of: watch.local(alarm.start))
        let gain = SeasonProfile.gain(interval: watch.interval)
        forecast.day.unlearn(forecast.last - forecast.dayLevel, at: places.day, gain: gain)
        forecast.week.unlearn(forecast.last - forecast.weekLevel, at: places.week, gain: gain)
        return forecast
    }

    private func band(from low: Double, to high: Double, margin: Double) -> ClosedRange<Double>? {
        let margin = max(margin, watch.resolution.step)
        guard low - margin <= high + margin else { return nil }
        return ((low - margin)...(high + margin)).clamped(to: watch.range)
    }
}

extension SeasonProfile {
    /// Inverts the last call of `learn`.
    fileprivate mutating func unlearn(_ value: Double, at place: Place, gain: Double) {
        for (bin, weight) in [(place.first, 1 - place.part), (place.second, place.part)]
        where weight > Self.weightMin && bin < values.count && values[bin] != Self.unknown {
            values[bin] = Float((Double(values[bin]) - weight * gain * value) / (1 - weight * gain))
        }
    }
}
