import Gate
import HTTPServer
import HTTPTypes
import Plant
import Ports
import Telemetry

/// `/limits`: alarm thresholds that operators set on metrics.
extension Handlers {
    func getLimits(_ call: Call) async throws -> Answer {
        if let device = try call.query().device() { return try await LimitReach(handlers: self).limits(of: device) }
        let limits = try await asking { () async throws(StoreError) in try await node.catalogue.limits() }
        var json = JSONWriter(capacity: 64 + limits.count * 200)
        let state = plant.plant
        let covers = await covers(of: limits, in: state)
        json.array(limits) { $0.write(state.today($1), covers: covers[$1.id] ?? 0) }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func putLimit(_ call: Call) async throws -> Answer {
        let id = try Self.limitID(of: call)
        let body = try await jsonBody(call, bytesMax: HTTPLimits.alarmBodyBytesMax)
        let limit = try AlarmLimit(
            id,
            JSONObject(
                body, members: AlarmLimit.members,
                example: #"{"type":"temperature","devices":"fridge-*","high":8,"for":"10m"}"#))
        try await permit { $0.owns(limit) }
        let state = try await plant.change(by: call.caller.name) { $0.put(limit) }.plant
        var (json, count) = (JSONWriter(), await covers(of: [limit], in: state)[id] ?? 0)
        json.write(state.today(limit), covers: count, warning: state.conversionWarnings[id])
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func deleteLimit(_ call: Call) async throws -> Answer {
        let id = try Self.limitID(of: call)
        try await plant.change(by: call.caller.name) { draft in
            guard draft.remove(FactKey(AlarmLimit.kind, id)) else {
                throw Problem.notFound("there is no such limit: /limits lists the existing ones")
            }
        }
        return Answer(.noContent)
    }

    /// The number of known series that each limit covers, by its id.
    func covers(of limits: [AlarmLimit], in plant: PlantState) async -> [String: Int] {
        let answers = await SeriesListing.answers(for: plant.devices(under: limits), from: node.readings)
        return plant.coveredCounts(in: answers)
    }

    private static func limitID(of call: Call) throws(Problem) -> String {
        guard let id = PercentCoding.decode(call.parameter, plusIsSpace: false), AlarmLimit.isID(id) else {
            throw .badRequest("a limit's id \(AlarmLimit.idRule)")
        }
        return id
    }
}

extension AlarmLimit {
    static let idRule = "must be 1 to \(idBytesMax) letters, digits, dots, hyphens and underscores"
    static let idleWarning = "this limit covers no series yet: check its type, devices and place"
    static let members = ["type", "devices", "place", "low", "high", "is", "hysteresis", "for", "priority"]

    init(_ id: String, _ body: JSONObject) throws(Problem) {
        guard let metric = try body.metric("type") else { throw JSONObject.bad("type", "is missing") }
        let devices = GlobPattern(escaped: try body.text("devices") ?? "*")
        guard DeviceID(devices.unescaped) != nil else {
            throw JSONObject.bad("devices", "must be a device id, or a pattern in which * matches any text")
        }
        let place = try body.text("place").flatMap { $0.isEmpty ? nil : $0 }
        if let fault = place.flatMap(NameField.place.fault) { throw JSONObject.bad("place", fault) }
        let (low, high) = (try body.number("low"), try body.number("high"))
        let states = try body.states("is") ?? []
        guard (low != nil || high != nil) == states.isEmpty else {
            throw states.isEmpty
                ? JSONObject.bad("high", "or low is required, or `is` with a list of states")
                : JSONObject.bad("is", "cannot be combined with low or high: set two limits")
        }
        if let low, let high, low >= high { throw JSONObject.bad("low", "must be below high") }
        let hysteresis = try body.number("hysteresis")
        if let hysteresis, hysteresis < 0 { throw JSONObject.bad("hysteresis", "must not be negative") }
        var patience = AlarmLimit.patienceUsual
        if let text = try body.text("for") {
            guard let length = text == "0s" ? 0 : Mute.length(text), length <= AlarmLimit.patienceMax else {
                throw JSONObject.bad("for", "must be a duration such as 0s or 10m, at most 7d")
            }
            patience = length
        }
        let name = try body.text("priority") ?? AlarmPriority.medium.name
        guard let priority = AlarmPriority.allCases.first(where: { $0.name == name }) else {
            throw JSONObject.bad("priority", "must be low, medium or high")
        }
        self.init(
            id: id, metric: metric, devices: devices, place: place, low: low, high: high, states: states,
            hysteresis: hysteresis,
            patience: patience, priority: priority)
    }
}

extension JSONWriter {
    mutating func write(
        _ limit: AlarmLimit, covers: Int?, metrics: [Metric]? = nil, converted: [ConvertedLimit]? = nil,
        warning: String? = nil
    ) {
        object { json in
            json.key("id")
            json.value(limit.id)
            json.key("type")
            json.value(limit.metric.text)
            json.key("devices")
            json.value(limit.devices.text)
            json.key("place")
            json.value(limit.place)
            json.key("low")
            json.value(limit.low)
            json.key("high")
            json.value(limit.high)
            if !limit.states.isEmpty { json.member("is", limit.states) }
            json.key("hysteresis")
            json.value(limit.hysteresis)
            json.key("for")
            json.value(Mute.text(limit.patience))
            json.key("priority")
            json.value(limit.priority.name)
            if let metrics { json.member("metrics", metrics.map(\.text)) }
            if let converted {
                json.key("converted")
                json.array(converted) { $1.write(to: &$0) }
            }
            guard let covers else { return }
            json.key("covers")
            json.value(covers)
            if let warning = covers == 0 ? AlarmLimit.idleWarning : warning { json.member("warning", warning) }
        }
    }
}
