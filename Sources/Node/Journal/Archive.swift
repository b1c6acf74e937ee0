import Core
import Plant
import Platform
import Ports
import Telemetry

/// A series' history as people mean it: with the devices that its own has replaced, and without what is struck out.
struct Archive: ArchiveService {
    let store: any Store
    let desk: AlarmDesk
    let plantKeeper: PlantKeeper
    let localClock: LocalClock
    private let clock = SystemClock()

    /// Maximum number of alarms searched for the episodes of one answer.
    private static let linkedAlarmsMax = 10_000

    func history(of series: Series, from: Instant, to: Instant, after: HistoryPoint?, limit: Int)
        async throws(StoreError) -> [HistoryPoint]
    {
        var points: [HistoryPoint] = []
        let (start, isFull) = (max(from, after?.time ?? from), { points.count >= limit })
        try await forEachPart(of: series, in: start..<max(start, to), until: isFull) { part async throws(StoreError) in
            points += try await part.page(after: after, limit: limit - points.count, in: store)
        }
        return points
    }

    func outline(of series: Series, from: Instant, to: Instant, points: Int) async throws(StoreError)
        -> [HistoryPoint]?
    {
        var reducer = HistoryReducer(pointsMax: points)
        try await forEachPart(of: series, in: from..<max(from, to)) { part async throws(StoreError) in
            if case .whole(let range) = part.readings,
                let outline = try await store.outline(
                    of: part.stretch.series, from: range.lowerBound, to: range.upperBound, points: points)
            {
                for point in outline { reducer.add(part.shown(point)) }
            } else {
                try await part.forEach(in: store) { reducer.add(part.shown($0)) }
            }
        }
        return reducer.finish()
    }

    func struck(_ series: Series, in range: Range<Instant>) async throws(StoreError) -> StruckReadings {
        var struck = StruckReadings()
        try await forEachReading(of: series, in: range) {
            struck.add($1.value, shownAs: $0.shown($1).value, at: $1.time)
        }
        return struck
    }

    /// Gives `take` all readings that count, as they are stored.
    func forEachReading(of series: Series, in range: Range<Instant>, _ take: (HistoryPart, HistoryPoint) -> Void)
        async throws(StoreError)
    {
        try await forEachPart(of: series, in: range) { part async throws(StoreError) in
            try await part.forEach(in: store) { take(part, $0) }
        }
        guard !Task.isCancelled else { throw StoreError(.unavailable, "the caller has cancelled this search") }
    }

    func settings(of series: Series) async throws(StoreError) -> PointHistory {
        let chain = try await SeriesCourse.stretches(of: series, from: plantKeeper, first: firstReading)
        var history = try await PointHistory(of: series, along: chain, from: plantKeeper, first: firstReading)
        let former = chain.dropFirst()
        guard !former.isEmpty else { return history }
        let baselines = try await store.baselines(of: Array(Set(former.map(\.series))), on: localClock)
        history.formerCodes = former.reversed().map { stretch in
            let codes = baselines[stretch.series]?.errorCodes ?? []
            return (stretch.range.upperBound, codes.map(stretch.conversions.reading))
        }
        return history
    }

    func summarise(_ series: Series, with summariser: Summariser) async throws(StoreError) -> Summariser {
        var (summariser, meter) = (summariser, Series?.none)
        try await forEachPart(of: series, in: summariser.window) { part async throws(StoreError) in
            let own = part.stretch.series
            if exchange(&meter, with: own) ?? own != own { summariser.changeMeter() }
            summariser.conversions = part.stretch.conversions
            try await Self.pour(part.readings, into: &summariser) { sink async throws(StoreError) in
                try await store.summarise(own, with: sink)
            }
        }
        return summariser
    }

    private static func pour<Sink: ReadingSink>(
        _ part: StruckSpans.Part, into sink: inout Sink, byStore: (Sink) async throws(StoreError) -> Sink
    ) async throws(StoreError) {
        switch part {
        case .spared(let points): for point in points { sink.add(point.value, at: point.time) }
        case .whole(let range):
            sink.window = range
            sink = try await byStore(sink)
        }
    }

