package import Telemetry

/// Finds a sensor's errors among stored readings: its codes, and the values outside the valid range of their time.
package struct ErrorSieve: Sendable {
    /// Each with the time from which it held, oldest first.
    package typealias Ranges = [(from: Instant, range: ValidRange?)]

    /// The codes of earlier sensors, each with the time until which it served, oldest first.
    package typealias FormerCodes = [(until: Instant, codes: [Double])]

    private var valid: ValidRange?
    private var coming: Ranges.SubSequence
    private var changesAt = Instant.distantPast
    private var codes: [Double] = []
    private var sensors: FormerCodes.SubSequence
    private var measured: Double?
    /// No value strictly between these is an error. They lie around a recent measurement.
    private var plain = (low: 0.0, high: 0.0)

    /// - Parameter codes: See `Usual.errorCodes`.
    package init(ranges: Ranges, codes: [Double], former: FormerCodes = []) {
        (coming, sensors) = (ranges[...], (former + [(.distantFuture, codes)])[...])
    }

    package init(valid: ValidRange?, codes: [Double]) { self.init(ranges: [(.distantPast, valid)], codes: codes) }

    /// Takes the values oldest first.
    @inline(__always) package mutating func isError(_ value: Double, at time: Instant) -> Bool {
        guard plain.low < value, value < plain.high, time.microseconds < changesAt.microseconds else {
            return examine(value, at: time)
        }
        measured = value
        return false
    }

    private mutating func examine(_ value: Double, at time: Instant) -> Bool {
        if time >= changesAt { advance(to: time) }
        if valid?.contains(value) == false, !StateWord.isCode(value) { return true }
        if measured.map({ ErrorCode.isLeap(to: value, from: $0) }) ?? true, codes.contains(value) { return true }
        (measured, plain) = (value, (valid?.low ?? -.infinity, valid?.high ?? .infinity))
        for code in codes {
            if code <= value { plain.low = max(plain.low, code) } else { plain.high = min(plain.high, code) }
        }
        return false
    }

    /// Takes a whole span if none of its values can be an error.
    mutating func pass(_ span: SpanDigest) -> Bool {
        guard span.end < changesAt, valid.map({ $0.contains(span.low) && $0.contains(span.high) }) ?? true,
            !codes.contains(where: { span.low <= $0 && $0 <= span.high })
        else { return false }
        measured = span.last
        return true
    }

    private mutating func advance(to time: Instant) {
        while let next = coming.first, next.from <= time { valid = coming.removeFirst().range }
        while sensors.count > 1, sensors[sensors.startIndex].until <= time { sensors.removeFirst() }
        (codes, plain) = (sensors.first?.codes ?? [], (0, 0))
        changesAt = min(coming.first?.from ?? .distantFuture, sensors.first?.until ?? .distantFuture)
    }
}
