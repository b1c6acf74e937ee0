import Telemetry

/// Keeps a probe with the series in which it began, whatever its position becomes, and keeps other probes out of it.
///
/// A probe's `alias` is its series, and a series' `source` is its probe. A mark's `alias` is the probe that has it,
/// and its `source` is that probe's `detail`.
struct ProbeSeating {
    /// The sources of a series that one nameless entry fills, and of one that any fills which has its position.
    private static let oneEntry = "a nameless entry"
    private static let anyEntry = "its position"
    /// Stands for a mark or a detail that two sensors have had.
    private static let several = "several entries"

    private let sample: Sample
    private let probe: Sample.Probe
    private let names: (told: DeviceNames?, stored: DeviceNames?)
    private(set) var texts: [NameField: String] = [:]
    private(set) var warning: (metric: Metric, reason: String)?

    init(_ sample: Sample, _ probe: Sample.Probe, told: DeviceNames?, stored: DeviceNames?) {
        (self.sample, self.probe, names) = (sample, probe, (told, stored))
    }

    /// - Returns: The series of a probe that has come before.
    mutating func recognise(_ trials: inout ListTrials, _ exists: (Series) -> Bool) -> Metric? {
        countOrder(&trials, exists)
        for mark in probe.marks where mark.isShared { texts[.alias(mark.metric)] = Self.several }
        if let known = home(of: probe.metric, trials) {
            for mark in probe.marks where text(.alias(mark.metric)) == nil || hasSharedDetail(mark) { claim(mark) }
            if let list, trials.isDisputed(list), known != sample.series.metric { warnOfOrder(known) }
            return known
        }
        for mark in probe.marks {
            guard let former = alias(mark.metric), let known = home(of: former, trials) else { continue }
            if let other = otherDetail(of: mark) {
                // The series' own sensor is in this list too, at another port.
                if probe.portCounts[other] != nil { continue }
                // A sensor that comes back was neither renamed nor replaced, so two take turns under this mark.
                if alias(probe.metric) == known { texts[.alias(mark.metric)] = Self.several }
            }
            if !probe.isFirm {
                warning = (
                    known,
                    "goes on although its entry in the list has changed: if that is another sensor, give each an id"
                )
                take(known)
            }
            return known
        }
        return nil
    }

    /// Finds the series of a new probe.
    /// - Parameter kept: The series of the sample's former name, if that goes on.
    mutating func settle(kept: Metric?, _ trials: inout ListTrials, _ exists: (Series) -> Bool) -> Metric {
        var metric = kept ?? usual(trials, exists) ?? sample.series.metric
        if let other = seriesOfOtherUnit(beside: metric) {
            // The series waits for the entry that has its unit.
            if holder(of: metric) == nil { return metric }
            if isUntaken(other, exists) { metric = other }
        }
        if let list, trials.isDisputed(list) { warnOfOrder(metric) }
        let rival = isFreed(metric, trials) ? nil : holder(of: metric, isKept: metric == kept)
        if probe.kind == .nameless, rival == Self.oneEntry || rival == Self.anyEntry {
            warning = (
                metric, "goes by its position in a list whose length varies, so sensors may mix: give each entry an id"
            )
            texts[holderField(of: metric)] = Self.anyEntry
            return metric
        }
        if rival != nil, rival != probe.metric.text, probe.kind != .alone {
            let isTaken = holder(of: probe.metric) ?? source != source
            let own = isTaken ? probe.metric.sibling("new") ?? probe.metric : probe.metric
            warning = (
                metric,
                "belongs to another probe, so this new probe is stored as \(own): give it the limits that it needs"
            )
            metric = own
        }
        if let list { trials.take(metric, in: list, isInherited: isUntaken(metric, exists)) }
        take(metric, isKept: metric == kept)
        return metric
    }

    private var source: String { probe.kind == .nameless ? Self.oneEntry : probe.metric.text }

    private mutating func take(_ metric: Metric, isKept: Bool = false) {
        texts[.alias(probe.metric)] = metric.text
        texts[holderField(of: metric, isKept: isKept)] = source
        for mark in probe.marks { claim(mark) }
    }

