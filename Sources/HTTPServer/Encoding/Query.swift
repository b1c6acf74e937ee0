import Ports
package import Telemetry

/// The parameters of a query string. Each is validated on access, and errors name the parameter.
package struct Query {
    private var values: [(name: String, value: String)] = []

    package init(_ text: Substring) throws(Problem) {
        guard !text.isEmpty else { return }
        let parts = text.split(separator: "&", omittingEmptySubsequences: true)
        guard parts.count <= HTTPLimits.queryParametersMax else {
            throw .badRequest("a query may have at most \(HTTPLimits.queryParametersMax) parameters")
        }
        for part in parts {
            let name = part.prefix { $0 != "=" }
            let value = part.dropFirst(name.count + 1)
            guard let name = PercentCoding.decode(name, plusIsSpace: true) else {
                throw .badRequest("the name of a query parameter is not percent-encoded UTF-8")
            }
            guard let value = PercentCoding.decode(value, plusIsSpace: true) else {
                throw .badParameter(name, "is not percent-encoded UTF-8")
            }
            guard !values.contains(where: { $0.name == name }) else {
                throw .badParameter(name, "is given twice")
            }
            values.append((name, value))
        }
    }

    package func text(_ name: String) -> String? {
        values.first { $0.name == name }?.value
    }

    package func flag(_ name: String) throws(Problem) -> Bool {
        switch text(name) {
        case nil, "false", "0": false
        case "true", "1": true
        default: throw .badParameter(name, "must be true or false")
        }
    }

    package func integer(_ name: String, in range: ClosedRange<Int>) throws(Problem) -> Int? {
        guard let text = text(name) else { return nil }
        guard let value = Int(text), range.contains(value) else {
            throw .badParameter(name, "must be a whole number from \(range.lowerBound) to \(range.upperBound)")
        }
        return value
    }

    package func device(_ name: String = "device_id") throws(Problem) -> DeviceID? {
        guard let text = text(name) else { return nil }
        guard let device = DeviceID(text) else {
            throw .badParameter(name, "must be 1 to \(DeviceID.utf8CountMax) bytes without control characters")
        }
        return device
    }

    package func metric(_ name: String = "type") throws(Problem) -> Metric? {
        guard let text = text(name) else { return nil }
        guard let metric = Metric(text) else {
            throw .badParameter(name, "must be 1 to \(Metric.utf8CountMax) bytes without control characters")
        }
        return metric
    }

    package func result(_ name: String = "result") throws(Problem) -> ScoreResult? {
        guard let text = text(name) else { return nil }
        guard let result = ScoreResult(name: text) else {
            let names = ScoreResult.allCases.map(\.name).joined(separator: ", ")
            throw .badParameter(name, "must be one of \(names)")
        }
        return result
    }

    /// A time as in a reading: RFC 3339 or ISO 8601 with an offset, or a number since 1970.
    package func instant(_ name: String) throws(Problem) -> Instant? {
        guard let text = text(name) else { return nil }
        if let instant = Instant(iso8601: text, plusMayBeSpace: true) { return instant }
        if let number = Double(text), let instant = Instant(epoch: number) { return instant }
        throw .badParameter(name, "must be RFC 3339 (2026-11-22T15:04:05Z) or seconds since 1970")
    }
}
