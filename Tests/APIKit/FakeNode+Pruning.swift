import Ports
import Telemetry

extension FakeNode {
    func restore(_ device: DeviceID) async throws(StoreError) -> Bool {
        if let error = now.storeError { throw error }
        guard now.rows.contains(where: { $0.device == device }) else { return false }
        change { $0.restored.append(device) }
        return true
    }

    func audit(limit: Int) async throws(StoreError) -> [AuditRow] {
        if let error = now.storeError { throw error }
        return Array(now.audit.prefix(limit))
    }

    func prunePlan(limit: Int) async throws(StoreError) -> PrunePlan {
        if let error = now.storeError { throw error }
        return now.plan
    }

    func approvePruning(_ reason: String?) async throws(StoreError) -> Waiting? {
        if let error = now.storeError { throw error }
        let waiting = now.waiting
        guard reason ?? waiting?.reason == waiting?.reason else { return waiting }
        change { $0.waiting = nil }
        return waiting
    }
}

extension FakeNode {
    func alarms(
        _ query: AlarmQuery, in states: Set<Alarm.State>
    ) async throws(StoreError) -> [Alarm] {
        change { $0.alarmQueries.append(query) }
        if let error = now.storeError { throw error }
        return Alarm.inOrder(now.alarms.filter { states.contains($0.state(at: Self.start)) }, at: Self.start)
    }

    func act(
        _ kind: AlarmAct.Kind, on alarm: AlertID, by name: String, note: String, rev: Int64?
    ) async throws(StoreError) -> AlarmAnswer {
        if let error = now.storeError { throw error }
        guard let place = now.alarms.firstIndex(where: { $0.id == alarm }) else { return .unknown }
        let answer = now.alarms[place].after(AlarmAct(kind, by: name, at: Self.start, note: note, rev: rev))
        if case .done(let changed) = answer { change { $0.alarms[place] = changed } }
        return answer
    }

    var valueLimits: LimitIndex { LimitIndex(now.limits) }

    func limits() async throws(StoreError) -> [AlarmLimit] {
        if let error = now.storeError { throw error }
        return now.limits
    }

    func relearn(_ device: DeviceID, _ metric: Metric?, by name: String) async throws(StoreError) -> Bool {
        if let error = now.storeError { throw error }
        return now.rows.contains { $0.device == device }
    }
}

extension FakeNode {
    func mutes() async throws(StoreError) -> [Mute] {
        if let error = now.storeError { throw error }
        return now.mutes
    }
}
