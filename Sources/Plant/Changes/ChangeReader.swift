package import Ports
package import Telemetry

extension FactKey {
    /// What the routes of this setting ask for. A kind that is not named here is for administrators.
    package var scopes: (read: Scope, edit: Scope) {
        switch kind {
        case NameEntry.kind, AlarmLimit.kind, Work.kind, MovedPlace.kind, FittingRecord.kind, PlaceCalendar.kind,
            Rota.kind:
            (.read, .operate)
        case Mute.kind, SetupKind.receiver.rawValue: (.read, .admin)
        default: (.admin, .admin)
        }
    }
}

/// Shows the list of changes to one reader, without what that reader could not see directly.
package struct ChangeReader: Sendable {
    /// How many edits of a change are listed.
    package static let listedMax = 50
    /// How many changes one page looks at, and how many of them are read at once.
    private static let searchedMax = 20_000
    private static let batchMax = 4_000

    private let plant: PlantState
    private let history: PlaceHistory
    private let isAdministrator: Bool
    private let own: PlantArea?

    /// - Parameter places: Those of the reader. Empty means all.
    package init(of plant: PlantState, isAdministrator: Bool, places: [Place] = []) {
        (self.plant, history, self.isAdministrator) = (plant, PlaceHistory(plant), isAdministrator)
        own = places.isEmpty ? nil : PlantArea(places, in: plant)
    }

    /// - Parameter areas: Keeps only the edits that concern all of these.
    /// - Returns: nil if no edit is left.
    package func shown(_ change: PlantChange, in areas: [PlantArea] = []) -> PlantChange? {
        var shown = change
        shown.edits = change.edits.filter { edit in
            let key = edit.key
            guard isAdministrator || key.scopes.read == .read else { return false }
            guard own != nil || !areas.isEmpty else { return true }
            let today = history.today(edit, of: change)
            let values = (key.kind == MovedPlace.kind ? [plant[key]] : [today.old, today.new]).filter { !$0.isRemoved }
            return values.allSatisfy { maySee(key, $0) }
                && areas.allSatisfy { area in values.contains { area.isConcerned(by: key, $0) } }
        }
        if let own { shown.edits = shown.edits.compactMap { withoutShelf($0, at: change.at, own) } }
        // The words may name anything that the change has edited.
        if own != nil || (!isAdministrator && shown.edits.count < change.edits.count) { shown.reason = "" }
        return shown.edits.isEmpty ? nil : shown
    }

    /// Leaves out what a spare was before it came to the reader's places.
    private func withoutShelf(_ edit: PlantChange.Edit, at time: Instant, _ own: PlantArea) -> PlantChange.Edit? {
        let key = edit.key
        if key.kind == FittingRecord.kind {
            let past: Set = [
                "place", "gift", "own_limit", "left_limit", "converted_limit", "unconverted_limit", "new_first_heard",
            ]
            return PlantChange.Edit(key, from: edit.old.without(past), to: edit.new.without(past))
        }
        let device =
            key.kind == AlarmLimit.kind
            ? (AlarmLimit(key, edit.new) ?? AlarmLimit(key, edit.old))?.device
            : DeviceID(edit.new["device_id"] ?? key.subject)
        guard let move = device.flatMap(plant.names.fittings.move), time <= max(move.at, move.entered) else {
            return edit
        }
        return plant.record(of: move.key)?.place.map(own.has) == true ? edit : nil
    }

    private func maySee(_ key: FactKey, _ value: FactValue) -> Bool {
        guard let own else { return true }
        guard SetupKind(rawValue: key.kind) == nil, own.isConcerned(by: key, value) else { return false }
        guard key.kind == NameEntry.kind, let entry = NameEntry(key, value), entry.field == .place else { return true }
        return entry.value.isEmpty || own.has(entry.value)
    }

    /// - Returns: Newest first, and the `before` of the next page unless the list is known to end.
    package func page(
        in areas: [PlantArea] = [], before: PlantChange.ID = .max, limit: Int, from service: any PlantService
    )
        async throws(StoreError) -> (changes: [PlantChange], next: PlantChange.ID?)
    {
        // A reader of some places must not learn where another device is from the limits that cover it.
        guard areas.allSatisfy({ own?.devices.isDisjoint(with: $0.devices) != true }) else { return ([], nil) }
        var query = ChangeQuery(limit: Self.batchMax)
        // A reader of all places sees all names, so those that are not listed need only be counted.
        query.namesMax = Self.listedMax
        query.subjects = (areas.first ?? own).map { area in
            // Work never changes its subject, so its present value says whom it concerns.
            let others = plant.factsBesideNames.filter {
                $0.key.kind != Work.kind || area.isConcerned(by: $0.key, $0.value)
            }
            return area.devices.map(\.text) + others.map(\.key.subject)
        }
        var (found, next, searched) = ([PlantChange](), before, 0)
        while searched < Self.searchedMax {
            guard next > 0 else { return (found, nil) }
            // A query costs as much as it has subjects, so many small batches would repeat that cost.
            let more = searched == 0 ? 0 : max(searched, query.subjects?.count ?? 0)
            (query.ids, query.limit) = (
                0...next - 1, min(Self.batchMax, limit + more + 1, Self.searchedMax - searched)
            )
            let batch = try await service.changes(query)
            for change in batch {
                if let one = shown(change, in: areas) {
                    guard found.count < limit else { return (found, next) }
                    found.append(one)
                }
                next = change.id
            }
            guard batch.count == query.limit else { return (found, nil) }
            searched += batch.count
        }
        return (found, next)
    }
}
