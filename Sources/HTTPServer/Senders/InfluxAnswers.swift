package import HTTPTypes
import Telemetry

extension Answer {
    /// The version that clients of InfluxDB 1 are told. InfluxDB 1.8 also has the write route of InfluxDB 2.
    package static let influxVersion = "1.8.10"

    /// Clients of InfluxDB 1 take an answer without the version for that of a proxy.
    package static let influxHeaders: HTTPFields = {
        var headers: HTTPFields = [.cacheControl: "no-store"]
        if let name = HTTPField.Name("X-Influxdb-Version") { headers[name] = influxVersion }
        return headers
    }()

    /// An error with the members of InfluxDB 1 and 3 (`error`) and of InfluxDB 2 (`code`, `message`).
    /// - Parameter line: The first bad line, counted from 1.
    init(influx problem: Problem, line: Int? = nil) {
        let (status, headers) = problem.forSenders
        // Home Assistant recognises a wrong password by InfluxDB's words.
        let message = (status == .unauthorized ? "authorization failed: " : "") + problem.detail
        var json = JSONWriter()
        json.object { json in
            json.key("error")
            json.value(message)
            json.key("code")
            json.value(Self.influxCode(of: status))
            json.key("message")
            json.value(message)
            if let line {
                json.key("line")
                json.value(line)
            }
        }
        self.init(status, json: json, headers: headers + Self.influxHeaders)
    }

    private static func influxCode(of status: HTTPResponse.Status) -> String {
        switch status.code {
        case 401: "unauthorized"
        case 403: "forbidden"
        case 405: "method not allowed"
        case 413: "request too large"
        case 415: "unsupported media type"
        case 503: "unavailable"
        default: "invalid"
        }
    }
}
