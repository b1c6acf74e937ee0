import Core
import Ports
import Telemetry

/// The entries of the book, with their indexes and the queue of those that are held back.
struct AlarmLines: Hashable, Sendable {
    /// The lines of one device that may lead an incident or be part of one.
    struct OfDevice: Hashable, Sendable {
        var all: Set<AlertLine> = []
        /// Those of them with an alarm that was sent.
        var told: Set<AlertLine> = []
    }

    private var lines: [AlertLine: [AlertEntry]] = [:]
    private var reported: [AnomalyEpisode.Strand: Set<AlertLine>] = [:]
    /// Each line's latest records of ends without a recovery. They may come before those ends.
    private(set) var endings: [AlertLine: [AnomalyEpisode]] = [:]
    /// Each line's breaches, by whether they are below a limit.
    private var proven: [AlertLine: [Bool: ProvenBreaches]] = [:]
    private(set) var devices: [DeviceID: OfDevice] = [:]
    /// In the order in which they are due.
    private(set) var held: [HeldEpisode] = []
    private(set) var count = 0

    var keys: some Collection<AlertLine> { lines.keys }
    var all: some Sequence<AlertEntry> { lines.values.joined() }
    /// The lines with an active alarm, in their order.
    var active: [AlertLine] { lines.compactMap { $1.contains { !$0.isOver } ? $0 : nil }.sorted() }

    subscript(line: AlertLine) -> [AlertEntry] { lines[line] ?? [] }

    subscript(line: AlertLine, position: Int) -> AlertEntry {
        get { self[line][position] }
        set {
            if newValue.fate == .told { index(newValue, in: line) }
            lines[line]?[position] = newValue
        }
    }

    /// For a strand that no reading shows.
    func entries(of strand: AnomalyEpisode.Strand) -> [AlertEntry] {
        reported[strand, default: []].flatMap { lines[$0] ?? [] }.sorted { $0.episode.id < $1.episode.id }
    }

    mutating func add(_ entry: AlertEntry, _ limits: AlertLimits, _ step: inout Step) {
        let line = AlertLine(entry.episode)
        for position in self[line].indices where !entry.isRestored {
            if lines[line]?[position].swing(to: entry.alert) == true { step.store(self[line, position]) }
        }
        insert(entry, at: self[line].count)
        if count > limits.entriesMax { evict(limits, &step) }
    }

    /// Adds an entry that is older than the others of its line.
    mutating func putBack(_ entry: AlertEntry) { insert(entry, at: 0) }

    private mutating func insert(_ entry: AlertEntry, at position: Int) {
        let line = AlertLine(entry.episode)
        lines[line, default: []].insert(entry, at: position)
        count += 1
        if !line.strand.isInReadings { reported[line.strand, default: []].insert(line) }
        index(entry, in: line)
    }

    private mutating func index(_ entry: AlertEntry, in line: AlertLine) {
        guard entry.alert.mayLead else { return }
        devices[line.series.device, default: OfDevice()].all.insert(line)
        if entry.fate == .told { devices[line.series.device]?.told.insert(line) }
    }

    /// Removes an entry that has become part of another in its line.
    mutating func remove(at position: Int, in line: AlertLine) {
        lines[line]?.remove(at: position)
        count -= 1
    }

    /// Evicts a tenth of the entries at once to amortise the cost, ended ones first.
    private mutating func evict(_ limits: AlertLimits, _ step: inout Step) {
        let order = all.filter { $0.fate != .held }.sorted {
            ($0.isOver ? 0 : 1, $0.touched, $0.episode.id) < ($1.isOver ? 0 : 1, $1.touched, $1.episode.id)
        }
        let gone = Set(order.prefix(max(1, limits.entriesMax / 10)).map(\.episode.id))
        keep { !gone.contains($0.episode.id) }
        step.changes.append(.evicted(gone))
    }

    /// - Returns: The other entries.
    @discardableResult mutating func keep(_ isKept: (AlertEntry) -> Bool) -> [AlertEntry] {
        var dropped: [AlertEntry] = []
        for (line, entries) in lines {
            var kept: [AlertEntry] = []
            for entry in entries { if isKept(entry) { kept.append(entry) } else { dropped.append(entry) } }
            guard kept.count < entries.count else { continue }
            lines[line] = kept.isEmpty ? nil : kept
            count -= entries.count - kept.count
            guard kept.isEmpty else { continue }
            reported[line.strand]?.remove(line)
            let device = line.series.device
            devices[device]?.all.remove(line)
            devices[device]?.told.remove(line)
            if devices[device]?.all.isEmpty == true { devices[device] = nil }
        }
        endings = endings.filter { lines[$0.key] != nil }
        proven = proven.filter { lines[$0.key] != nil }
        return dropped
    }

