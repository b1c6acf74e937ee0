package import Ports
package import Telemetry

/// The digest. Each alarm in it gets a mark in the store, so that none is told twice and a late upload's is told too.
extension Bulletin {
    private static let alarmsMax = 10_000
    private static let linesMax = 20

    /// The alarms among which a digest chooses. Their marks are kept for a day longer.
    package var digestQuery: AlarmQuery {
        let from = time.advanced(byMicroseconds: Self.day - AlertRetention.deliveriesKept)
        return AlarmQuery(from: from, to: time, kind: .anomaly, limit: Self.alarmsMax)
    }

    /// The alarms that only a lack of confirmation has kept from this receiver.
    package func untold(among alarms: [Alarm], _ settings: AlertSettings, names: NameCatalogue, at now: Instant)
        -> [Alert]
    {
        let minute = WeekHours.minute(of: now, on: settings.clock)
        let rules = settings.rules(of: target).filter { $0.hours.contains(minute) }
        return alarms.filter { $0.acknowledgement == nil }.map(\.alert).filter { alert in
            guard alert.fate == .unwanted, alert.isDoubtful, let end = alert.episode.end, end <= time else {
                return false
            }
            return settings.filter.accepts(alert.episode, names: names)
                && end.microseconds(since: alert.episode.start) >= settings.filter.after[.low] ?? 0
                && rules.allSatisfy { $0.admits(alert, of: alert.episode.series.device, names: names) }
        }
    }

    package func mark(of alert: Alert) -> AlertDelivery.Key {
        AlertDelivery.Key(
            alert: alert.id.with(kind.rawValue).with(alert.through.microseconds), event: .start, target: target.id)
    }

    /// - Returns: The message with one line for each device, and the marks. Nothing if there is no alarm.
    package func digest(of alerts: [Alert], _ settings: AlertSettings, names: NameCatalogue, at now: Instant)
        -> [AlertDelivery]
    {
        guard let from = alerts.map(\.episode.start).min() else { return [] }
        let devices = Dictionary(grouping: alerts.map(\.episode), by: \.series.device).values.compactMap { own in
            own.max { ($0.score, $0.id) < ($1.score, $1.id) }.map { (worst: $0, count: own.count) }
        }.sorted { ($1.count, $0.worst.id) < ($0.count, $1.worst.id) }
        let say = settings.language
        let lines = devices.map { worst, count in
            Self.line(of: worst, names: names, settings) + (count > 1 ? say(" (and \(count - 1) more)") : "")
        }
        let message = delivery(
            title: say("Digest of slight alarms"),
            text: say("Slight alarms that are over, and that no other metric confirmed: \(alerts.count)."),
            lines: Self.cut(lines, say),
            page: "/#/anomalies?from=\(from.microseconds / 1_000)&to=\(time.microseconds / 1_000)", settings, at: now)
        return [message]
            + alerts.map { AlertDelivery(key: mark(of: $0), body: [], created: now, state: .delivered, next: now) }
    }

    static func cut(_ lines: [String], _ say: Language) -> [String] {
        lines.prefix(linesMax) + (lines.count > linesMax ? ["…" + say(" and \(lines.count - linesMax) more")] : [])
    }

    static func line(of episode: AnomalyEpisode, names: NameCatalogue, _ settings: AlertSettings) -> String {
        let (own, series) = (names.of(episode), episode.series)
        let metric =
            episode.kind == .anomaly || episode.isSilenceOfSeries
            ? ", " + (own.metrics[series.metric]?.name ?? series.metric.text) : ""
        let subject = episode.kind.isOfDevice ? (own.name ?? series.device.text) + metric + ": " : ""
        return
            "\(settings.clock.minute(of: episode.start)) \(subject)\(episode.words(names: names, in: settings.language))"
    }
}
