import Telemetry

/// The last occasion on which a series went far out and came back. It tells a timetable from a fault that returns.
struct Recurrence: Hashable, Sendable {
    private var start = Instant.distantPast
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

    /// - Returns: What the series may learn from the alarm that has ended.
    mutating func take(_ alarm: OpenAlarm) -> Extremes {
        let gap = alarm.start.seconds(since: start)
        guard gap > (alarm.cause == .early ? Self.apartWhileNew : Self.apart) else { return Extremes() }
        let isPunctual = min(abs(gap - .day), abs(gap - .week)) <= Self.tolerance
        let earlier = peaks
        (start, peaks) = (alarm.start, alarm.shown.peaks)
        punctual = isPunctual ? min(punctual, Self.punctualMin - 1) + 1 : 0
        guard !earlier.isEmpty else { return Extremes() }
        if punctual == Self.punctualMin { return alarm.shown }
        // What two occasions have reached alarms from now on only if it lasts.
        var spikes = Extremes()
        spikes.peaks = earlier.clamping(peaks)
        spikes[.jump] = min(alarm.shown[.jump], spikes.peaks.width)
        // A new series is still showing what it does.
        if alarm.cause == .early { spikes.held = spikes.peaks.clamping(alarm.shown.held) }
        return spikes
    }

    mutating func code(with coder: inout some StateCoder) {
        coder.code(&start)
        coder.code(&punctual)
        peaks.code(with: &coder)
    }
}
