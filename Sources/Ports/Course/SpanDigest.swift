package import Telemetry

/// What a summary needs of consecutive readings of one series, so that a store need not unpack them.
package struct SpanDigest: Hashable, Sendable {
    package var count = 1
    package var start: Instant
    /// The time of the last reading.
    package var end: Instant
    package var first: Double
    package var last: Double
    package var low: Double
    package var high: Double
    /// The sum of the values, times `scale`.
    package var scaledSum: Double
    /// How many values are above the one before them, and whether any is below it.
    package var rises = 0
    package var falls = false

    /// A power of two changes no digit of a sum, and this one keeps it finite.
    package static let scale = 0x1p-64

    package init(_ value: Double, at time: Instant) {
        (start, end, first, last, low, high, scaledSum) = (time, time, value, value, value, value, value * Self.scale)
    }

    /// The mean microseconds between two readings.
    var pause: Int64 { max(0, end.microseconds(since: start)) / Int64(max(1, count - 1)) }

    package mutating func add(_ value: Double, at time: Instant) {
        if value > last { rises += 1 }
        if value < last { falls = true }
        (count, end, last, low, high) = (count + 1, time, value, min(low, value), max(high, value))
        scaledSum += value * Self.scale
    }
}
