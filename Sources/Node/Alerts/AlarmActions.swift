import Distributed
import Pipeline
import Plant
import Platform
import Ports
import Telemetry

/// Applies people's actions to alarms and baselines. Any node does so.
struct AlarmActions: ActionService {
    let store: any Store
    let desk: AlarmDesk
    let plantKeeper: PlantKeeper
    let scoring: Scoring
    let peers: Peers
    private let clock = SystemClock()

    /// Timeout for sending feedback to an owner, which writes to the store before it replies.
    private static let lessonPatience = Duration.seconds(3)

    func act(
        _ kind: AlarmAct.Kind, on alarm: AlertID, by name: String, note: String, rev: Int64?
    ) async throws(StoreError) -> AlarmAnswer {
        let parts = kind.includesParts ? try await parts(of: alarm) : []
        let answer = try await actAlone(kind, on: alarm, by: name, note: note, rev: rev)
        guard case .done(var leader) = answer else { return answer }
        for part in parts {
            let own = try await actAlone(kind, on: part.id, by: name, note: note, rev: nil)
            if case .done(let done) = own { leader.parts.append(done) } else { leader.parts.append(part) }
        }
        leader.isUnsaved = ([leader] + leader.parts).contains(where: \.isUnsaved)
        return .done(leader)
    }

    private func parts(of id: AlertID) async throws(StoreError) -> [Alarm] {
        guard let alarm = try await desk.alarms(AlarmQuery(id: id, limit: 1)).first else { return [] }
        guard alarm.alert.mayLead else {
            return try await desk.members(at: clock.instant).forerunners(of: alarm.alert, names: plantKeeper.names)
        }
        return try await desk.incidents(around: [alarm], at: clock.instant).first { $0.id == id }?.parts ?? []
    }

    private func actAlone(
        _ kind: AlarmAct.Kind, on alarm: AlertID, by name: String, note: String, rev: Int64?
    ) async throws(StoreError) -> AlarmAnswer {
        var act = AlarmAct(kind, by: name, at: clock.instant, note: note, rev: rev)
        guard var known = try await desk.alarms(AlarmQuery(id: alarm, limit: 1)).first else { return .unknown }
        let trial = known.after(act)
        guard case .done = trial else { return trial }
        if kind == .unshelve, known.shelvedUntil == nil,
            try await desk.members(at: act.at).shelvings().contains(where: { $0.covers(known.alert) })
        {
            return .refused("this device was shelved as part of a fleet incident: unshelve that incident")
        }
        if kind == .unshelve, known.shelvedUntil == nil,
            case let plant = try await desk.hasStore ? plantKeeper.freshPlant() : plantKeeper.plant,
            plant.shelvings(at: act.at, on: plantKeeper.wallClock).contains(where: { $0.covers(known.alert) })
        {
            return .refused("work was announced on this device or its place: end that work, or change the calendar")
        }
        if let shown = try await joined(known) {
            act = AlarmAct(kind, by: name, at: act.at, note: note)
            // The list shows acts of one id once.
            (act.id, act.shown, known) = (.random(in: .min ... .max), shown.alert, shown)
        }
        guard let lesson = kind.lesson else { return try await keep(act, on: known) }
        if let reason = known.refusal(of: lesson) { return .refused(reason) }
        guard desk.hasStore else { throw StoreError(.unavailable, "the store does not answer: try again later") }
        // Update the owner first, so that only actions that took effect are stored.
        switch try await teach(lesson, about: known.alert) {
        case .done: return try await keep(act, on: known)
        case .nothing
        where lesson == .accept && known.alert.what == .together && known.alert.episode.finding.kind != .context:
            return .refused("this alarm concerns the whole device: relearn the device, or shelve the alarm")
        case .nothing where lesson == .accept:
            return .refused("the device is back to normal: there is nothing to accept")
        case .nothing: return .refused("this alarm was not accepted in the last 30 days")
        }
    }

    /// Late readings may yet part the rows of an alarm, so each gets the act.
    private func keep(_ act: AlarmAct, on alarm: Alarm) async throws(StoreError) -> AlarmAnswer {
        for twin in alarm.twins { _ = try await desk.act(act, on: twin) }
        let answer = try await desk.act(act, on: alarm.id)
        guard case .done(let row) = answer, !alarm.twins.isEmpty else { return answer }
        var shown = try await joined(row) ?? row
        shown.isUnsaved = row.isUnsaved
        return .done(shown)
    }

    /// What the operator has seen, if the list joins several rows of one alarm, as those of two senders.
    private func joined(_ alarm: Alarm) async throws(StoreError) -> Alarm? {
        let rows = try await desk.rows(beside: alarm.alert.episode)
        return Alarm.listed(rows, []).first { $0.id == alarm.id && !$0.twins.isEmpty }
    }

    func relearn(
        _ device: DeviceID, _ metric: Metric?, by name: String
    ) async throws(StoreError) -> Bool {
        guard try await teach(.relearn, of: device, metric) == .done else { return false }
        let what = metric.map { " of \($0)" } ?? ""
        try await store.note(.relearn, of: device, reason: "\(name): what was usual\(what) is forgotten")
        return true
    }

    /// Applies feedback to the alert's series, or to each member of an incident. Done only if all have settled.
    private func teach(_ lesson: OperatorFeedback, about alert: Alert) async throws(StoreError)
        -> OperatorFeedback.Outcome
    {
        var episodes = [alert.episode]
        if alert.episode.kind == .fleet {
            let members = try await IncidentMembers(reader: desk.both, now: clock.instant).episodes(of: alert)
            episodes = members.filter { lesson != .accept || $0.end == nil }
        }
        var outcomes: Set<OperatorFeedback.Outcome> = []
        for series in Set(episodes.map(\.series)) {
            outcomes.insert(try await teach(lesson, of: series.device, series.metric))
        }
        return outcomes.max() ?? .nothing
    }

    /// Sends feedback to all nodes: one of them has the device's state, even while their rings disagree.
    private func teach(
        _ lesson: OperatorFeedback, of device: DeviceID, _ metric: Metric?
    ) async throws(StoreError) -> OperatorFeedback.Outcome {
        let call = FeedbackCall(lesson, device: device, metric: metric)
        let own = (try? await scoring.learn(call))?.outcome
        let answers = await peers.ask(peers.owners, within: Self.lessonPatience) { owner in
            try await peers.scoring(of: owner).learn(call)
        }
        if let best = (answers.given.map(\.answer.outcome) + [own]).compactMap(\.self).max() { return best }
        guard answers.missing.isEmpty else {
            let names = answers.missing.map(\.name).joined(separator: ", ")
            throw StoreError(.unavailable, "no answer from \(names), which may know the device: try again")
        }
        return .nothing
    }
}
