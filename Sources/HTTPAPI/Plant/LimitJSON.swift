import HTTPServer
import Ports
import Telemetry

extension AlarmLimit {
    static let idRule = "must be 1 to \(idBytesMax) letters, digits, dots, hyphens and underscores"
    static let idleWarning = "this limit covers no series yet: check its type, devices and place"
    static let members =
        ["type", "devices", "place", "low", "high", "is", "hysteresis", "for", "priority"] + LimitClauses.members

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
            hysteresis: hysteresis, patience: patience, priority: priority, clauses: try LimitClauses(body, of: id))
    }
}

/// A limit in an answer.
struct LimitJSON {
    private let limit: AlarmLimit
    private let covers: Int?
    /// For one device: its metrics that the limit covers, and those that it has in another unit.
    var metrics: [Metric]?
    var converted: [ConvertedLimit]?
    var warning: String?

    init(_ limit: AlarmLimit, covers: Int? = nil) { (self.limit, self.covers) = (limit, covers) }

    func write(to json: inout JSONWriter) {
        json.object { json in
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
            limit.clauses.writeMembers(to: &json)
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
