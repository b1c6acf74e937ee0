import Telemetry

/// The steps from one sample to its placement: its name, its unit, its state, and the labels of its series.
struct SamplePlacing {
    private let sample: Sample
    private let catalogue: NameCatalogue
    private let told: [DeviceID: DeviceNames]
    private(set) var placement: Placement
    /// The texts that neither the catalogue nor this node's announcements have.
    private(set) var entries: [NameEntry] = []

    init(_ sample: Sample, catalogue: NameCatalogue, told: [DeviceID: DeviceNames]) {
        self.sample = sample
        self.catalogue = catalogue
        self.told = told
        placement = Placement(series: sample.series, value: sample.value)
    }

    private var device: DeviceID { placement.series.device }
    private var metric: Metric { placement.series.metric }

    mutating func run(_ trials: inout ListTrials, exists: (Series) -> Bool, limits: () -> LimitIndex) {
        if let probe = sample.probe { seat(probe, &trials, exists) } else { keepFormer(exists) }
        if let rule = sample.droppedBy, !exists(placement.series),
            catalogue.roles.chosenRole(of: placement.series) ?? .dropped == .dropped
        {
            return note(.dropped, rule)
        }
        if let word = sample.word {
            take(word, exists, limits)
        } else {
            takeNumber(exists)
        }
        if device == sample.series.device {
            announce(.name, sample.labels.device)
            announce(.place, sample.labels.place)
        }
        announce(.metricName(metric), sample.labels.metric)
        announce(.presetRole(metric), sample.labels.role?.rawValue)
    }

    /// The first sensor that asks for an existing series of its former name keeps it. Others were merged with it by
    /// mistake, and get their own names.
    private mutating func keepFormer(_ exists: (Series) -> Bool) {
        guard let former = sample.former, former != sample.series else { return }
        let claim = String(FNV1a.hash(metric.text, seed: FNV1a.hash(device.text)), radix: 16)
        let holder = text(.source(former.metric), of: former.device)
        guard holder.map({ $0 == claim }) ?? (exists(former) && !exists(sample.series)) else { return }
        placement.series = former
        announce(.source(metric), claim)
    }

    private mutating func seat(_ probe: Sample.Probe, _ trials: inout ListTrials, _ exists: (Series) -> Bool) {
        var seating = ProbeSeating(sample, probe, told: told[device], stored: catalogue.devices[device])
        let known = seating.recognise(&trials, exists)
        if known == nil { keepFormer(exists) }
        let home = known ?? seating.settle(kept: placement.series == sample.series ? nil : metric, &trials, exists)
        if let warning = seating.warning {
            rename(warning.metric)
            note(.warning, warning.reason)
        }
        rename(home)
        for (field, text) in seating.texts { announce(field, text) }
    }

    private mutating func takeNumber(_ exists: (Series) -> Bool) {
        if let other = StateWord.sibling(of: metric), text(.source(other)) == metric.text {
            placement.words = Series(device: device, metric: other)
        }
        guard let unit = sample.labels.unit, !unit.isEmpty, NameField.unit(metric).fault(of: unit) == nil else {
            return
        }
        if metric.text == unit, !exists(placement.series), let first = metricNamedByAnotherUnit() { rename(first) }
        take(unit: unit)
    }

    /// Home Assistant names an entity's metric after its unit, so a changed unit would else start a series unseen.
    private func metricNamedByAnotherUnit() -> Metric? {
        UnitConversion.alternatives(to: metric.text).lazy.compactMap(Metric.init(_:)).first {
            text(.sentUnit($0)) == $0.text
        }
    }

    private mutating func take(unit: String) {
        let sent = text(.sentUnit(metric))
        guard !sample.labels.isUnitImplied else { return announce(.unit(metric), sent == nil ? unit : nil) }
        guard let sent, !UnitConversion.areSame(sent, unit) else {
            announce(.sentUnit(metric), sent ?? unit)
            return announce(.unit(metric), unit)
        }
        if let shown = catalogue[device].text(.unit(metric)), UnitConversion.areSame(shown, unit) { return }
        let remedy = "if only the sender's label was wrong, set the unit to \(unit)"
        if let conversion = UnitConversion(from: unit, to: sent), conversion(sample.value).isFinite {
            (placement.conversion, placement.value) = (conversion, conversion(sample.value))
            return note(.warning, "now arrives in \(unit) and is converted to \(sent): \(remedy)")
        }
        guard let other = metric.sibling(unit) else {
            return note(.unread, "now arrives in \(unit), not \(sent): \(remedy)")
        }
        note(.warning, "now arrives in \(unit), not \(sent), and goes on as \(other): \(remedy)")
        rename(other)
        announce(.unit(other), unit)
    }

    private mutating func take(_ word: String, _ exists: (Series) -> Bool, _ limits: () -> LimitIndex) {
        if isAmongNumbers(word, exists) {
            guard let other = StateWord.sibling(of: metric) else {
                return note(.unread, "is a word, but the series has numbers: send it under another name")
            }
            note(.warning, "has numbers, so its words are stored as \(other)")
            announce(.source(other), metric.text)
            rename(other)
        }
        let (known, key) = (states, StateWord.key(of: word))
        if let same = known.filter({ StateWord.key(of: $0.value) == key }).keys.min() { return placement.value = same }
        if let rival = known[sample.value].map(StateWord.key) {
            // `close` and `closed` are one state, but `off` and `normal` are two.
            if rival.hasPrefix(key) || key.hasPrefix(rival) { return }
            placement.value = StateWord.code(of: word)
        }
        guard
            known.count < StateWord.countMax || sample.isListedState || key == StateWord.measuring
                || limits().limits(of: placement.series).contains(where: { !$0.holds(placement.value) })
        else {
            return note(
                .unread, "has more than \(StateWord.countMax) states: send fewer words, or set its role to dropped")
        }
        announce(.state(metric, Int64(placement.value)), word)
    }

    private var states: [Double: String] {
        catalogue.states(of: placement.series).merging(told[device]?.metrics[metric]?.states ?? [:]) { $1 }
    }

    /// Whether the word's number would pass for a measurement, as `offline` would for 0 °C.
    ///
    /// Release 0.2 stored `on` and `off` as plain 1 and 0, so only a unit shows that such a series measures.
    private func isAmongNumbers(_ word: String, _ exists: (Series) -> Bool) -> Bool {
        guard !sample.isDeclaredState, states.isEmpty, exists(placement.series) else { return false }
        return !Self.switchWords.contains(StateWord.key(of: word)) || text(.unit(metric)) != nil
    }

    private static let switchWords: Set = ["on", "off", "true", "false"]

    private mutating func rename(_ metric: Metric) { placement.series = Series(device: device, metric: metric) }

    private mutating func note(_ outcome: Rejection.Outcome, _ reason: String) {
        placement.note = Rejection(
            outcome, of: device, field: metric.text, reason: reason,
            sample: sample.word ?? AlarmLimit.short(sample.value))
    }

    private func text(_ field: NameField, of other: DeviceID? = nil) -> String? {
        told[other ?? device]?.text(field) ?? catalogue.devices[other ?? device]?.text(field)
    }

    private mutating func announce(_ field: NameField, _ wanted: String?) {
        guard let wanted, !wanted.isEmpty, wanted != text(field), field.fault(of: wanted) == nil else { return }
        entries.append(NameEntry(device, field, wanted, isDiscovered: true))
    }
}
