package import Telemetry

/// Finds a sensor's errors among stored readings, by what is known of the series now. That also covers readings which were
/// stored before the series had a valid range.
package struct ErrorSieve: Sendable {
    var valid: ValidRange?
    private let codes: [Double]
    private var measured: Double?

    /// - Parameter codes: See `Usual.errorCodes`.
    package init(valid: ValidRange?, codes: [Double]) { (self.valid, self.codes) = (valid, codes) }

    /// Takes the values oldest first.
    package mutating func isError(_ value: Double) -> Bool {
        if valid?.contains(value) == false, !StateWord.isCode(value) { return true }
        if measured.map({ ErrorCode.isLeap(to: value, from: $0) }) ?? true, codes.contains(value) { return true }
        measured = value
        return false
    }

    /// Takes a whole span if none of its values can be an error.
    mutating func pass(_ span: SpanDigest) -> Bool {
        guard valid.map({ $0.contains(span.low) && $0.contains(span.high) }) ?? true,
            !codes.contains(where: { span.low <= $0 && $0 <= span.high })
        else { return false }
        measured = span.last
        return true
    }
}