    /// A series may be deleted while its log is being written.
    func fill(_ log: DayLog, from series: Series) async throws(StoreError) -> DayLog {
        try await ReadingSearch.ifKnown { () async throws(StoreError) in try await fill(log, fromKnown: series) } ?? log
    }

    private func fill(_ log: DayLog, fromKnown series: Series) async throws(StoreError) -> DayLog {
        let window = try await ReadingSearch.window(
            around: log.reach, of: series, isTotal: log.meter?.measure == .total
        ) {
            (series, from, limit) async throws(StoreError) in
            // A search before the log has no use for the log's own readings.
            let to = from < log.reach.lowerBound ? log.reach.lowerBound : .distantFuture
            return try await store.history(of: series, from: from, to: to, after: nil, limit: limit)
        }
        var (log, struck) = (log, try await strikes(of: series, in: window).own)
        for heir in SeriesCourse.heirs(of: series, at: log.range.lowerBound, plantKeeper.names.fittings) {
            struck += try await strikes(of: heir, in: window).passedBack
        }
        try await StruckSpans(struck, of: series, in: window).forEachPart(in: store, until: { false }) {
            part async throws(StoreError) in
            try await Self.pour(part, into: &log) { sink async throws(StoreError) in
                try await store.fill(sink, from: series)
            }
        }
        return log
    }

    /// A derived reading falls with its operands, until those have a value that counts. A strike on another device has only its copies.
    /// - Returns: Also those that cover the sensors that this one has replaced.
    private func strikes(of series: Series, in range: Range<Instant>) async throws(StoreError)
        -> (own: [JournalEntry], passedBack: [JournalEntry])
    {
        var query = JournalQuery(.strike, in: range)
        (query.device, query.metric, query.limit) = (series.device, series.metric, JournalEntry.countMax)
        var all = try await store.journal(query)
        var passedBack = all.filter { $0.link == nil }
        for metric in plantKeeper.names.formulas[series.device]?[series.metric]?.ownOperands ?? [] {
            (query.metric, query.from) = (metric, min(.epoch, range.lowerBound))
            let own = try await store.journal(query).filter { $0.metric != nil }
            // A strike without a list of its readings has no copies.
            passedBack += own.filter(\.body.isEmpty)
            let operand = Series(device: series.device, metric: metric)
            let joined = own.isEmpty ? .distantPast : try await endOfFormulas(of: series, without: metric)
            for var strike in own.sorted(by: { $0.span.upperBound > $1.span.upperBound }) {
                let (start, end) = (strike.span.lowerBound, strike.span.upperBound)
                let rest = end..<max(end, range.upperBound)
                let next = try await firstReading(of: operand, in: rest) ?? rest.upperBound
                guard range.lowerBound < next else { break }
                let corrected = try await StruckSpans([strike], of: operand, in: strike.span).firstSpared(in: store)
                let from = strike.remark.at < joined ? max(start, joined) : start
                guard case let to = corrected ?? next, from < to else { continue }
                (strike.span, strike.body) = (from..<to, [])
                all.append(strike)
            }
        }
        return (all, passedBack)
    }

    /// The results of a formula that did not use an operand do not fall with it.
    private func endOfFormulas(of series: Series, without operand: Metric) async throws(StoreError) -> Instant {
        let key = NameEntry(series.device, .formula(series.metric), "").key
        let changes = try await plantKeeper.allChanges(since: .epoch, of: [series.device.text]).filter { change in
            change.edits.contains {
                $0.key == key && $0.old["text"].flatMap { Formula($0) }?.ownOperands.contains(operand) == false
            }
        }
        return changes.map(\.at).max() ?? .distantPast
    }

    private func unstruck(_ query: AnomalyQuery) async throws(StoreError) -> EpisodeSearch.Counts {
        var asked = JournalQuery(.strike, in: query.from..<max(query.from, query.to))
        asked.device = query.device
        let strikes = Dictionary(grouping: try await store.journal(asked), by: \.device)
        let fittings = plantKeeper.names.fittings
        return { series, time, value in
            fittings.heir(of: series.device, at: time) != nil
                && strikes[series.device]?.contains { $0.strikes(series.metric, at: time, value: value) } != true
        }
    }

