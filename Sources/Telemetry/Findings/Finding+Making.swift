/// Findings with their reasons. `AnomalyReason` makes those of the detector, and `AlarmLimit` those of limits.
extension Finding {
    // MARK: Values

    /// - Parameter hours: The time until the series reaches the bound; 0 once it has.
    package static func forecast(_ side: Side, _ bound: Double, hours: Int) -> Finding {
        Finding(.forecast, .forecast, "\(ReasonText.forecastPrefix)\(side.rawValue) \(bound) in \(hours) h") {
            ($0.side, $0.bound, $0.seconds) = (side, bound, Double(hours) * 3_600)
        }
    }

    /// - Parameter apart: The number of members that have split off together; 0 for a single one.
    package static func unlikePeers(_ value: Double, peers: Int, at expected: Double, apart: Int) -> Finding {
        let (own, theirs) = (ReasonText.short(value), ReasonText.short(expected))
        let split = apart > 0 ? " and \(apart) are apart" : ""
        let reason = "\(ReasonText.peersPrefix)\(own), where \(peers) have \(theirs)\(split)"
        return Finding(apart > 0 ? .split : .peers, .peers, reason) {
            $0.compare(value, with: expected)
            ($0.peers, $0.apart) = (peers, apart > 0 ? apart : nil)
        }
    }

    /// - Parameter others: The number of further sensors that the alarm stands for.
    package static func calibration(dueOn date: String, isOverdue: Bool, others: Int) -> Finding {
        due { ($0.date, $0.isOverdue, $0.peers) = (date, isOverdue, others > 0 ? others : nil) }
    }

    package static func service(after hours: Double, of every: Double) -> Finding {
        due { ($0.value, $0.bound, $0.isOverdue) = (hours.rounded(.down), every, hours >= every) }
    }

    package static func uncountedService(of every: Double, by metric: Metric) -> Finding {
        due { ($0.bound, $0.metrics) = (every, [metric]) }
    }

    private static func due(_ fill: (inout Finding) -> Void) -> Finding {
        var finding = Finding(.due, .due, "", fill)
        finding.reason = finding.dueWords(.english)
        return finding
    }

    package static func context(_ metric: Metric, _ value: Double, expected: Double) -> Finding {
        let reason = "\(metric) is \(ReasonText.short(value))\(ReasonText.expectedMark)\(ReasonText.short(expected))"
        return Finding(.context, .together, reason) {
            $0.compare(value, with: expected)
            $0.metrics = [metric]
        }
    }

    private mutating func compare(_ own: Double, with other: Double) {
        (value, expected, side) = (ReasonText.rounded(own), ReasonText.rounded(other), own < other ? .below : .above)
    }

    package static func rare(state: Int64) -> Finding {
        Finding(.rare, .contact, "\(ReasonText.rarePrefix)\(state)") { $0.value = Double(state) }
    }

    /// The finding on a stored anomaly that has no reason.
    package static func unexplained(_ value: Double, by model: ModelID, score: Double, readings: Int? = nil) -> Finding
    {
        let count = readings.map { ", \(ReasonText.readings($0))" } ?? ""
        let reason = "\(value) is far from what \(model) expects (score \((score * 100).rounded() / 100)\(count))"
        return Finding(.unusual, .level, reason) {
            $0.value = value.isFinite ? value : nil
            $0.classify(by: model)
        }
    }

    // MARK: Silences

    /// - Parameter usualInterval: In microseconds, like the length; 0 while unknown.
    package static func silence(for length: Int64, usualInterval: Int64) -> Finding {
        let span = SpanText(microseconds: length)
        let doubt = usualInterval > 0 ? "" : "; how often it reports is not known yet"
        return Finding(.silence, .silence, "nothing heard for \(span)\(doubt)") {
            $0.seconds = span.seconds
            $0.add(usualInterval: usualInterval)
        }
    }

    package static func silence(since start: Instant) -> Finding {
        Finding(.silence, .silence, "nothing heard since its reading of \(start)")
    }

    /// - Parameter usualInterval: In microseconds; 0 while unknown.
    package static func seriesSilence(usualInterval: Int64) -> Finding {
        Finding(.silence, .silence, ReasonText.seriesPrefix) {
            $0.isOfSeries = true
            $0.add(usualInterval: usualInterval)
        }
    }

    private mutating func add(usualInterval: Int64) {
        guard usualInterval > 0 else { return }
        let span = SpanText(microseconds: usualInterval)
        interval = span.seconds
        reason += ": it usually reports every \(span)"
    }

    package static func expired(isOfSeries: Bool) -> Finding {
        let opening = isOfSeries ? ReasonText.seriesPrefix : "nothing heard"
        return Finding(.expired, .silence, "\(opening) within its announced expiry time") { $0.isOfSeries = isOfSeries }
    }

    package static let offline = Finding(.offline, .silence, "reported offline")
    package static let retired = Finding(.silence, .silence, "nothing heard").closed(by: .retirement)

    // MARK: Incidents

