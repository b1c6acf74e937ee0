import Core
import Platform
package import Ports
package import Telemetry

/// Explains alarms and episodes. Baselines come from the states that owners save, so they are a few seconds old.
extension Node {
    /// Maximum number of alarms in one answer that get the range of their hour.
    private static let detailedAlarmsMax = 200
    /// Maximum number of alarms searched for the episodes of one answer.
    private static let linkedAlarmsMax = 10_000

    package func usual(of series: Series, from: Instant, to: Instant) async throws(StoreError) -> Usual {
        let baseline = try await baselines(of: [series])[series]
        let isWatched = names.roles.role(of: series) == .watched
        var usual = Usual(
            spans: baseline?.spans(from: from, to: to) ?? [], learnsUntil: isWatched ? baseline?.learnsUntil : nil)
        usual.errorCodes = baseline?.errorCodes ?? []
        usual.isCounter = baseline?.isCounter == true
        return usual
    }

    package func detailed(_ alarms: [Alarm]) async -> [Alarm] {
        let detailed = await desk.members(at: clock.instant).added(to: desk.hasStore ? withRanges(alarms) : alarms)
        return (try? await withDeliveries(detailed)) ?? detailed
    }

    private func withRanges(_ alarms: [Alarm]) async -> [Alarm] {
        var detailed = alarms
        let ranged = Array(alarms.indices.lazy.filter { alarms[$0].hasOwnBaseline }.prefix(Self.detailedAlarmsMax))
        guard let known = try? await baselines(of: ranged.map { alarms[$0].alert.episode.series }) else {
            return alarms
        }
        for index in ranged {
            let episode = alarms[index].alert.episode
            detailed[index].usualAtPeak = known[episode.series]?.range(atPeakOf: episode)
        }
        return detailed
    }

    package func linked(_ episodes: [AnomalyEpisode]) async -> [AnomalyEpisode] {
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

    /// The accepted alarms that `reopen` can undo. A series remembers only its last acceptance, until it is relearned.
    /// - Parameter alarms: latest start first.
    func reopenable(_ alarms: [Alarm], at now: Instant) async throws(StoreError) -> [Alarm] {
        var known = try await baselines(of: alarms.map(\.alert.episode.series))
        return alarms.filter { alarm in
            let episode = alarm.alert.episode
            let isRemembered = known.removeValue(forKey: episode.series)?.canReopen(at: now) == true
            return alarm.isAccepted && (isRemembered || episode.kind == .fleet)
        }
    }

    private func baselines(of series: [Series]) async throws(StoreError) -> [Series: Baseline] {
        try await store.states(of: series).mapValues { Baseline(state: $0, clock: settings.wallClock) }
    }
}

extension Alarm {
    /// Whether the alarm is measured against the baseline of one series, and no acceptance has moved that since.
    fileprivate var hasOwnBaseline: Bool { !isAccepted && alert.what != .together && !alert.episode.usual.isEmpty }
}
