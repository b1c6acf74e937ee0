import Telemetry

/// Recognises the numbers that sensors send instead of a measurement, and follows how long and how often they come.
struct SensorErrors: Hashable, Sendable {
    /// The errors since the last measurement, and the time from the first to the newest.
    private(set) var values = Extent()
    private var length: Seconds = 0
    /// The part of the recent readings that were errors.
    private var share = 0.0
    /// The errors that a person has accepted, such as that of an inverter at night. They raise no alarm.
    private var accepted = Extent()
    private(set) var acceptedAt: Instant?

    /// Errors last if there are two, and this much time lies between the first and the newest.
    private static let lengthMin: Seconds = 2 * .minute
    /// Errors between measurements are frequent above this share of the last hour, or of so many readings.
    private static let shareMax = 0.25
    private static let shareSpan: (Seconds, readings: Double) = (.hour, 20)

    var lasts: Bool { length >= Self.lengthMin }
    var isAccepted: Bool { !accepted.isEmpty && accepted.distance(of: values) <= 0 }
    /// Whether the newest reading is an error that raises an alarm.
    var isFault: Bool { !values.isEmpty && !isAccepted && (lasts || share > Self.shareMax) }

    mutating func take(_ error: Double?, after pause: Seconds) {
        length = error != nil && !values.isEmpty ? length + pause : 0
        if let error { values.take(error) } else { values = Extent() }
        share += SeriesPicture.gain(pause, Self.shareSpan) * ((error == nil || isAccepted ? 0 : 1) - share)
        // A share that decays for ever reaches numbers that processors compute slowly.
        if share < .ulpOfOne { share = 0 }
    }

    mutating func accept(at time: Instant) { (accepted, acceptedAt) = (accepted.union(values), time) }

    mutating func reopen() { (accepted, acceptedAt) = (Extent(), nil) }

    mutating func code(with coder: inout some StateCoder) {
        var time = acceptedAt ?? .epoch
        values.code(with: &coder)
        accepted.code(with: &coder)
        coder.code(&length)
        coder.code(&share)
        coder.code(&time)
        acceptedAt = accepted.isEmpty ? nil : time
    }

    /// Whether the value is a code to which the series has leapt as it never does otherwise. A probe may be unplugged from
    /// the start, whereas a large first value may be a setting.
    @inline(__always) static func isCode(_ value: Double, _ picture: borrowing SeriesPicture) -> Bool {
        guard picture.readings > 0 else { return value < 0 && ErrorCode.all.contains(value) }
        guard ErrorCode.isLeap(to: value, from: picture.value) else { return false }
        let step = abs(value - picture.value)
        return (picture.memory.all.peaks.distance(of: value) > 0 || step > picture.memory.all[.jump])
            && ErrorCode.all.contains(value)
    }
}
