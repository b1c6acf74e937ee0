package import Ports
package import Telemetry

/// The names, places and other settings that devices have had since some time (docs/develop/decisions/0075). Places have
/// today's paths.
package struct PastNames: Sendable {
    /// An edit of one setting.
    package struct Edit: Sendable {
        package let entry: NameEntry
        package let old: String
        /// From when it holds. A first value also covers all earlier readings.
        package fileprivate(set) var since: Instant
        package let remark: Alarm.Remark
        /// Whether a fitting has made it.
        fileprivate let isGift: Bool

        package var isBackdated: Bool { since < remark.at && since > .distantPast }

        package func with(old: String, new: String) -> Edit {
            Edit(
                entry: NameEntry(entry.device, entry.field, new), old: old, since: since, remark: remark, isGift: isGift
            )
        }
    }

    package let places: PastPlaces
    private let names: NameCatalogue
    private var timelines: [FactKey: Timeline<String>] = [:]
    /// Those that decide what a log says, oldest first.
    package private(set) var edits: [Edit] = []

    /// - Parameter changes: All since `start`, oldest first.
    package init(_ plant: PlantState, changes: [PlantChange], since start: Instant) {
        names = plant.names
        let history = PlaceHistory(plant)
        places = PastPlaces(plant, history)
        var all = Dictionary(grouping: changes.flatMap { Self.edits(of: $0, history) }, by: \.entry.key)
        for gift in Self.gifts(in: plant, since: start, history) {
            let later = all[gift.entry.key]?.firstIndex { $0.remark.at > gift.remark.at } ?? all[gift.entry.key]?.count
            all[gift.entry.key, default: []].insert(gift, at: later ?? 0)
        }
        for (key, var own) in all {
            for index in own.indices.dropFirst() where own[index].since == .distantPast {
                own[index].since = own[index].remark.at
            }
            // Not all that senders announce has a history, so what the next edit found is surer than what this one set.
            let today = names[own[0].entry.device].text(own[0].entry.field) ?? ""
            timelines[key] = zip(own, own.dropFirst().map(\.old) + [today]).reduce(into: Timeline(own[0].old)) {
                $0.set($1.1, from: $1.0.since)
            }
            edits += own.filter {
                !$0.isGift && ($0.entry.field.decidesLog || $0.isBackdated && $0.entry.field.isOfCalibration)
            }
        }
        edits.sort { ($0.remark.at, $0.entry.key) < ($1.remark.at, $1.entry.key) }
    }

    func timeline(_ field: NameField, of device: DeviceID) -> Timeline<String> {
        let own = timelines[NameEntry(device, field, "").key] ?? Timeline(names[device].text(field) ?? "")
        // A sensor may have been replaced before anybody gave its equipment a place.
        guard field == .place, own.steps.allSatisfy(\.value.isEmpty),
            let exit = names.fittings.onward(from: names.fittings.exit(of: device)).last
        else { return own }
        return Timeline(timelines[NameEntry(exit.new, field, "").key]?[exit.namedAt] ?? names[exit.new].place ?? "")
    }

    /// Where the device was, and when.
    package func stays(of device: DeviceID) -> [(span: Range<Instant>, value: Home)] { homes(of: device).spans }

    func homes(of device: DeviceID) -> Timeline<Home> { places.homes(along: timeline(.place, of: device)) }

    private static func edits(of change: PlantChange, _ history: PlaceHistory) -> [Edit] {
        let given = Set(
            change.edits.filter { $0.key.kind == FittingRecord.kind }.flatMap { edit in
                let gifts = [edit.old, edit.new].map { FittingRecord(edit.key, $0)?.gifts ?? [:] }
                return Set(gifts[0].keys).union(gifts[1].keys).filter { gifts[0][$0]?.given != gifts[1][$0]?.given }
            })
        return change.edits.filter { $0.key.kind == NameEntry.kind && !given.contains($0.key) }.compactMap { edit in
            let today = history.today(edit, of: change)
            guard let new = NameEntry(edit.key, today.new), let old = NameEntry(edit.key, today.old),
                old.value != new.value
            else { return nil }
            let isFirst = old.value.isEmpty && old.isDiscovered && new.field.reachesBack && change.since == change.at
            return Edit(
                entry: new, old: old.value, since: isFirst ? .distantPast : change.since,
                remark: Alarm.Remark(by: change.by, at: change.at, note: change.since < change.at ? change.reason : ""),
                isGift: false)
        }
    }

    /// The steps of a fitting have no history, but its record has what they replaced.
    private static func gifts(in plant: PlantState, since start: Instant, _ history: PlaceHistory) -> [Edit] {
        plant.fittingRecords.values.joined().filter { $0.fitting.namedAt >= start }.flatMap { record in
            let time = record.fitting.namedAt
            return record.gifts.compactMap { key, gift -> Edit? in
                let former = gift.former.withPaths(of: key) { history.today($0, of: time) }
                guard let new = NameEntry(key, gift.given), let old = NameEntry(key, former) else { return nil }
                return Edit(
                    entry: new, old: old.value, since: time, remark: Alarm.Remark(by: "", at: time, note: ""),
                    isGift: true)
            }
        }
    }
}

extension Fitting {
    /// When the new sensor got the names of the old one.
    var namedAt: Instant { max(at, entered) }
}

extension NameField {
    /// People import first and name afterwards. But a valid range or a holding could take warm hours out of a log,
    /// and a calibration is none of the months before it.
    fileprivate var reachesBack: Bool {
        switch self {
        case .valid, .holdsFor, .calibrated, .calibrationDue: false
        default: true
        }
    }

    fileprivate var isOfCalibration: Bool { self == .calibrated || self == .calibrationDue }

    var decidesLog: Bool {
        switch self {
        case .place, .kind, .unit, .valid, .holdsFor, .measures: true
        default: false
        }
    }
}

extension PlantService {
    /// Oldest first.
    package func allChanges(since start: Instant, of subjects: [String]? = nil) async throws(StoreError)
        -> [PlantChange]
    {
        let pageMax = 4_000
        var (query, all) = (ChangeQuery(limit: pageMax), [PlantChange]())
        (query.ids, query.subjects) = (PlantChange.id(at: start.microseconds) ... .max, subjects)
        while true {
            let page = try await changes(query)
            all += page
            guard page.count == pageMax, let last = page.last?.id, last > query.ids.lowerBound else {
                return all.reversed()
            }
            query.ids = query.ids.lowerBound...last - 1
        }
    }
}
