package import Telemetry

/// The usual values of a series, as charts show them. No verdict depends on this file.
extension DetectorState {
    /// A band takes in single readings up to this part of W outside the usual range, since noise has many of those.
    private static let noisePart = 0.5
    /// An hour's band is wider than that hour's values by this part of W on each side.
    private static let hourPart = 0.1
    /// A series has a daily course if, at this age or later, its hours' values are narrower than this part of W.
    private static let courseAge: Seconds = 3 * .day
    private static let coursePart = 0.6

    /// The usual ranges regardless of the hour, the current set-point first. Empty before the series is scored, and for
    /// a counter, whose total has no usual value.
    package var usualRanges: [ClosedRange<Double>] {
        guard !counter.isKnown, !picture.usual.isEmpty else { return [] }
        guard !picture.isNew || (picture.readings >= EWMAResidual.warmUpCount && !counter.isLikely) else { return [] }
        return [picture.memory.all.peaks.clamping(widened(picture.usual, by: Self.noisePart)).range] + setPoints.ranges
    }

    /// The usual range in the hour that begins at the local time `start`; nil without a daily course.
    package func usualRange(inHourFrom start: Instant) -> ClosedRange<Double>? {
        guard let whole = usualRanges.first, picture.memory.age >= Self.courseAge,
            picture.hours.meanWidth < Self.coursePart * picture.usual.width
        else { return nil }
        let hour = picture.hours.extent(around: HourProfile.hour(of: start))
        return widened(hour, by: Self.hourPart).range.clamped(to: whole)
    }

    private func widened(_ extent: Extent, by part: Double) -> Extent {
        Extent(low: extent.low - part * picture.width, high: extent.high + part * picture.width)
    }
}
