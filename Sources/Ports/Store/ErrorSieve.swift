package import Telemetry

/// Finds a sensor's errors among stored readings, by what is known of the series now. That also covers readings which were
/// stored before the series had a valid range.
package struct ErrorSieve {
    private let valid: ValidRange?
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
}
