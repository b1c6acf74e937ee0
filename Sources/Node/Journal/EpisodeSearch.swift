import Core
import Ports
import Telemetry

/// Reads anomalous readings backwards, until the newest episodes are known from their true starts.
struct EpisodeSearch {
    struct Limits {
        /// The first page has so many readings for each episode that is asked for. The next ones grow.
        var rowsPerEpisode = 50
        var pageGrowth = 8
        /// It also bounds the owners' records, and the runs of readings that stay in memory.
        var pageMax = 50_000
        var rowsMax = 1_000_000
        /// Maximum number of series whose earlier readings are asked for singly.
        var probesMax = 2_000
        /// The longest pause between two readings of an episode that such a question finds, in microseconds: a week.
        var pauseMax: Int64 = 604_800_000_000
    }

    /// The two questions to the store.
    struct Source {
        let rows: (AnomalyQuery) async throws(StoreError) -> [AnomalyRow]
        let records: (AnomalyQuery) async throws(StoreError) -> [AnomalyEpisode]
    }

    /// Whether a reading counts, unlike one that is struck out. Its value may be unknown.
    typealias Counts = (Series, Instant, Double?) -> Bool

    private let query: AnomalyQuery
    private let source: Source
    private let stands: Counts
    private let limits: Limits
    private var pages = EpisodePages()
    /// The pages have all records from this time on.
    private var recordsFrom: Instant
    /// Whether an episode goes on before the pages that were read when it had this id.
    private var reachesBack: [AlertID: Bool] = [:]

    init(_ query: AnomalyQuery, in source: Source, limits: Limits = Limits(), stands: @escaping Counts) {
        (self.query, self.source, self.stands, self.limits, recordsFrom) = (query, source, stands, limits, query.to)
    }

    /// - Returns: At least the query's `limit` of episodes, if there are so many. See `ArchiveService` for `cutAfter`.
    mutating func run() async throws(StoreError) -> (episodes: [AnomalyEpisode], cutAfter: Int?) {
        guard query.limit > 0, query.from < query.to else { return ([], nil) }
        var (page, rowsCount) = (query, 0)
        page.limit = min(min(query.limit, limits.pageMax) * limits.rowsPerEpisode, limits.pageMax)
        while true {
            let rows = try await source.rows(page)
            try await readRecords(atMost: page.limit)
            rowsCount += rows.count
            let floor = min(page.to, max(recordsFrom, start(ofFull: rows.map(\.time), page.limit)))
            let isLast =
                rowsCount >= limits.rowsMax || pages.runsCount >= limits.pageMax || Task.isCancelled
                || (floor == page.to && page.limit == limits.pageMax)
            pages.take(
                rows.filter { stands($0.series, $0.time, $0.value) }, within: (isLast ? query.from : floor)..<page.to)
            if floor == query.from || isLast { return (pages.episodes, floor == query.from ? nil : rowsCount) }
            if let whole = try await newest(from: floor) { return (whole, nil) }
            (page.to, page.limit) = (floor, min(page.limit * limits.pageGrowth, limits.pageMax))
        }
    }

    /// The time from which an answer has all rows. A full one may lack some of those that share its oldest time.
    private func start(ofFull times: [Instant], _ limit: Int) -> Instant {
        times.count < limit ? query.from : times.min()?.advanced(byMicroseconds: 1) ?? query.from
    }

    private mutating func readRecords(atMost limit: Int) async throws(StoreError) {
        guard recordsFrom > query.from else { return }
        var all = query
        all.limit = limit
        let records = try await source.records(all)
        recordsFrom = start(ofFull: records.map(\.start), limit)
        pages.records = records.filter {
            $0.kind != .anomaly || stands($0.series, $0.start, $0.peak == $0.start ? $0.value : nil)
        }
    }

    /// - Returns: The newest episodes, if enough of them truly begin at `floor` or later.
    private mutating func newest(from floor: Instant) async throws(StoreError) -> [AnomalyEpisode]? {
        let found = pages.episodes.prefix { $0.start >= floor }
        let earliest = Dictionary(found.lazy.filter { $0.kind == .anomaly }.map { ($0.series, $0.id) }) { $1 }
        var whole: [AnomalyEpisode] = []
        for (index, episode) in found.enumerated() where whole.count + found.count - index >= query.limit {
            if earliest[episode.series] == episode.id {
                guard let isCut = try await probe(episode, before: floor) else { return nil }
                if isCut { continue }
            }
            whole.append(episode)
            if whole.count == query.limit { return whole }
        }
        return nil
    }

    /// Busy series fill the pages, so a slow one's episode may have further readings long before them.
    /// - Returns: Whether it has; nil if no more questions are allowed.
    private mutating func probe(_ episode: AnomalyEpisode, before floor: Instant) async throws(StoreError) -> Bool? {
        if let known = reachesBack[episode.id] { return known }
        let from = max(query.from, episode.start.advanced(byMicroseconds: -limits.pauseMax))
        guard from < floor else { return false }
        guard reachesBack.count < limits.probesMax else { return nil }
        let (device, metric) = (episode.series.device, episode.series.metric)
        let rows = try await source.rows(
            AnomalyQuery(from: from, to: floor, device: device, metric: metric, limit: 1))
        reachesBack[episode.id] = AnomalyEpisode.episodes(of: rows).contains {
            $0.isFollowed(by: episode, score: episode.score)
        }
        return reachesBack[episode.id]
    }
}
