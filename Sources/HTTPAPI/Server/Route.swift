package import HTTPTypes

/// All routes and their methods, used for routing, `405` with `Allow`, and metric labels. A test compares them with
/// `openapi.json`.
package enum Route: Int, CaseIterable, Sendable {
    case dashboard, asset, data, rejected, latest, history, anomalies, devices, device, restore, audit, prune, approve,
        mute
    case alarms, alarmLoad, acknowledgeAlarm, shelveAlarm, unshelveAlarm, acceptAlarm, reopenAlarm
    case unacknowledgeAlarm, usual, refuse
    case limits, limit, relearn
    case mutes, models, model, trainModel, activateModel, shadowModel, rollBackModel, stream
    case names, metricNames, mqtt
    case cluster, health, livez, readyz, metrics, openAPI, session
    case writeV1, writeV2, writeV3, ping, query, influxHealth
    case remoteWrite, otlpMetrics, readingMetrics

    /// The path, with parameters in braces.
    package var template: String {
        switch self {
        case .dashboard: "/"
        case .asset: "/assets/{version}/{file}"
        case .data: "/data"
        case .rejected: "/rejected"
        case .latest: "/latest"
        case .history: "/history"
        case .anomalies: "/anomalies"
        case .devices: "/devices"
        case .device: "/devices/{device_id}"
        case .metricNames: "/devices/{device_id}/metrics/{type}"
        case .names: "/names"
        case .mqtt: "/mqtt"
        case .restore: "/devices/{device_id}/restore"
        case .audit: "/audit"
        case .prune: "/prune"
        case .approve: "/prune/approve"
        case .models: "/models"
        case .model: "/models/{type}"
        case .trainModel: "/models/{type}/train"
        case .activateModel: "/models/{type}/activate"
        case .shadowModel: "/models/{type}/shadow"
        case .rollBackModel: "/models/{type}/rollback"
        case .alarms: "/alarms"
        case .alarmLoad: "/alarms/load"
        case .acknowledgeAlarm: "/alarms/{id}/acknowledge"
        case .unacknowledgeAlarm: "/alarms/{id}/unacknowledge"
        case .usual: "/usual"
        case .refuse: "/prune/refuse"
        case .shelveAlarm: "/alarms/{id}/shelve"
        case .unshelveAlarm: "/alarms/{id}/unshelve"
        case .acceptAlarm: "/alarms/{id}/accept"
        case .reopenAlarm: "/alarms/{id}/reopen"
        case .limits: "/limits"
        case .limit: "/limits/{id}"
        case .relearn: "/devices/{device_id}/relearn"
        case .mute: "/mute"
        case .mutes: "/mutes"
        case .stream: "/stream"
        case .cluster: "/cluster"
        case .health: "/health"
        case .livez: "/livez"
        case .readyz: "/readyz"
        case .metrics: "/metrics"
        case .openAPI: "/openapi.json"
        case .session: "/session"
        case .writeV1: "/write"
        case .writeV2: "/api/v2/write"
        case .writeV3: "/api/v3/write_lp"
        case .ping: "/ping"
        case .query: "/query"
        case .influxHealth: "/influx/health"
        case .remoteWrite: "/api/v1/write"
        case .otlpMetrics: "/v1/metrics"
        case .readingMetrics: "/metrics/readings"
        }
    }

    /// The allowed methods, in the order of `Allow`. Every `GET` route also supports `HEAD`.
    package var methods: [HTTPRequest.Method] {
        switch self {
        case .data, .restore, .approve, .trainModel, .activateModel, .rollBackModel: [.post]
        case .acknowledgeAlarm, .shelveAlarm, .unshelveAlarm, .acceptAlarm, .reopenAlarm, .relearn: [.post]
        case .unacknowledgeAlarm: [.post]
        case .refuse: [.post, .delete]
        case .limit: [.put, .delete]
        case .shadowModel: [.get, .head, .post]
        case .model: [.get, .head, .put]
        case .mute: [.post, .delete]
        case .device: [.get, .head, .patch, .delete]
        case .metricNames: [.patch]
        case .names: [.get, .head, .post]
        case .session: [.get, .head, .post, .delete]
        case .writeV1, .writeV2, .writeV3, .remoteWrite, .otlpMetrics: [.post]
        case .query: [.get, .head, .post]
        default: [.get, .head]
        }
    }

    var takesReadings: Bool {
        switch self {
        case .data, .writeV1, .writeV2, .writeV3, .remoteWrite, .otlpMetrics: true
        default: false
        }
    }

    var allow: String {
        (methods + [.options]).map(\.rawValue).joined(separator: ", ")
    }
}

/// A matched route and its path parameter, still percent-encoded. The handler decodes it once.
struct RouteMatch {
    let route: Route
    var parameter: Substring = ""
    /// The second parameter of `Route.metricNames`.
    var metric: Substring = ""

    init(_ route: Route, parameter: Substring = "") {
        self.route = route
        self.parameter = parameter
    }

