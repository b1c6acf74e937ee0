package import Plant
package import Ports
package import Telemetry

/// Gathers a log from what held at its time (docs/develop/decisions/0075). Give it the whole node, so that all readers of a
/// place get the same.
package struct ReportWriter: Sendable {
    private let source: any LogSource
    private let plant: any PlantService

    private static let seriesMax = 2_000

    package init(from source: any LogSource, plant: any PlantService) { (self.source, self.plant) = (source, plant) }

    package init(_ node: any NodeService, plant: any PlantService) {
        self.init(from: NodeRecords(node: node), plant: plant)
    }

    /// - Parameters:
    ///   - areas: The parts of the place that the reader has, if that is not all.
    ///   - keptFrom: The time before which `--retention` drops readings, also if the pruner has yet to do it.
    package func report(
        of place: String?, within areas: [Place]? = nil, in span: Range<Instant>, on clock: LocalClock,
        keptFrom: Instant? = nil
    ) async throws(StoreError) -> Report {
        let state = try await plant.freshPlant()
        let start = span.lowerBound.advanced(byMicroseconds: -SilenceTimeout.longest)
        let past = PastNames(state, changes: try await plant.allChanges(since: start), since: start)
        var scope = LogScope(areas ?? [Place(place ?? "")], in: span, past, state.names)
        var report = Report(place: place, span: span, clock: clock, made: source.time, names: state.names)
        let limits = try await PastLimits(state, from: plant)
        var changes = LimitChanges(limits, in: span)
        let postings = try await postings(in: &scope, past, state.names.fittings)
        let orders = try await orders(
            for: postings.prefix(Self.seriesMax), in: report, past, cues: limits.cueDevices,
            try await PastCalendars(state, from: plant)
        ) {
            changes.add($0)
        }
        report.names = state.names.applying(orders.flatMap(\.entries))
        let reader = LineReader(source: source, report: report)
        report.series = try await reader.lines(orders)
        report.highlights = try await reader.highlights(of: report.series)
        report.isCut = postings.count > Self.seriesMax || report.series.contains(where: \.log.isCut)
        try await addAlarms(to: &report, scope)
        try await addEntries(to: &report, scope)
        report.dropped = try await dropped(in: report, keptFrom: keptFrom)
        report.borrowings = state.borrowings(from: .whole).filter(scope.has)
        report.settingChanges = past.edits.compactMap(scope.shown)
        report.limitChanges = changes.rows(audit: try await source.audit(limit: Report.rowsMax), isWhole: scope.isWhole)
        return report
    }

    /// How often a limit would have rung on these series, with the readings of their present sensors and units.
    /// - Parameter limits: The limit in the unit of each series.
    package func trial(of limits: [Series: AlarmLimit], in span: Range<Instant>) async throws(StoreError)
        -> [LimitTrial]
    {
        let state = try await plant.freshPlant()
        let start = span.lowerBound.advanced(byMicroseconds: -SilenceTimeout.longest)
        let past = PastNames(state, changes: try await plant.allChanges(since: start), since: start)
        let report = Report(place: nil, span: span, clock: source.localClock, made: source.time, names: state.names)
        let (rows, fittings) = (try await rows(of: Set(limits.keys.map(\.device))), state.names.fittings)
        var postings: [(Posting, DeviceRow)] = []
        for series in limits.keys.sorted() {
            guard let row = rows[series.device] else { continue }
            postings += try await Posting.all(of: series, past, fittings, first: source.firstReading)
                .filter { $0.span.overlaps(span) && $0.isCurrent(fittings) }.map { ($0, row) }
        }
        let cues = Set(limits.values.compactMap(\.clauses.circumstance?.device).flatMap(fittings.relatives))
        let orders = try await orders(for: postings[...], in: report, past, cues: cues, PastCalendars(presentOf: state))
        { posting in
            limits[posting.series].map { [DatedLimit($0)] } ?? []
        }
        let lines = Dictionary(
            grouping: try await LineReader(source: source, report: report).lines(orders), by: \.series)
        return lines.map { LimitTrial(of: $0, by: $1.map(\.log)) }.sorted {
            ($1.alarmsCount, $0.series) < ($0.alarmsCount, $1.series)
        }
    }

    /// - Parameter cues: The devices that the limits' circumstances may name.
    private func orders(
        for postings: ArraySlice<(Posting, DeviceRow)>, in report: Report, _ past: PastNames, cues: Set<DeviceID>,
        _ calendars: PastCalendars, limits: (Posting) -> [DatedLimit]
    ) async throws(StoreError) -> [LineReader.Order] {
        let rows = try await rows(of: cues).merging(postings.map { ($1.device, $1) }) { $1 }
        var orders: [LineReader.Order] = []
        for (posting, row) in postings {
            var order = LineReader.Order(posting, of: row, limits(posting), for: report)
            try await order.findCues(of: posting, in: past, rows, source, for: report)
            order.calendars = calendars.of(posting)
            orders.append(order)
        }
        return orders
    }

    private func rows(of devices: Set<DeviceID>) async throws(StoreError) -> [DeviceID: DeviceRow] {
        var (found, page) = ([DeviceID: DeviceRow](), [DeviceRow]())
        while found.count < devices.count {
            page = try await source.devices(after: page.last?.device, limit: Report.rowsMax)
            for row in page where devices.contains(row.device) { found[row.device] = row }
            if page.count < Report.rowsMax { break }
        }
        return found
    }

    /// The days that retention has taken, up to the first that a later import has brought back.
    private func dropped(in report: Report, keptFrom: Instant?) async throws(StoreError) -> Range<Instant>? {
        let imports = report.entries.filter { $0.kind == .import }.flatMap { $0.importedSpans.parts.values.joined() }
        let ends = try await source.journal(JournalQuery(.retention, in: report.span)).map { drop in
            imports.filter { $0.at > drop.remark.at }.map(\.span.lowerBound).reduce(drop.span.upperBound, min)
        }
        let (kept, span) = (ends.reduce(keptFrom ?? .distantPast, max), report.span)
        return kept > span.lowerBound ? span.lowerBound..<min(kept, span.upperBound) : nil
    }

    private func postings(in scope: inout LogScope, _ past: PastNames, _ fittings: Fittings) async throws(StoreError)
        -> [(Posting, DeviceRow)]
    {
        var (found, page) = ([(Posting, DeviceRow)](), [DeviceRow]())
        repeat {
            page = try await source.devices(after: page.last?.device, limit: Report.rowsMax)
            for row in page where found.count <= Self.seriesMax && scope.admit(row.device) {
                for series in row.metrics.map({ Series(device: row.device, metric: $0) }) {
                    let all = try await Posting.all(of: series, past, fittings, first: source.firstReading)
                    found += all.filter { scope.admit($0) }.map { ($0, row) }
                }
            }
        } while page.count == Report.rowsMax && found.count <= Self.seriesMax
        return found
    }

    private func addAlarms(to report: inout Report, _ scope: LogScope) async throws(StoreError) {
        var query = AlarmQuery(from: report.span.lowerBound, to: report.span.upperBound, limit: Report.rowsMax)
        (query.among, query.isForRecord) = (scope.isWhole ? nil : SeriesSelection(devices: scope.devices), true)
        let alarms = scope.devices.isEmpty ? [] : try await source.alarms(query)
        report.alarms = alarms.compactMap(scope.shown).sorted { $0.alert.episode.isBefore($1.alert.episode) }
        report.isCut = report.isCut || alarms.count >= Report.rowsMax
    }

    private func addEntries(to report: inout Report, _ scope: LogScope) async throws(StoreError) {
        var asked = JournalQuery(.note, .strike, .deletion, .work, .replacement, .import, in: report.span)
        // A note on an alarm stands at the alarm's start.
        asked.from = min(asked.from, report.alarms.first?.alert.episode.start ?? asked.from)
        // The entries of other places must not use up the rows.
        (asked.limit, asked.withWithdrawn) = (JournalEntry.countMax, true)
        let listed = Set(report.alarms.map(\.id.address))
        let all = try await source.journal(asked).filter { !$0.isRecurring || $0.span.lowerBound < report.made }
        let entries = all.reversed().compactMap { listed.contains($0.link ?? "") ? $0 : scope.shown($0) }.withoutCopies
        // The spans that a source has noted give way to all other entries.
        var excess = entries.count - Report.rowsMax
        let hasOverflown = all.contains { $0.kind == .import && $0.body.isEmpty }
        report.isCut = report.isCut || excess >= 0 || all.count >= asked.limit || hasOverflown
        report.entries = entries.filter {
            guard excess > 0, $0.kind == .note, !$0.span.isEmpty else { return true }
            excess -= 1
            return false
        }.suffix(Report.rowsMax)
    }
}
