package import Ports
package import Reports
import Telemetry

/// The calibrations, or the services, that are near or overdue (docs/develop/decisions/0079).
package struct DueSource: ConditionSource {
    /// Raw values name the models of the alarms, and are stored.
    package enum Kind: String, CaseIterable, Sendable {
        case calibration, service

        /// A calibration is of a whole device, whichever series carries its alarm.
        fileprivate func subject(of series: Series) -> Series {
            self == .service ? series : Series(device: series.device, metric: Metric(unchecked: ""))
        }
    }

    private struct Batch: Hashable {
        let key: IncidentKey
        let date: String
        let isUnsent: Bool
    }

    private let kind: Kind
    private let dues: [Series: Due]
    private let isWhole: Bool

    /// So many sensors of a site with one date share an alarm.
    private static let batchMin = 4
    private static let score = 0.51
    /// The alarm of a service takes the newest hours after so many microseconds.
    private static let wordsEvery = CalendarUnit.hour.length

    package init(_ found: DueSearch.Findings, of kind: Kind) {
        let own = found.all.filter { ($0.date == nil) == (kind == .service) }
        (self.kind, dues, isWhole) = (
            kind, Dictionary(own.map { (kind.subject(of: $0.series), $0) }) { $1 }, found.isWhole
        )
    }

    package var strand: AnomalyEpisode.Strand { .reported(kind.rawValue) }

    package func conditions(in scene: AlarmScene) -> [Condition] {
        let carriers = Dictionary(scene.active.keys.map { (kind.subject(of: $0), $0) }, uniquingKeysWith: min)
        let near = dues.filter { $1.state != .ok }.map { Due(carriers[$0] ?? $1.series, $1.what) }
            .sorted { $0.series < $1.series }
        guard kind == .calibration, !near.isEmpty else { return near.map { condition($0, others: 0, scene) } }
        var circles = Circles()
        _ = circles.follow(scene.settings, scene.names)
        let today = scene.settings.clock.date(of: scene.time)
        let done = Dictionary(
            grouping: dues.values.map(\.series).filter { scene.names[$0.device].text(.calibrated) == today }
        ) {
            circles.key(of: $0, .anomaly)
        }
        let batches = Dictionary(grouping: near) {
            Batch(
                key: circles.key(of: $0.series, .anomaly), date: $0.date ?? "",
                isUnsent: scene.isUnsent(condition($0, others: 0, scene).alert.episode))
        }
        return batches.sorted { $0.value[0].series < $1.value[0].series }.flatMap { batch, own -> [Condition] in
            let (active, doneCount) = (own.filter { scene.active[$0.series] != nil }, done[batch.key]?.count ?? 0)
            guard own.count + doneCount >= Self.batchMin else { return own.map { condition($0, others: 0, scene) } }
            // While somebody goes from sensor to sensor, each would otherwise hand the alarm on to the next.
            return (active.isEmpty && doneCount == 0 ? [own[0]] : active).map {
                condition($0, others: own.count - 1, scene)
            }
        }
    }

    private func condition(_ due: Due, others: Int, _ scene: AlarmScene) -> Condition {
        let finding =
            switch due.what {
            case .calibration(let date, _):
                Finding.calibration(dueOn: date, isOverdue: due.state == .overdue, others: others)
            case .service(let every, let hours, _): Finding.service(after: hours, of: every)
            case .uncounted(let every, _): Finding.uncountedService(of: every, by: due.series.metric)
            }
        let known = scene.active[due.series].flatMap { $0.priority <= due.priority ? $0.episode : nil }
        let isSame = known?.finding.bound == finding.bound && known?.finding.metrics == finding.metrics
        let start = known?.start ?? scene.time
        let episode = AnomalyEpisode(
            id: AlertID.anomaly(of: due.series, from: start).with(kind.rawValue), kind: .anomaly, series: due.series,
            start: start, peak: scene.time, end: nil, score: Self.score, value: finding.value ?? 0, finding: finding,
            model: ModelID(name: kind.rawValue, version: 0))
        var alert = Alert(episode, fate: .unwanted)
        alert.priority = due.priority
        return Condition(
            alert, wordsEvery: kind == .service && isSame ? Self.wordsEvery : 0)
    }

    package func absence(of alarm: Alarm, in scene: AlarmScene) -> Absence? {
        let series = alarm.alert.episode.series
        guard let due = dues[kind.subject(of: series)] else {
            // A new owner lists its series only once it has read the store.
            let isReplaced = scene.names.fittings.exit(of: series.device)?.takenOver != nil
            return isWhole ? Absence(.unwatched, after: isReplaced ? 0 : scene.settings.limits.standsFor) : nil
        }
        guard due.state == .ok || due.priority < alarm.alert.priority else { return nil }
        return Absence(due.state == .uncounted ? .unwatched : .recovered)
    }
}

extension Due {
    fileprivate var date: String? { if case .calibration(let date, _) = what { date } else { nil } }
    fileprivate var priority: AlarmPriority { state == .overdue ? .medium : .low }
}
