import Core
import Distributed
import Pipeline
import Platform
package import Ports
import Synchronization
import Telemetry

/// The cluster-wide live feed, produced only while there are subscribers.
extension Node {
    /// Pause between two batches: a series is shown at most four times a second.
    static let livePeriod = Duration.milliseconds(250)
    /// Timeout for polling an owner's changes.
    static let livePatience = Duration.milliseconds(200)

    package func subscribe(_ sink: any LiveSink) { live.add(sink) }

    func publishLive() async {
        var cursors: [Owner: UInt64] = [:]
        var episodes = LiveEpisodes()
        while (try? await Task.sleep(for: Self.livePeriod)) != nil {
            guard live.hasListeners else {
                // Reset, so that the next subscriber does not get the ends of stale episodes.
                cursors = [:]
                episodes = LiveEpisodes()
                continue
            }
            let known = cursors
            let peers = peers
            let answers = await peers.ask([owner] + peers.owners, within: Self.livePatience) { [scoring, owner] asked in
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
            let now = clock.instant
            let incidents = incidentNews.withLock { news in
                defer { news = [] }
                return news
            }
            let news = episodes.take(readings, at: now) + incidents
            live.publish(
                readings: LiveReading.newest(of: readings), anomalies: news, lasting: episodes.lasting,
                turns: answers.given.flatMap(\.answer.turns), at: now)
        }
    }
}
