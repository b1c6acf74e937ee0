import Core
import HTTPTypes
import Telemetry

/// `GET /alarms`: the current alarms and whether they are acknowledged.
extension Handlers {
    func getAlarms(_ call: Call) async throws -> Answer {
        let parameters = try call.query()
        let from = try parameters.instant("from") ?? .distantPast
        let to = try parameters.instant("to") ?? .distantFuture
        guard from <= to else { throw Problem.badParameter("from", "must not be later than `to`") }
        let states = try Self.states(parameters)
        let cause = try Self.cause(parameters)
        var query = AlarmQuery(
            from: from, to: to, device: try parameters.device(), limit: HTTPLimits.alarmsMax)
        query.kind = cause?.kind
        query.acceptedSince = try acceptedSince(parameters)
        var alarms: [Alarm]
        do {
            alarms = try await node.alarms(query, in: states)
        } catch {
            throw problem(of: error)
        }
        if let cause { alarms.removeAll { $0.alert.causeName != cause.rawValue } }
        alarms = await node.detailed(alarms)
        let now = node.receiptTime()
        var json = JSONWriter(capacity: 64 + alarms.count * 400)
        json.array(alarms) { $0.write($1, at: now) }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    private static func states(_ parameters: Query) throws(Problem) -> Set<Alarm.State> {
        if parameters.text("state") == nil, try parameters.flag("accepted") { return Set(Alarm.State.allCases) }
        guard let text = parameters.text("state") else { return Set(Alarm.State.allCases).subtracting([.ended]) }
        var states: Set<Alarm.State> = []
        for name in text.split(separator: ",", omittingEmptySubsequences: false) {
            guard let state = Alarm.State(rawValue: String(name)) else {
                let names = Alarm.State.allCases.map(\.rawValue).joined(separator: ", ")
                throw .badParameter("state", "must be one of \(names), or a comma-separated list of them")
            }
            states.insert(state)
        }
        return states
    }

    private enum Cause: String, CaseIterable {
        case unusual, limit, silence, fleet

        var kind: AnomalyEpisode.Kind {
            switch self {
            case .unusual, .limit: .anomaly
            case .silence: .silence
            case .fleet: .fleet
            }
        }
    }

    private static func cause(_ parameters: Query) throws(Problem) -> Cause? {
        guard let text = parameters.text("cause") else { return nil }
        guard let cause = Cause(rawValue: text) else {
            let names = Cause.allCases.map(\.rawValue).joined(separator: ", ")
            throw .badParameter("cause", "must be one of \(names)")
        }
        return cause
    }
}

extension Alert {
    fileprivate var causeName: String {
        guard episode.kind == .anomaly else { return episode.kind.rawValue }
        return what == .limit ? "limit" : "unusual"
    }
}

extension JSONWriter {
    mutating func write(_ alarm: Alarm, at now: Instant) {
        let (alert, episode) = (alarm.alert, alarm.alert.episode)
        object { json in
            json.key("id")
            json.value(alarm.id.address)
            json.key("cause")
            json.value(alert.causeName)
            json.key("what")
            json.value(alert.what.rawValue)
            json.key("priority")
            json.value(alert.priority.name)
            json.key("state")
            json.value(alarm.state(at: now).rawValue)
            json.key("device_id")
            json.value(episode.series.device.text)
            json.key("type")
            json.value(episode.series.metric.text)
            json.key("devices")
            json.value(alert.devices)
            json.key("start")
            json.value(episode.start)
            json.key("peak")
            json.value(episode.peak)
            json.key("end")
            json.value(alarm.end(at: now))
            json.key("times")
            json.value(alert.times)
            json.key("value")
            json.value(episode.value)
            json.key("usual")
            json.array(episode.usual) { $0.write(usual: $1) }
            json.key("reason")
            json.value(episode.reason)
            json.writeDetails(of: alarm, at: now)
            json.key("muted")
            json.value(alert.fate == .muted)
            json.key("rev")
            json.value(alarm.rev)
        }
    }
}