    /// - Parameters:
    ///   - more: The number of devices beyond the named ones.
    ///   - worst: A finding that has the worst broken limit.
    package static func group(
        of count: Int, naming named: [DeviceID], more: Int, isSilence: Bool, worst: Finding? = nil
    ) -> Finding {
        let sign: AlarmSign = isSilence ? .silence : .level
        let opening = "\(count) devices \(isSilence ? "fell silent" : "became anomalous") together"
        guard !named.isEmpty else { return Finding(.other, sign, opening) { $0.phrase = isSilence ? opening : nil } }
        let reason = "\(opening): \(named.map(\.text).joined(separator: ", "))\(more > 0 ? " and \(more) more" : "")"
        return Finding(isSilence ? .groupSilence : .groupAnomaly, sign, reason) {
            $0.group = Group(count: count, named: named, more: max(0, more))
            guard let worst, let value = worst.value, let side = worst.side, let id = worst.limitID,
                let bound = worst.bound
            else { return }
            ($0.value, $0.side, $0.limitID, $0.bound) = (value, side, id, bound)
            $0.reason += ReasonText.worstMark + ReasonText.breach(value, side, id, bound)
            if worst.usual.isEmpty, let count = worst.readings { $0.add(readings: count) }
        }
    }

    /// This finding on an incident, with the category and the priority of its worst member.
    package func ranked(like member: Finding) -> Finding {
        var finding = self
        finding.sign = [.limit, .together, .silence].contains(member.sign) ? member.sign : .level
        finding.priority = member.priority
        return finding
    }

    /// Notes that an incident ends before all its devices are back.
    package mutating func add(left: Int, of total: Int) {
        group?.back = total - left
        group?.total = total
        let rest = "\(left) \(left == 1 ? "is" : "are") \(sign == .silence ? "missing" : "not")"
        reason += "; \(total - left) of \(total) are back, \(rest)"
    }

    // MARK: Additions

    /// - Parameter isStillFar: Tells an alerting node that has missed the worst reading how bad the alarm is.
    package mutating func mark(isRate: Bool, isStillFar: Bool) {
        if isStillFar { (sign, reason) = (.far, ReasonText.stillFarPrefix + reason) }
        if isRate { (self.isRate, reason) = (true, ReasonText.ratePrefix + reason) }
    }

    /// Adds as many ranges as a verdict's reason has room for.
    package mutating func add(usual ranges: [ClosedRange<Double>]) {
        for range in ranges {
            let more = ReasonText.usual(usual.count, range)
            guard let low = ReasonText.rounded(range.lowerBound), let high = ReasonText.rounded(range.upperBound),
                reason.utf8.count + more.utf8.count <= Verdict.reasonUTF8CountMax
            else { return }
            usual.append(low...max(low, high))
            reason += more
        }
    }

    /// Adds what the device's other metrics say.
    /// - Parameter expected: nil if they do not confirm the fault.
    /// - Returns: nil if a verdict's reason has no room for that.
    package func weighed(against expected: Double?) -> Finding? {
        var finding = self
        (finding.expected, finding.isUnconfirmed) = (expected.flatMap(ReasonText.rounded), expected == nil)
        let ranges = usual.enumerated().map(ReasonText.usual).joined()
        let mark = expected.map { ReasonText.expectedMark + ReasonText.short($0) } ?? ReasonText.unconfirmedMark
        finding.replace(tail: ranges, by: mark + ranges)
        return finding.reason.utf8.count <= Verdict.reasonUTF8CountMax ? finding : nil
    }

    package mutating func add(readings count: Int) {
        readings = count
        reason += " (\(ReasonText.readings(count)))"
    }

    /// Undoes `add(readings:)`.
    package mutating func removeReadings() {
        guard let tail = readings.map({ " (\(ReasonText.readings($0)))" }), reason.hasSuffix(tail) else { return }
        readings = nil
        replace(tail: tail, by: "")
    }

    package func noticed(by node: String) -> Finding {
        var finding = self
        (finding.sign, finding.observer, finding.reason) = (.system, node, reason + ReasonText.noticedMark + node)
        return finding
    }

    /// The ends that a finding mentions.
    package enum Closing: Sendable { case deletion, removalOfLimit, retirement }

    /// - Parameter closing: nil for any other end, and for an alarm that is active again.
    package func closed(by closing: Closing?) -> Finding {
        var finding = self
        (finding.isDeleted, finding.isUnwatched) = (closing == .deletion, closing == .removalOfLimit)
        finding.isRetired = closing == .retirement
        finding.replace(tail: closingText, by: finding.closingText)
        return finding
    }

    private var closingText: String {
        (isRetired ? ReasonText.retiredSuffix : "") + (isUnwatched ? ReasonText.unwatchedSuffix : "")
            + (isDeleted ? ReasonText.deletedSuffix : "")
    }

    private mutating func replace(tail old: String, by new: String) {
        reason = String(decoding: reason.utf8.dropLast(old.utf8.count), as: UTF8.self) + new
    }
}
