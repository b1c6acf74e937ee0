/// The category of an alarm.
package enum AlarmSign: String, Sendable, CaseIterable {
    /// The value is outside its usual range by more than that range's width.
    case far
    /// The value is outside its usual range, but not far.
    case level
    /// A contact, or a count that stood still, shows a rare value.
    case contact
    /// The value does not change.
    case stuck
    /// The series has been on, or off, for too long.
    case pattern
    /// The daily mean is moving away from earlier days.
    case drift
    /// Metrics of a device disagree.
    case together
    case silence
    /// An operator-defined limit is breached.
    case limit
}

/// The machine-readable parts of a verdict's reason: the alarm category and the usual ranges.
///
/// They are embedded in the text because the log, the calls between nodes and the store all carry it, even on nodes
/// running an older release (docs/develop/decisions/0027).
package enum ReasonText {
    /// Prefix of a reason whose numbers are a counter's rate.
    package static let ratePrefix = "rise per hour: "
    /// Begins the reason of a reading that continues the detector's alarm.
    package static let lastingPrefix = "not back where it was before the alarm"
    /// Precedes `lastingPrefix` while the series is far out, in case the alert sender missed the worst reading.
    package static let stillFarPrefix = "far outside and "
    private static let usualMark = "; usually "
    private static let openings: [(words: String, sign: AlarmSign)] = [
        ("outside everything seen", .far), ("far outside ", .far), ("not a number", .far), ("a rare value", .contact),
        ("stuck at ", .stuck), ("above ", .pattern), ("not above ", .pattern), ("its last day", .drift),
    ]

    /// The category of a reason produced by a per-series detector.
    package static func sign(of reason: String) -> AlarmSign {
        let text = reason.utf8.dropFirst(reason.hasPrefix(ratePrefix) ? ratePrefix.utf8.count : 0)
        return openings.first { text.starts(with: $0.words.utf8) }?.sign ?? .level
    }

    /// Appends `; usually 3.5 to 6 or 22 to 24`, with as many ranges as a verdict has room for.
    package static func adding(
        _ usual: [ClosedRange<Double>], to reason: String, number: (Double) -> String
    ) -> String {
        var text = reason
        for (index, range) in usual.enumerated() {
            let more = "\(index == 0 ? usualMark : " or ")\(number(range.lowerBound)) to \(number(range.upperBound))"
            guard text.utf8.count + more.utf8.count <= Verdict.reasonUTF8CountMax else { break }
            text += more
        }
        return text
    }

    /// The ranges that `adding` wrote; empty for a series that had shown no usual range yet.
    package static func usual(in reason: String) -> [ClosedRange<Double>] {
        let bytes = reason.utf8
        guard let mark = bytes.lastIndex(of: UInt8(ascii: ";")), bytes[mark...].starts(with: usualMark.utf8) else {
            return []
        }
        let numbers = bytes[mark...].split(separator: UInt8(ascii: " ")).compactMap { Double(Substring($0)) }
        return stride(from: 1, to: numbers.count, by: 2).compactMap { index in
            let (low, high) = (numbers[index - 1], numbers[index])
            return low.isFinite && high.isFinite && low <= high ? low...high : nil
        }
    }
}
