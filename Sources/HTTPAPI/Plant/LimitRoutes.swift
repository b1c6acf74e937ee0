import Gate
import HTTPServer
import HTTPTypes
import Plant
import Ports
import Telemetry

/// `/limits`: alarm thresholds that operators set on metrics.
struct LimitRoutes {
    let handlers: Handlers

    func list(_ call: Call) async throws -> Answer {
        if let device = try call.query().device() { return try await LimitReach(handlers: handlers).limits(of: device) }
        let limits = try await handlers.asking { () async throws(StoreError) in
            try await handlers.node.catalogue.limits()
        }
        var json = JSONWriter(capacity: 64 + limits.count * 200)
        let state = handlers.plant.plant
        let covers = await covers(of: limits, in: state)
        json.array(limits) { LimitJSON(state.today($1), covers: covers[$1.id] ?? 0).write(to: &$0) }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func put(_ call: Call) async throws -> Answer {
        let limit = try await limit(try Self.id(of: call), in: call)
        let visible = limit.clauses.insteadOf == nil ? nil : try await (handlers.node as? PlaceView)?.limits()
        let state = try await handlers.plant.change(by: call.caller.name) { draft in
            // An exception may outlast its limit, but a new one with an unknown id is a slip.
            if let id = limit.clauses.insteadOf, !(visible?.contains { $0.id == id } ?? (draft.plant.limit(id) != nil)),
                draft.plant.limit(limit.id)?.clauses.insteadOf != id
            {
                throw JSONObject.bad("instead_of", "must be the id of another limit: /limits lists them")
            }
            draft.put(limit)
        }.plant
        var shown = LimitJSON(state.today(limit), covers: await covers(of: [limit], in: state)[limit.id] ?? 0)
        shown.warning = state.conversionWarnings[limit.id] ?? state.stateWarning(on: limit)
        var json = JSONWriter()
        shown.write(to: &json)
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func delete(_ call: Call) async throws -> Answer {
        let id = try Self.id(of: call)
        try await handlers.plant.change(by: call.caller.name) { draft in
            guard draft.remove(FactKey(AlarmLimit.kind, id)) else {
                throw Problem.notFound("there is no such limit: /limits lists the existing ones")
            }
        }
        return Answer(.noContent)
    }

    /// The limit in a request's body, if the caller may set it.
    func limit(_ id: String, in call: Call) async throws -> AlarmLimit {
        let body = try await handlers.jsonBody(call, bytesMax: HTTPLimits.alarmBodyBytesMax)
        let example = #"{"type":"temperature","devices":"fridge-*","high":8,"for":"10m"}"#
        let limit = try AlarmLimit(id, JSONObject(body, members: AlarmLimit.members, example: example))
        try await handlers.permit { $0.owns(limit) }
        return limit
    }

    /// The number of known series that each limit covers, by its id.
    func covers(of limits: [AlarmLimit], in plant: PlantState) async -> [String: Int] {
        let answers = await SeriesListing.answers(for: plant.devices(under: limits), from: handlers.node.readings)
        return plant.coveredCounts(in: answers)
    }

    private static func id(of call: Call) throws(Problem) -> String {
        guard let id = PercentCoding.decode(call.parameter, plusIsSpace: false), AlarmLimit.isID(id) else {
            throw .badRequest("a limit's id \(AlarmLimit.idRule)")
        }
        return id
    }
}