    mutating func note(ending turn: AnomalyEpisode, _ limits: AlertLimits) {
        let line = AlertLine(turn)
        guard endings[line] != nil || endings.count < limits.entriesMax else { return }
        endings[line] = (endings[line, default: []].filter { $0.id != turn.id } + [turn]).suffix(limits.endingsMax)
    }

    mutating func note(proven fault: AnomalyEpisode) {
        proven[AlertLine(fault), default: [:]][fault.limitSide == .below, default: ProvenBreaches()].note(fault)
    }

    func times(of entry: AlertEntry) -> Int {
        let line = AlertLine(entry.episode)
        let alerts = self[line].map(\.alert).filter { $0.episode.limitSide == entry.episode.limitSide }
        let rows = alerts.map(\.episode)
        // Of rows that overlap, the list shows the greater count.
        let start = rows.sorted { $1.isBefore($0) }.reduce(entry.episode.start) {
            $0 < $1.end ?? .distantFuture ? min($0, $1.start) : $0
        }
        let breaches = proven[line]?[entry.episode.limitSide == .below] ?? ProvenBreaches()
        let own = entry.episode.start
        return breaches.times(
            of: entry, from: start, after: rows.compactMap(\.end).filter { $0 <= start }.max(),
            overlapping: alerts.filter { $0.episode.start < own && own < $0.episode.end ?? own })
    }

    /// The learned faults that this sender has seen end, and that another's rows still show as active. Such a row would take up
    /// the next fault without a message.
    func endedTwins(of rows: [Alert], at now: Instant) -> [AnomalyEpisode] {
        let active = rows.filter { $0.episode.end == nil && $0.episode.kind == .anomaly && !$0.episode.isWatchedFault }
        return active.flatMap { row in
            self[AlertLine(row.episode)].filter {
                $0.episode.id != row.id && !$0.isRestored && !$0.episode.isWatchedFault
                    && $0.alert.through <= row.through
                    && $0.episode.end.map { row.through < $0 && $0 <= now } == true
            }.map { $0.episode.with(start: $0.alert.through, end: $0.episode.end) }
        }
    }

    /// See `ProvenBreaches.start`.
    func provenStart(of fault: AnomalyEpisode) -> Instant? {
        proven[AlertLine(fault)]?[fault.limitSide == .below]?.start(of: fault)
    }

    func explain(_ entry: inout AlertEntry) {
        for turn in endings[AlertLine(entry.episode)] ?? [] { entry.explain(by: turn) }
    }

    // MARK: Held episodes

    mutating func gather(_ line: AlertLine, from start: Instant, until: Moment) {
        let place = held.lastIndex { $0.until <= until }.map { $0 + 1 } ?? 0
        held.insert(HeldEpisode(line: line, start: start, until: until), at: place)
    }

    /// Forgets the unsent entry of a past fault, whose record comes again with each poll.
    mutating func withdraw(heldFor fault: AnomalyEpisode) {
        let line = AlertLine(fault)
        guard let position = self[line].firstIndex(where: { $0.fate == .held && $0.isOver && $0.isSame(fault) }) else {
            return
        }
        remove(at: position, in: line)
    }

    /// The starts of the proven faults that are held between this one and the line's next alarm, the latest first.
    func links(after one: HeldEpisode) -> [Instant] {
        let later = self[one.line].filter { one.start < $0.episode.start }
        guard let next = later.filter({ $0.fate.written != nil }).map(\.episode.start).min() else { return [] }
        return later.filter { $0.fate == .held && $0.isProven }.map(\.episode.start).filter { $0 < next }.sorted(by: >)
    }

    mutating func moveHeld(in line: AlertLine, from old: Instant, to new: Instant) {
        for index in held.indices where held[index].line == line && held[index].start == old {
            held[index] = HeldEpisode(line: line, start: new, until: held[index].until)
        }
    }

    mutating func takeHeld(dueAt now: Moment) -> [HeldEpisode] {
        let due = Array(held.prefix { $0.until <= now })
        held.removeFirst(due.count)
        return due
    }
}
