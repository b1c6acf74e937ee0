import Plant
package import Ports
import Telemetry

/// Says what belongs in a log: all that concerns a device while that was in the log's places.
struct LogScope {
    private let areas: [Place]
    private let span: Range<Instant>
    private let past: PastNames
    private let names: NameCatalogue
    /// The stored devices that may have been in those places.
    private(set) var devices: Set<DeviceID> = []
    private var postings: [DeviceID: Set<Range<Instant>>] = [:]
    /// A chart shows a replaced sensor's readings under its heir, so people correct and note them there.
    private var inherited: [DeviceID: Set<Range<Instant>>] = [:]

    init(_ areas: [Place], in span: Range<Instant>, _ past: PastNames, _ names: NameCatalogue) {
        (self.areas, self.span, self.past, self.names) = (areas, span, past, names)
    }

    var isWhole: Bool { areas.contains(.whole) }

    mutating func admit(_ device: DeviceID) -> Bool {
        guard past.stays(of: device).contains(where: { has($0.value) }) else { return false }
        devices.insert(device)
        return true
    }

    mutating func admit(_ posting: Posting) -> Bool {
        guard posting.span.overlaps(span), has(posting.home) else { return false }
        postings[posting.series.device, default: []].insert(posting.span)
        for heir in SeriesCourse.heirs(of: posting.series, at: posting.span.lowerBound, names.fittings) {
            inherited[heir.device, default: []].insert(posting.span)
        }
        return true
    }

    func has(_ borrowing: Borrowing) -> Bool {
        has(borrowing.place, at: borrowing.fittedAt) && borrowing.fittedAt < span.upperBound
            && borrowing.span.upperBound >= span.lowerBound
    }

    /// Of an import, the log has the times of its own devices.
    func shown(_ entry: JournalEntry) -> JournalEntry? {
        guard entry.kind == .import else { return has(entry) ? entry : nil }
        var part = entry
        part.importedSpans = entry.importedSpans.cut { device, own in
            times(of: device).filter { own.span.clamped(to: $0).overlaps(span) }
        }
        guard let at = part.importedSpans.whole?.at else { return nil }
        part.remark = Alarm.Remark(by: entry.remark.by, at: at, note: "")
        return part
    }

    /// A note on a wider place may name any device, so only work there belongs in the log.
    private func has(_ entry: JournalEntry) -> Bool {
        let (from, to) = (entry.span.lowerBound, entry.span.upperBound)
        guard to >= span.lowerBound else { return false }
        guard let device = entry.device else {
            return has(entry.place, at: from) || (entry.kind == .work && areas.contains { entry.concerns($0, names) })
        }
        return has(device, from: from, through: to)
            || inherited[device]?.contains {
                from < $0.upperBound && $0.lowerBound <= to && $0.upperBound <= entry.remark.at
            } == true
    }

    /// Of an incident that reaches into other places, the log has its own part.
    func shown(_ alarm: Alarm) -> Alarm? {
        guard !isWhole else { return alarm }
        let (alert, episode) = (alarm.alert, alarm.alert.episode)
        func wasHere(_ device: DeviceID) -> Bool {
            has(device, from: max(episode.start, span.lowerBound), through: episode.end ?? .distantFuture)
        }
        guard episode.kind == .fleet else {
            return episode.kind.isOfDevice && wasHere(episode.series.device) ? alarm : nil
        }
        let own = alert.members.keys.filter(wasHere)
        guard own.count < max(alert.devices, alert.members.count) else { return alarm }
        var part = alarm
        part.alert = alert.part(naming: own.sorted())
        return own.isEmpty && alert.listsAllMembers ? nil : part
    }

    /// A move shows only the end that is in the log's places.
    func shown(_ edit: PastNames.Edit) -> PastNames.Edit? {
        guard edit.since < span.upperBound, edit.remark.at >= span.lowerBound else { return nil }
        let (entry, from) = (edit.entry, max(edit.since, span.lowerBound))
        guard entry.field == .place else { return has(entry.device, from: from, through: edit.remark.at) ? edit : nil }
        let (leaves, enters) = (has(edit.old, at: from), has(entry.value, at: from))
        return leaves || enters ? edit.with(old: leaves ? edit.old : "", new: enters ? entry.value : "") : nil
    }

    private func has(_ home: Home) -> Bool { isWhole || home.areas.contains(where: areas.contains) }

    private func has(_ path: String?, at time: Instant) -> Bool { has(past.places.home(path ?? "", at: time)) }

    private func has(_ device: DeviceID, from: Instant, through: Instant) -> Bool {
        times(of: device).contains { from < $0.upperBound && $0.lowerBound <= through && $0.overlaps(span) }
    }

    /// When a device was in the log's places. The times may overlap.
    private func times(of device: DeviceID) -> [Range<Instant>] {
        past.stays(of: device).filter { has($0.value) }.map(\.span) + (postings[device] ?? [])
    }
}

extension [JournalEntry] {
    /// A list shows the copy of a strike only where the person's own entry does not tell the same.
    package var withoutCopies: [JournalEntry] {
        let isInForce = Dictionary(map { ($0.id, $0.withdrawal == nil) }) { first, _ in first }
        return filter { $0.kind != .strike || $0.link.flatMap { isInForce[$0] } != ($0.withdrawal == nil) }
    }
}
