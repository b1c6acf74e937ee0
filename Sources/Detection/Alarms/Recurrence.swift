import Telemetry

/// The last occasion on which a series went far out and came back. It tells a timetable from a fault that returns.
struct Recurrence: Hashable, Sendable {
    private var start = Instant.distantPast
    /// The start of the first occasion of all.
    private var first = Instant.distantFuture
    /// How many occasions in a row came a day or a week after the one before.
    private var punctual: UInt8 = 0
    private var peaks = Extent()

    /// Excursions closer together are one occasion; for a new series, those closer than `apartWhileNew`.
    private static let apart: Seconds = 12 * .hour
    private static let apartWhileNew: Seconds = 10 * .minute
    /// A timetable may be off by this much, which includes a change of the clocks.
    private static let tolerance: Seconds = 1.5 * .hour
    /// The third occasion on time shows a timetable.
    private static let punctualMin: UInt8 = 2

    /// Whether a leap of a new series at this time belongs to the last occasion.
    func includes(_ time: Instant) -> Bool { time.seconds(since: start) <= Self.apartWhileNew }

    func isNewer(than other: Recurrence) -> Bool { start > other.start }

    /// Whether the last occasion began within a week, and is another than the one at this time.
    func isRecent(at time: Instant) -> Bool { (Self.apart...Seconds.week).contains(time.seconds(since: start)) }

    /// Whether a timetable has held since the series began. One that begins later may be a fault that returns.
    func isOriginal(period: Seconds, of picture: borrowing SeriesPicture) -> Bool {
        let shownAfter = Double(Self.punctualMin + 1) * period + .day
        return first.seconds(since: picture.firstTime) <= period + .day
            && start.seconds(since: picture.firstTime) <= max(shownAfter, .week)
    }

    /// - Returns: What the series may learn from the alarm that has ended, and the period of its timetable if it has one.
    mutating func take(_ alarm: OpenAlarm) -> (spikes: Extremes, period: Seconds?) {
        let gap = alarm.start.seconds(since: start)
        guard gap > (alarm.cause == .early ? Self.apartWhileNew : Self.apart) else { return (Extremes(), nil) }
        let period = [Seconds.day, .week].first { abs(gap - $0) <= Self.tolerance }
        let earlier = peaks
        (first, start, peaks) = (min(first, alarm.start), alarm.start, alarm.shown.peaks)
        punctual = period == nil ? 0 : min(punctual, Self.punctualMin - 1) + 1
        guard !earlier.isEmpty else { return (Extremes(), nil) }
        // What two occasions have reached alarms from now on only if it lasts.
        var spikes = Extremes()
        spikes.peaks = earlier.clamping(peaks)
        spikes[.jump] = min(alarm.shown[.jump], spikes.peaks.width)
        // A new series is still showing what it does.
        if alarm.cause == .early { spikes.held = spikes.peaks.clamping(alarm.shown.held) }
        return (spikes, punctual == Self.punctualMin ? period : nil)
    }

    mutating func code(with coder: inout some StateCoder) {
        coder.code(&start)
        coder.code(&first)
        coder.code(&punctual)
        peaks.code(with: &coder)
    }
}
