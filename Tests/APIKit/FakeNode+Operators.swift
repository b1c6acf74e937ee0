import Ports
import Telemetry

extension FakeNode {
    func usual(of series: Series, from: Instant, to: Instant) async throws(StoreError) -> Usual {
        if let error = now.storeError { throw error }
        var usual = Usual(spans: [])
        (usual.isCounter, usual.errorCodes) = (series.metric.text == "energy", [-127])
        return usual
    }

    var localClock: LocalClock { LocalClock(first: 3_600_000_000) }

    func delete(_ choice: ReadingChoice, by name: String) async throws(StoreError) -> Int {
        let (from, to) = (choice.range.lowerBound, choice.range.upperBound)
        let chosen = try await history(of: choice.series, from: from, to: to, after: nil, limit: .max).filter {
            choice.keys?.contains(ReadingChoice.Key(time: $0.time, value: $0.value)) ?? true
        }
        change { $0.history[choice.series]?.removeAll(where: chosen.contains) }
        return chosen.count
    }

    func detailed(_ alarms: [Alarm]) async -> [Alarm] { alarms }

    func receivers() async throws(StoreError) -> [ReceiverStatus] {
        if let error = now.storeError { throw error }
        return [ReceiverStatus(AlertTarget(id: "t", label: "t", name: "phone"), queue: ReceiverQueue(), rules: [])]
    }

    /// The token `signed` is the link in a message of low priority about the first alarm.
    func link(_ token: String) async throws(StoreError) -> SeenLink? {
        if let error = now.storeError { throw error }
        guard token == "signed", let alarm = now.alarms.first else { return nil }
        return SeenLink(alarm: alarm.id, priority: .low, receiver: "phone", told: .init(at: .epoch, devices: 1))
    }

    func linked(_ episodes: [AnomalyEpisode]) async -> [AnomalyEpisode] {
        AnomalyEpisode.linked(episodes, to: now.alarms)
    }

    func retire(_ device: DeviceID, by name: String) async throws(StoreError) -> Bool { false }

    func setKept(_ isKept: Bool, _ devices: [DeviceID]?, by name: String) async throws(StoreError) -> [DeviceID] {
        if let error = now.storeError { throw error }
        let plan = now.plan
        let asked = devices ?? (isKept ? (plan.delete + plan.silent).map(\.device) : plan.kept)
        let changed = Set(asked).filter { plan.kept.contains($0) != isKept }
        change { $0.plan.kept = changed.symmetricDifference(plan.kept).sorted() }
        return changed.sorted()
    }

    /// `rollBack` always returns to version 1.
    func rollbackTargets() async throws(StoreError) -> [Metric: UInt32] {
        let later = now.models.filter { $0.version.role == .active && $0.model.version > 1 }
        return Dictionary(later.map { ($0.metric, 1) }) { first, _ in first }
    }
}

extension FakeNode {
    func health() async -> FlockHealth { now.health }
    func isToBlameForFutureTimes() -> Bool { now.isClockBehind }

    func report(_ reports: [OfflineReport]) async -> Set<OfflineReport> {
        offline.continuation.yield(reports)
        return Set(reports)
    }
}
