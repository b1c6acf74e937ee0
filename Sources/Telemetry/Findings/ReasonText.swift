/// The machine-readable parts of a verdict's reason: the alarm category and the usual ranges.
///
/// They are embedded in the text because the log, the calls between nodes and the store all carry it
/// (docs/develop/decisions/0027).
package enum ReasonText {
    /// Prefix of a reason whose numbers are a counter's rate.
    package static let ratePrefix = "rise per hour: "
    /// Begins the reason of a reading that continues the detector's alarm.
    package static let lastingPrefix = "not back where it was before the alarm"
    /// Precedes `lastingPrefix` while the series is far out, in case the alert sender missed the worst reading.
    package static let stillFarPrefix = "far outside and "
    /// Ends the reason of a series' silence that ended because no limit covers the series any more.
    package static let unwatchedSuffix = "; its limit is removed"
    /// In the reason of an incident, comes before that of its worst broken limit.
    package static let worstMark = "; the worst: "
    /// Ends the reason of an alarm that ended because its series was deleted.
    package static let deletedSuffix = "; its readings are deleted"
    /// Ends the reason of an alarm that ended because its device was retired.
    package static let retiredSuffix = "; the device is retired"
    /// In the reason of a system alarm, comes before the name of the node that noticed the trouble.
    private static let noticedMark = "; noticed by "
    /// The reason of one series whose value has expired while its device goes on.
    package static let seriesExpired = seriesPrefix + " within its announced expiry time"
    /// Begins the reason of a rare value or state.
    package static let rarePrefix = "a rare value: "
    static let forecastPrefix = "heading "
    static let peersPrefix = "unlike its peers: "
    static let statePrefix = "in the state "
    static let seriesPrefix = "nothing heard of this metric"
    /// What the device's other metrics say of a series' fault. One of these may come before `usualMark`.
    static let expectedMark = ", where the other metrics say "
    static let unconfirmedMark = ", unconfirmed by the other metrics"
    static let usualMark = "; usually "
    private static let openings: [(words: String, sign: AlarmSign)] = [
        ("outside everything seen", .far), ("far outside ", .far), ("not a number", .far), ("a rare value", .contact),
        ("stuck at ", .stuck), ("above ", .pattern), ("not above ", .pattern), ("its last day", .drift),
        (forecastPrefix, .forecast), (peersPrefix, .peers),
    ]

    /// The category of a reason produced by a per-series detector.
    package static func sign(of reason: String) -> AlarmSign {
        let text = reason.utf8.dropFirst(reason.hasPrefix(ratePrefix) ? ratePrefix.utf8.count : 0)
        return openings.first { text.starts(with: $0.words.utf8) }?.sign ?? .level
    }

    /// The reason of one series that is silent while its device goes on.
    /// - Parameter usualInterval: In microseconds; 0 while unknown.
    package static func seriesSilence(usualInterval: Int64) -> String {
        guard usualInterval > 0 else { return seriesPrefix }
        return "\(seriesPrefix): it usually reports every \(SpanText(microseconds: usualInterval))"
    }

    /// - Parameter hours: The time until the series reaches the bound; 0 once it has.
    package static func forecast(_ side: Finding.Side, _ bound: Double, hours: Int) -> String {
        "\(forecastPrefix)\(side.rawValue) \(bound) in \(hours) h"
    }

    /// - Parameter apart: The number of members that have split off together; 0 for a single one.
    package static func unlikePeers(_ value: String, peers: Int, at expected: String, apart: Int) -> String {
        "\(peersPrefix)\(value), where \(peers) have \(expected)" + (apart > 0 ? " and \(apart) are apart" : "")
    }

    package static func context(_ metric: Metric, _ value: String, expected: String) -> String {
        "\(metric) is \(value)\(expectedMark)\(expected)"
    }

    /// Adds what the device's other metrics say to the reason of a series.
    /// - Parameter expected: nil if they do not confirm the fault.
    /// - Returns: nil if a verdict has no room for that.
    package static func weighing(_ reason: String, expected: String?) -> String? {
        var text = ReasonScanner(reason)
        let usual = text.cut(atLast: usualMark).map { usualMark + $0.string } ?? ""
        let marked = text.string + (expected.map { expectedMark + $0 } ?? unconfirmedMark) + usual
        return marked.utf8.count <= Verdict.reasonUTF8CountMax ? marked : nil
    }

    package static func namesState(_ reason: String, by model: ModelID) -> Bool {
        model == .states || reason.utf8.starts(with: statePrefix.utf8)
    }

    /// The reason of the worst broken limit, in that of an incident.
    package static func worst(in reason: String) -> String? {
        var text = ReasonScanner(reason)
        return text.cut(atLast: worstMark)?.string
    }

    package static func isUnconfirmed(_ reason: String) -> Bool { ReasonScanner(reason).contains(unconfirmedMark) }
    package static func hasExpected(_ reason: String) -> Bool { ReasonScanner(reason).contains(expectedMark) }

    /// The reason without what says why its alarm has ended.
    package static func withoutEnding(_ reason: String) -> String {
        var text = ReasonScanner(reason)
        while [deletedSuffix, unwatchedSuffix, retiredSuffix].contains(where: { text.takeLast($0) }) {}
        return text.string
    }

    package static func trouble(_ words: String, noticedBy node: String) -> String { words + noticedMark + node }

    /// The two texts from which `trouble` made a reason.
    package static func trouble(in reason: String) -> (words: String, node: String) {
        var text = ReasonScanner(reason)
        let node = text.cut(atLast: noticedMark)?.string ?? ""
        return (text.string, node)
    }

    /// Whether the reason is that of one silent series, not of a silent device.
    package static func isOfSeries(_ reason: String) -> Bool { reason.utf8.starts(with: seriesPrefix.utf8) }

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
