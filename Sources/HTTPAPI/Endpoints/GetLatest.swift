import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import Telemetry

/// `GET /latest`: the latest readings of the whole fleet from any node, with an ETag for cheap polling.
extension Handlers {
    func getLatest(_ call: Call) async throws -> Answer {
        let parameters = try call.query()
        var query = LatestQuery()
        query.all = try parameters.flag("all")
        query.device = try parameters.device()
        query.metric = try parameters.metric()
        query.result = try parameters.result()
        let limit = try parameters.integer("limit", in: 1...HTTPLimits.latestLimitMax)
        query.after = try parameters.device("after")
        let names = node.names
        let filter = try NameFilter(parameters, names: names)
        if filter == nil { query.limit = limit }

        let answer = await node.readings.latest(query)
        let tag = entityTag(of: answer, names: names, for: call.queryText)
        var headers: HTTPFields = [.eTag: tag, .cacheControl: "no-cache"]
        if !answer.missing.isEmpty { headers[.partial] = Self.headerList(answer.missing) }
        if Self.matches(tag, call.headers[.ifNoneMatch]) { return Answer(.notModified, headers: headers) }

        var devices = answer.devices
        if var filter {
            devices = Array(
                devices.filter { filter.accepts($0.device, $0.metrics.lazy.map(\.metric)) }.prefix(limit ?? .max))
        }
        headers[.contentType] = MediaType.json
        return Answer(headers: headers, body: .buffer(latestBodies.body(of: devices, names: names)))
    }

    /// The ETag is weak because gzipped and uncompressed responses share it. It covers the query, since a client may
    /// compare the tags of two URLs. It contains nothing node-specific, since a load balancer may send the next request
    /// to another node.
    private func entityTag(of answer: LatestAnswer, names: NameCatalogue, for query: Substring) -> String {
        var hash = FNV1a(seed: names.digest)
        hash.combine(query.utf8)
        for name in answer.missing { hash.combine(name.utf8) }
        return "W/\"\(String(answer.revision, radix: 16))-\(String(hash.value, radix: 16))\""
    }

    /// `If-None-Match` by weak comparison (RFC 9110, 13.1.2).
    static func matches(_ tag: String, _ header: String?) -> Bool {
        guard let header else { return false }
        let opaque = opaqueTag(tag[...])
        return header.split(separator: ",").contains { candidate in
            let candidate = candidate.trimmingSpaces
            return candidate == "*" || opaqueTag(candidate) == opaque
        }
    }

    private static func opaqueTag(_ tag: Substring) -> Substring {
        tag.hasPrefix("W/") ? tag.dropFirst(2) : tag
    }

    /// Joins member names into a header value, replacing disallowed characters with `?`.
    static func headerList(_ names: [String]) -> String {
        names.map { name in
            String(name.unicodeScalars.map { (0x21...0x7E).contains($0.value) && $0 != "," ? Character($0) : "?" })
        }.joined(separator: ", ")
    }
}