    /// Of a replaced device and its successor, either may lack a metric.
    private func forEachPart(
        of series: Series, in range: Range<Instant>, until isDone: () -> Bool = { false },
        _ read: (HistoryPart) async throws(StoreError) -> Void
    ) async throws(StoreError) {
        let chain = try await SeriesCourse.stretches(of: series, from: plantKeeper, first: firstReading)
        for (stretch, spans) in try await parts(of: chain, in: range) {
            do {
                try await spans.forEachPart(in: store, until: isDone) { readings async throws(StoreError) in
                    try await read(HistoryPart(stretch: stretch, readings: readings))
                }
            } catch {
                guard error.code == .unknownSeries, chain.count > 1 else { throw error }
            }
        }
    }

    /// - Parameter chain: Newest first.
    /// - Returns: Oldest first.
    private func parts(of chain: [SeriesCourse.Stretch], in range: Range<Instant>) async throws(StoreError)
        -> [(SeriesCourse.Stretch, StruckSpans)]
    {
        var (parts, struck) = ([(SeriesCourse.Stretch, StruckSpans)](), [JournalEntry]())
        for stretch in chain {
            let (series, span) = (stretch.series, stretch.range.clamped(to: range))
            let (own, passedBack) = try await strikes(of: series, in: range)
            defer { struck += passedBack }
            if !span.isEmpty || chain.count == 1 {
                parts.insert((stretch, StruckSpans(struck + own, of: series, in: span)), at: 0)
            }
        }
        return parts
    }

    func firstReading(of series: Series, in range: Range<Instant>) async throws(StoreError) -> Instant? {
        try await ReadingSearch.known { () async throws(StoreError) in
            try await store.history(of: series, from: range.lowerBound, to: range.upperBound, after: nil, limit: 1)
        }.first?.time
    }

    func usual(of series: Series, from: Instant, to: Instant) async throws(StoreError) -> Usual {
        let baseline = try await store.baselines(of: [series], on: localClock)[series]
        let isWatched = plantKeeper.names.roles.role(of: series) == .watched
        var usual = Usual(
            spans: baseline?.spans(from: from, to: to) ?? [], learnsUntil: isWatched ? baseline?.learnsUntil : nil)
        usual.errorCodes = baseline?.errorCodes ?? []
        usual.isCounter = baseline?.isCounter == true
        return usual
    }

    func anomalies(_ query: AnomalyQuery) async throws(StoreError) -> (episodes: [AnomalyEpisode], cutAfter: Int?) {
        let source = EpisodeSearch.Source(rows: store.anomalies, records: store.faults)
        var search = EpisodeSearch(query, in: source, stands: try await unstruck(query))
        let (episodes, cutAfter) = try await search.run()
        let silences = try await store.silences(query)
        let incidents = try await IncidentMembers(reader: desk.both, now: clock.instant).incidents(query).map(\.episode)
        let newest = AnomalyEpisode.newest(
            of: episodes + incidents, silences, limit: query.limit, at: clock.instant, plantKeeper.names)
        return (await store.typed(newest), cutAfter)
    }

    func linked(_ episodes: [AnomalyEpisode]) async -> [AnomalyEpisode] {
        guard let from = episodes.map(\.start).min(), let to = episodes.map({ $0.end ?? .distantFuture }).max() else {
            return episodes
        }
        var queries = [AlarmQuery(from: from, to: to, limit: Self.linkedAlarmsMax)]
        let devices = Set(episodes.map(\.series.device))
        if devices.count == 1 {
            queries[0].device = devices.first
            queries.append(AlarmQuery(from: from, to: to, kind: .fleet, limit: Self.linkedAlarmsMax))
            queries[1].members = devices
        }
        var rows: [Alarm] = []
        for query in queries { rows += (try? await store.alarms(query)) ?? [] }
        return AnomalyEpisode.linked(episodes, to: Alarm.listed(rows, []))
    }
}