    /// - Parameter path: The raw path without the query.
    /// - Returns: nil for an unknown path.
    init?(path: Substring) {
        switch path {
        case "/data": self.init(.data)
        case "/rejected": self.init(.rejected)
        case "/latest": self.init(.latest)
        case "/": self.init(.dashboard)
        case "/history": self.init(.history)
        case "/anomalies": self.init(.anomalies)
        case "/devices": self.init(.devices)
        case "/names": self.init(.names)
        case "/mqtt": self.init(.mqtt)
        case "/audit": self.init(.audit)
        case "/prune": self.init(.prune)
        case "/prune/approve": self.init(.approve)
        case "/prune/refuse": self.init(.refuse)
        case "/usual": self.init(.usual)
        case "/models": self.init(.models)
        case "/alarms": self.init(.alarms)
        case "/alarms/load": self.init(.alarmLoad)
        case "/limits": self.init(.limits)
        case "/mute": self.init(.mute)
        case "/mutes": self.init(.mutes)
        case "/stream": self.init(.stream)
        case "/cluster": self.init(.cluster)
        case "/health": self.init(.health)
        case "/livez": self.init(.livez)
        case "/readyz": self.init(.readyz)
        case "/metrics": self.init(.metrics)
        case "/openapi.json": self.init(.openAPI)
        case "/session": self.init(.session)
        case "/write", "/influx/write": self.init(.writeV1)
        case "/api/v2/write", "/influx/api/v2/write": self.init(.writeV2)
        case "/api/v3/write_lp", "/influx/api/v3/write_lp": self.init(.writeV3)
        case "/ping", "/influx/ping": self.init(.ping)
        case "/query", "/influx/query": self.init(.query)
        case "/influx/health": self.init(.influxHealth)
        case "/api/v1/write": self.init(.remoteWrite)
        case "/v1/metrics": self.init(.otlpMetrics)
        case "/metrics/readings": self.init(.readingMetrics)
        default:
            if let parameter = Self.rest(of: path, after: "/devices/"), let match = Self.device(parameter) {
                self = match
            } else if let parameter = Self.rest(of: path, after: "/models/"), let match = Self.model(parameter) {
                self = match
            } else if let parameter = Self.rest(of: path, after: "/alarms/"), let match = Self.alarm(parameter) {
                self = match
            } else if let parameter = Self.rest(of: path, after: "/limits/"), !parameter.utf8.contains(0x2F) {
                self.init(.limit, parameter: parameter)
            } else if let parameter = Self.rest(of: path, after: "/assets/") {
                self.init(.asset, parameter: parameter)
            } else {
                return nil
            }
        }
    }

    /// A `/` within a device ID is percent-encoded, so a literal slash ends the ID.
    private static func device(_ parameter: Substring) -> RouteMatch? {
        guard let slash = parameter.utf8.firstIndex(of: 0x2F) else { return RouteMatch(.device, parameter: parameter) }
        guard slash > parameter.startIndex else { return nil }
        switch parameter[slash...] {
        case "/restore": return RouteMatch(.restore, parameter: parameter[..<slash])
        case "/relearn": return RouteMatch(.relearn, parameter: parameter[..<slash])
        default:
            guard let metric = rest(of: parameter[slash...], after: "/metrics/"), !metric.utf8.contains(0x2F) else {
                return nil
            }
            var match = RouteMatch(.metricNames, parameter: parameter[..<slash])
            match.metric = metric
            return match
        }
    }

    /// The action follows the last slash, because IDs from webhooks and `/anomalies` contain slashes.
    private static func alarm(_ parameter: Substring) -> RouteMatch? {
        guard let slash = parameter.utf8.lastIndex(of: 0x2F), slash > parameter.startIndex else { return nil }
        let id = parameter[..<slash]
        switch parameter[slash...] {
        case "/acknowledge": return RouteMatch(.acknowledgeAlarm, parameter: id)
        case "/unacknowledge": return RouteMatch(.unacknowledgeAlarm, parameter: id)
        case "/shelve": return RouteMatch(.shelveAlarm, parameter: id)
        case "/unshelve": return RouteMatch(.unshelveAlarm, parameter: id)
        case "/accept": return RouteMatch(.acceptAlarm, parameter: id)
        case "/reopen": return RouteMatch(.reopenAlarm, parameter: id)
        default: return nil
        }
    }

    private static func model(_ parameter: Substring) -> RouteMatch? {
        guard let slash = parameter.utf8.firstIndex(of: 0x2F) else { return RouteMatch(.model, parameter: parameter) }
        guard slash > parameter.startIndex else { return nil }
        let type = parameter[..<slash]
        switch parameter[slash...] {
        case "/train": return RouteMatch(.trainModel, parameter: type)
        case "/activate": return RouteMatch(.activateModel, parameter: type)
        case "/shadow": return RouteMatch(.shadowModel, parameter: type)
        case "/rollback": return RouteMatch(.rollBackModel, parameter: type)
        default: return nil
        }
    }

    private static func rest(of path: Substring, after prefix: String) -> Substring? {
        guard path.utf8.starts(with: prefix.utf8), path.utf8.count > prefix.utf8.count else { return nil }
        return path[path.utf8.index(path.startIndex, offsetBy: prefix.utf8.count)...]
    }
}

/// A request target such as `/devices/a%2Fb?x=1`, split into path and query without decoding.
struct RequestTarget {
    let path: Substring
    let query: Substring

    init(_ target: String) {
        var rest = target[...]
        if !rest.utf8.starts(with: "/".utf8) { rest = Self.withoutAuthority(rest) }
        if let fragment = rest.utf8.firstIndex(of: 0x23) { rest = rest[..<fragment] }
        if let mark = rest.utf8.firstIndex(of: 0x3F) {
            path = rest[..<mark]
            query = rest[rest.utf8.index(after: mark)...]
        } else {
            path = rest
            query = ""
        }
    }

    /// Strips the scheme and host from the absolute form that proxies use, `http://host/path`.
    private static func withoutAuthority(_ target: Substring) -> Substring {
        let afterScheme = target.utf8.drop { (0x61...0x7A).contains($0 | 0x20) }
        guard afterScheme.starts(with: "://".utf8) else { return target }
        let rest = afterScheme.dropFirst(3).drop { !"/?#".utf8.contains($0) }
        return rest.first == 0x2F ? Substring(rest) : "/"
    }
}
