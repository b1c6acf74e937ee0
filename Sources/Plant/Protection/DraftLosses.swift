package import Ports
package import Telemetry

/// Finds what a draft leaves unguarded. It looks only at the series that the edits can concern.
package struct DraftLosses: Sendable {
    /// What a draft does to a series. Those with the same passage lose the same.
    private struct Passage: Hashable, Sendable {
        let old: Likeness
        let new: Likeness
        let isMuted: Bool
    }

    private var before: Protection
    private var after: Protection
    /// Without the settings that only follow a new name, which nobody means to change.
    private let edited: Set<FactKey>
    /// The limits whose exceptions the author has set or removed.
    private let excepted: Set<String>
    /// The devices whose series `find` needs; nil for all.
    package private(set) var devices: Set<DeviceID>? = []
    private let isFromFile: Bool
    private let withdrawn: Fitting?
    /// The sensors that a replacement takes from other equipment.
    private let borrowed: [DeviceID]

    package init(_ draft: PlantDraft, hearing: (PlantState) -> any Hearing) {
        (isFromFile, withdrawn) = (draft.isFromFile, draft.withdrawnFitting)
        borrowed = draft.borrowedSensors
        before = Protection(draft.before, hearing: hearing(draft.before))
        after = Protection(draft.plant, hearing: hearing(draft.plant))
        edited = Set(draft.ownKeys)
        let ids = draft.isFromFile ? [] : edited.filter { $0.kind == AlarmLimit.kind }.map(\.subject)
        excepted = Set([draft.before, draft.plant].flatMap { ids.compactMap($0.limit).flatMap($0.originals) })
        guard !draft.before.limitIndex.isEmpty else { return }
        let endangered = draft.before.devices(heardUnder: before.hearing.selectors(endangeredBy: after.hearing))
        devices = endangered.map { Set($0.flatMap(relatives) + borrowed) }
        if devices != nil { add(devices(underEditedLimitsOf: draft)) }
        for (key, values) in draft.changed where devices != nil {
            add(devices(of: key, from: values.old?.value ?? .removed, to: values.new))
        }
    }

    private mutating func add(_ more: [DeviceID]?) {
        if let named = more?.flatMap(relatives) { devices?.formUnion(named) } else { devices = nil }
    }

    /// A bound that only gets another value can end a watch in one way: by leaving a series' valid range.
    private func devices(underEditedLimitsOf draft: PlantDraft) -> [DeviceID]? {
        var (moved, narrowed) = ([AlarmLimit](), [AlarmLimit]())
        for key in draft.keys where key.kind == AlarmLimit.kind {
            let new = draft.plant.limit(key.subject)
            if let new, new.clauses.insteadOf != nil { narrowed.append(new) }
            guard let old = draft.before.limit(key.subject) else { continue }
            if new?.hasReach(of: old) == true { moved.append(old) } else { narrowed.append(old) }
        }
        return draft.before.devices(under: narrowed).map { $0 + draft.before.devices(withValidRangesUnder: moved) }
    }

    private func devices(of key: FactKey, from old: FactValue, to new: FactValue) -> [DeviceID]? {
        switch key.kind {
        case NameEntry.kind:
            guard let field = NameField(metric: key.metric, field: key.field) else { return [] }
            if case .roleRule = field { return nil }
            guard field.canEndWatches(from: old, to: new) else { return [] }
            let device = DeviceID(unchecked: key.subject)
            let results = field.metric.map { before.plant.names.jointResults(of: Series(device: device, metric: $0)) }
            return [device] + (results ?? []).map(\.device)
        case Mute.kind:
            guard let mute = after.plant.mutes[key], mute.until == nil else { return [] }
            return mute.scope.device.map { [$0] }
        case FittingRecord.kind: return [DeviceID(unchecked: key.subject)]
        case AlarmLimit.kind, Work.kind, MovedPlace.kind, Fallback.kind, FactKey.sweep.kind: return []
        default: return SetupKind(rawValue: key.kind) == nil ? nil : []
        }
    }

    /// The device, and those that it replaces or is replaced by.
    private func relatives(of device: DeviceID) -> [DeviceID] {
        if before.fittings[device].isEmpty, after.fittings[device].isEmpty { return [device] }
        return [device] + before.fittings.relatives(of: device) + after.fittings.relatives(of: device)
    }

    package mutating func find(in inventory: Inventory) -> [Loss] {
        var (losses, meant, alike) = ([Loss](), Memo<Cover, Cover>(), Memo<Passage, Range<Int>>())
        let mutes =
            edited.contains { $0.kind == Mute.kind }
            ? (old: EndlessMutes(before.plant), new: EndlessMutes(after.plant)) : nil
        for device in devices?.sorted() ?? inventory.sortedDevices {
            for series in before.series(of: device, in: inventory) {
                let isMuted = mutes.map { $0.new.cover(series) && !$0.old.cover(series) } ?? false
                let passage = passage(of: series, isMuted: isMuted)
                if let passage, let known = alike[passage] {
                    for index in known { losses.append(losses[index].repeated(for: series)) }
                    continue
                }
                let first = losses.count
                losses += find(of: series, isMuted: isMuted, in: inventory, &meant)
                if let passage { _ = alike.keep(first..<losses.count, for: passage) }
            }
        }
        return losses
    }

    /// - Returns: nil if the series can lose something that its like do not.
    private func passage(of series: Series, isMuted: Bool) -> Passage? {
        guard withdrawn == nil, borrowed.isEmpty, before.formula(of: series) == nil, !endsWait(for: series),
            let old = before.likeness(of: series), let new = after.likeness(of: series)
        else { return nil }
        return Passage(old: old, new: new, isMuted: isMuted)
    }

    private func endsWait(for series: Series) -> Bool {
        guard let holding = after.plant.names.roles.holding(of: series), holding.hidesSilence else { return false }
        return edited.contains(NameEntry(series.device, .holdsFor(series.metric), "").key)
            && holding.length > before.plant.names.roles.holding(of: series)?.length ?? 0
    }

    /// - Parameter isMuted: Whether the draft mutes the series without an end.
    private mutating func find(
        of series: Series, isMuted: Bool, in inventory: Inventory, _ meant: inout Memo<Cover, Cover>
    ) -> [Loss] {
        let former = before.cover(of: series)
        guard !former.isEmpty else { return [] }
        var loss = after.loss(of: former, by: series, in: inventory)
        if let back = handBack(loss) {
            (loss.intended, loss.cover) = (loss.cover, Cover())
            return back.cover.isEmpty ? [loss] : [loss, back]
        }
        if before.isDerived(series), !after.isDerived(series) {
            loss = Loss(series, former, isUnfed: true)
        }
        if borrowed.contains(series.device) { loss.cover = former }
        if before.heir(of: series) != after.heir(of: series) { loss.handedOver = former }
        // The old sensor may still guard, but it is known already that the new one will not.
        if loss.isUnfed, !loss.handedOver.isEmpty { loss.cover = former }
        loss.intended = intended(of: loss, &meant)
        if isMuted {
            let muted = former.filter { $0.hearer != .page }.subtracting(loss.cover)
            (loss.cover, loss.intended) = (loss.cover.union(muted), loss.intended.union(muted))
        }
        if endsWait(for: series), loss.cover.isEmpty, loss.handedOver.isEmpty {
            loss.unawaited = former.parts.first?.watch.limit
        }
        return loss.cover.isEmpty && loss.handedOver.isEmpty && loss.unawaited == nil ? [] : [loss]
    }

    /// What the old sensor lacks of the watches that an undo takes from the new one; nil if no sensor gets them back.
    private mutating func handBack(_ loss: Loss) -> Loss? {
        guard let withdrawn, withdrawn.new == loss.origin.device, !before.plant.names[withdrawn.old].isEmpty,
            let match = withdrawn.matches[new: loss.origin.metric]
        else { return nil }
        let old = Series(device: withdrawn.old, metric: match.old)
        return Loss(old, loss.cover.subtracting(after.cover(of: old)), isUnfed: false)
    }

    private func intended(of loss: Loss, _ meant: inout Memo<Cover, Cover>) -> Cover {
        guard !loss.cover.isEmpty else { return loss.cover }
        let series = loss.origin
        // A replacement may edit limits, but its purpose is to keep them.
        guard loss.handedOver.isEmpty else { return Cover() }
        if after.plant.names.roles.chosenRole(of: series) == .dropped { return loss.cover }
        // Whoever shortens the opening hours means their limits to follow.
        if !edited.isEmpty, edited.allSatisfy({ $0.kind == PlaceCalendar.kind }) { return loss.cover }
        func isEdited(_ hearer: Hearer) -> Bool {
            switch hearer {
            case .page: false
            case .receiver(let name): edited.contains(FactKey(SetupKind.receiver.rawValue, name))
            case .anybody:
                edited.contains(Fallback.key) || before.plant.fallback.map { isEdited(.receiver($0)) } == true
                    || loss.cover.parts.contains { $0.watch.hearer != .anybody && isEdited($0.watch.hearer) }
            }
        }
        func isMeant(_ limit: String) -> Bool {
            edited.contains(FactKey(AlarmLimit.kind, limit)) && (!isFromFile || after.plant.limit(limit) == nil)
                || excepted.contains(limit)
        }
        return meant(loss.cover) { loss.cover.filter { isMeant($0.limit) || isEdited($0.hearer) } }
    }
}

extension AlarmLimit {
    fileprivate func hasReach(of old: AlarmLimit) -> Bool {
        selector == old.selector && priority == old.priority && (low != nil || old.low == nil)
            && (high != nil || old.high == nil) && clauses.hours == old.clauses.hours
            && clauses.insteadOf == old.clauses.insteadOf
    }
}

extension NameField {
    /// What new senders announce can mostly only add watches, and then costs no list of their series.
    func canEndWatches(from old: FactValue, to new: FactValue) -> Bool {
        guard old.isRemoved else { return true }
        return switch self {
        case .name, .place, .label, .metricName, .unit, .sentUnit, .state, .source, .alias, .fixedTime, .measures,
            .service, .serviced, .calibrated, .calibrationDue:
            false
        case .holdsFor: new["text"].flatMap { Holding($0) }?.hidesSilence == true
        case .role, .presetRole: new["text"] == SeriesRole.dropped.rawValue
        case .kind, .valid, .roleRule, .formula, .predecessor, .successor: true
        }
    }
}
