import Core
import Distributed
import Pipeline
import Platform
import Ports
import Telemetry

/// The cluster-wide live feed, produced only while there are subscribers.
struct Publisher: FeedService {
    let owner: Owner
    let store: any Store
    let scoring: Scoring
    let peers: Peers
    private let clock = SystemClock()
    private let live = LiveHub()
    /// Fleet incidents to publish in the next live batch.
    private let incidentNews = Shared<[AnomalyEpisode]>([])

    /// How often the store is polled for fleet incidents to publish on the live feed.
    private static let incidentsPeriod = Duration.seconds(2)
    /// How long after its end an incident is still published, in microseconds. Ends are recorded late: the incident
    /// waits a minute for new members, and the sender may change.
    private static let incidentsKept: Int64 = 900_000_000
    private static let incidentsMax = 1_000
    /// Pause between two batches: a series is shown at most four times a second.
    static let livePeriod = Duration.milliseconds(250)
    /// Timeout for polling an owner's changes.
    static let livePatience = Duration.milliseconds(200)

    func subscribe(_ sink: any LiveSink) { live.add(sink) }

    func publishLive() async {
        var cursors: [Owner: UInt64] = [:]
        var episodes = LiveEpisodes()
        while await Metronome.pause(for: Self.livePeriod, mayRest: true) {
            guard live.hasListeners else {
                // Reset, so that the next subscriber does not get the ends of stale episodes.
                cursors = [:]
                episodes = LiveEpisodes()
                continue
            }
            let known = cursors
            let answers = await peers.ask([owner] + peers.owners, within: Self.livePatience) { asked in
                let actor = asked == owner ? scoring : try peers.scoring(of: asked)
                let call = LiveCall(cursor: known[asked])
                if let news = try? await actor.news(call) { return news }
                // Nodes of 0.3 know only the call without turns.
                try Task.checkCancellation()
                return LiveNews(try await actor.changes(call))
            }
            var readings: [LiveReading] = []
            cursors = [:]
            for (owner, reply) in answers.given {
                cursors[owner] = reply.rows.cursor
                readings += reply.rows.readings
            }
            // An owner that did not answer is polled again from its previous cursor.
            for owner in answers.missing { cursors[owner] = known[owner] }
            if !readings.isEmpty { Metronome.stir() }
            let now = clock.instant
            let incidents = incidentNews.withLock { news in
                defer { news = [] }
                return news
            }
            let turns = answers.given.flatMap(\.answer.turns)
            let news = episodes.take(turns: turns) + episodes.take(readings, at: now) + incidents
            live.publish(
                readings: LiveReading.newest(of: readings), anomalies: news, lasting: episodes.lasting,
                turns: turns, at: now)
        }
    }

    /// Polls for incident changes while the live feed has subscribers.
    func watchIncidents() async {
        var known: [AlertID: Alert]?
        while await Metronome.pause(for: Self.incidentsPeriod) {
            guard live.hasListeners else {
                known = nil
                continue
            }
            let query = AnomalyQuery(
                from: clock.instant.advanced(byMicroseconds: -Self.incidentsKept), to: .distantFuture,
                limit: Self.incidentsMax)
            guard let found = try? await store.incidents(query) else { continue }
            let now = Dictionary(found.map { ($0.id, $0) }) { first, _ in first }
            // Incidents that predate the first subscriber are not published as changes.
            if let old = known {
                let news = found.filter { old[$0.id] != $0 }.map(\.episode)
                incidentNews.withLock { $0 = Array((news + $0).prefix(Self.incidentsMax)) }
            }
            known = now
        }
    }
}