    private mutating func claim(_ mark: Sample.Probe.Mark) {
        guard text(.alias(mark.metric)) != Self.several else { return }
        texts[.alias(mark.metric)] = probe.metric.text
        texts[.source(mark.metric)] = hasSharedDetail(mark) ? Self.several : mark.detail
    }

    private func hasSharedDetail(_ mark: Sample.Probe.Mark) -> Bool {
        mark.detail.flatMap { probe.portCounts[$0] } ?? 0 > 1
    }

    /// The detail of the probe that has had the mark so far, if this probe has a different one.
    private func otherDetail(of mark: Sample.Probe.Mark) -> String? {
        let held = text(.source(mark.metric))
        return mark.detail == nil || held == mark.detail || held == Self.several ? nil : held
    }

    private func home(of probe: Metric, _ trials: ListTrials) -> Metric? {
        guard let known = alias(probe), !isFreed(known, trials), let holder = holder(of: known) else { return nil }
        return holder == probe.text || holder == Self.oneEntry ? known : nil
    }

    private func holder(of metric: Metric, isKept: Bool = false) -> String? {
        text(holderField(of: metric, isKept: isKept))
    }

    /// The source of a series that goes on under a former name is the hash of the new name, which release 0.3 needs.
    private func holderField(of metric: Metric, isKept: Bool = false) -> NameField {
        let hasHash = isKept || text(.source(metric)).flatMap { UInt64($0, radix: 16) } != nil
        return .source(hasHash ? metric.sibling("entry") ?? probe.metric : metric)
    }

    // MARK: Series of earlier releases

    private var list: Series? { probe.column.map { series($0.first) } }

    private func isUntaken(_ metric: Metric, _ exists: (Series) -> Bool) -> Bool {
        holder(of: metric) == nil && exists(series(metric))
    }

    private func isLeading(_ trials: ListTrials) -> Bool {
        probe.column.map { trials.isLeading($0.order, in: series($0.first)) } ?? false
    }

    private func isFreed(_ metric: Metric, _ trials: ListTrials) -> Bool {
        guard let list else { return false }
        return isLeading(trials) && trials.isFreed(metric, in: list) && holder(of: metric) != Self.anyEntry
    }

    private func countOrder(_ trials: inout ListTrials, _ exists: (Series) -> Bool) {
        guard let column = probe.column, let last = column.last, let list else { return }
        if !trials.isOpen(list) {
            guard alias(probe.metric) == nil, probe.marks.allSatisfy({ alias($0.metric) == nil }) else { return }
            guard isUntaken(column.first, exists), case .positions(let digest, 1...) = column.order else {
                return trials.open(list, leader: column.order, isKnown: isUntaken(last, exists))
            }
            // Entries of another kind in front, such as a battery's, are taken to be the exception.
            trials.open(list, leader: .positions(digest, shift: 0), isKnown: true)
        }
        trials.count(column.order, of: list, last: last, isUntaken: isUntaken(last, exists))
    }

    /// The series that the entry has filled in lists without other kinds of entries.
    private func usual(_ trials: ListTrials, _ exists: (Series) -> Bool) -> Metric? {
        if isLeading(trials), exists(sample.series) { return nil }
        return [probe.named, probe.unshifted].compactMap(\.self).first { isUntaken($0, exists) }
    }

    /// Where the values have gone whose unit does not fit the series.
    private func seriesOfOtherUnit(beside metric: Metric) -> Metric? {
        guard let unit = sample.labels.unit, !sample.labels.isUnitImplied, let sent = text(.sentUnit(metric)),
            ![sent, names.stored?.text(.unit(metric)) ?? sent].map(UnitConversion.base).contains(
                UnitConversion.base(of: unit))
        else { return nil }
        return metric.sibling(unit)
    }

    private mutating func warnOfOrder(_ metric: Metric) {
        warning = (
            metric,
            "went by its position in a list whose order varies, and now follows one entry: check that its limits fit"
        )
    }

    private func series(_ metric: Metric) -> Series { Series(device: sample.series.device, metric: metric) }

    private func alias(_ metric: Metric) -> Metric? { text(.alias(metric)).flatMap(Metric.init(_:)) }

    private func text(_ field: NameField) -> String? {
        texts[field] ?? names.told?.text(field) ?? names.stored?.text(field)
    }
}
