package import Ports
package import Telemetry

/// The changes of the limits of a log, since its start.
package struct LimitChanges {
    package struct Edit: Sendable {
        package let id: String
        /// Nil where there was no limit, or none for the log's series.
        package let old: AlarmLimit?
        package let new: AlarmLimit?
        package let since: Instant
        package let remark: Alarm.Remark
    }

    package struct Row: Sendable {
        package let time: Instant
        /// In English, as in the audit.
        package let reason: String
        package var device: DeviceID?
        /// Nil for a change of an earlier release, which has left only the words.
        package var edit: Edit?
    }

    private let past: PastLimits
    private let span: Range<Instant>
    private var covering: Set<AlarmLimit> = []
    private var everCovering: Set<AlarmLimit> = []
    private var devices: Set<DeviceID> = []

    package init(_ past: PastLimits, in span: Range<Instant>) { (self.past, self.span) = (past, span) }

    /// - Returns: The limits that held for the posting within the log's span.
    package mutating func add(_ posting: Posting) -> [DatedLimit] {
        let own = posting.span.clamped(to: span)
        let all = past.limits(of: posting)
        everCovering.formUnion(all.map(\.written))
        let limits = all.filter { $0.dated.spans.all.contains { $0.overlaps(own) } }
        covering.formUnion(limits.map(\.written))
        devices.insert(posting.series.device)
        return limits.map(\.dated)
    }

    /// Oldest first. A change after the span is among them if it reaches back into it.
    /// - Parameters:
    ///   - audit: Newest first. Only it has what earlier releases have changed, and by whom.
    ///   - isWhole: Whether the log is of the whole plant, and so may name any limit.
    package func rows(audit: [AuditRow], isWhole: Bool) -> [Row] {
        var unmatched = Dictionary(past.edits.map { ($0.edit.limitWords(by: $0.change.by), 1) }, uniquingKeysWith: +)
        let ids = Set(covering.map(\.id))
        let earlier = audit.filter { row in
            guard row.decision == .limit, row.time >= span.lowerBound else { return false }
            guard let count = unmatched[row.reason], count > 0 else { return concerns(row, ids, isWhole: isWhole) }
            unmatched[row.reason] = count - 1
            return false
        }
        var known: Set<AlarmLimit?> = []
        let rows = zip(past.edits, past.valuesHeld).compactMap { made, held -> Row? in
            let (change, edit, today) = made
            let (old, written) = (AlarmLimit(edit.key, today.old), AlarmLimit(edit.key, today.new))
            let new =
                AlarmLimit(edit.key, held).flatMap { written != nil && covering.contains($0) ? $0 : nil } ?? written
            let covers = [old, new].map { $0.map(covering.contains) ?? false }
            known.insert(old)
            // A removal that is dated before the span has left nothing that covers it.
            let isDue =
                change.since < span.upperBound
                ? covers.contains(true) || (change.since < change.at && old.map(everCovering.contains) == true)
                : covers[1] && !known.contains(new)
            guard change.at >= span.lowerBound, old != new, isDue else { return nil }
            let (words, unsigned) = (edit.limitWords(by: change.by), edit.limitWords(by: ""))
            // The list has taken this change over from an earlier release, whose own row names the author.
            if unmatched[words] != 0, earlier.contains(where: { $0.reason.hasSuffix(unsigned) }) { return nil }
            let isHere = new.map(everCovering.contains) ?? true
            var reason = isHere ? words : "\(change.by): limit \(edit.key.subject) no longer applies here"
            if change.since < change.at {
                reason +=
                    "; dated back to \(change.since): \(change.reason)"
                    + (old.map { "; before\($0.told(by: ""))" } ?? "")
            }
            let remark = Alarm.Remark(by: change.by, at: change.at, note: change.since < change.at ? change.reason : "")
            let shown = Edit(
                id: edit.key.subject, old: old.flatMap { everCovering.contains($0) ? $0 : nil },
                new: isHere ? new : nil,
                since: change.since, remark: remark)
            return Row(time: change.at, reason: reason, edit: shown)
        }
        let released = earlier.reversed().map { Row(time: $0.time, reason: $0.reason, device: $0.device) }
        return (released + rows).sorted { $0.time < $1.time }
    }

    /// A sentence of an earlier release does not say what a removed limit has covered, so all removals count.
    private func concerns(_ row: AuditRow, _ ids: Set<String>, isWhole: Bool) -> Bool {
        let words = row.reason.split { $0 == " " || $0 == ":" }
        let isOwn = zip(words, words.dropFirst()).contains { $0 == "limit" && ids.contains(String($1)) }
        return isOwn || row.device.map(devices.contains) ?? (isWhole && AlarmLimit.removed(by: row.reason) != nil)
    }
}
