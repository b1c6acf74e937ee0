import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `GET /anomalies`: episodes, newest first.
extension Handlers {
    func getAnomalies(_ call: Call) async throws -> Answer {
        let parameters = try call.query()
        let from = try parameters.instant("from") ?? .epoch
        let to = try parameters.instant("to") ?? max(from, latestMoment)
        guard from <= to else { throw Problem.badParameter("from", "must not be later than `to`") }
        var query = AnomalyQuery(
            from: from, to: to, device: try parameters.device(), metric: try parameters.metric(),
            limit: try parameters.integer("limit", in: 1...HTTPLimits.anomaliesMax) ?? HTTPLimits.anomaliesDefault)
        let (names, wantsCSV) = (node.names, try call.wantsCSV())
        query.among = try await selection(parameters, names: names)
        let found = try await asking { () async throws(StoreError) in try await node.archive.anomalies(query) }
        let episodes = wantsCSV ? found.episodes : await node.archive.linked(found.episodes)
        var answer = wantsCSV ? Answer(csvOf: episodes, names: names) : Answer(jsonOf: episodes, names: names)
        answer.headers[.truncated] = found.cutAfter.map { "\($0)" }
        return answer
    }
}

extension Answer {
    fileprivate init(jsonOf episodes: [AnomalyEpisode], names: NameCatalogue) {
        var json = JSONWriter(capacity: 256 + episodes.count * 320)
        json.array(episodes) { $0.write($1, names: names) }
        self.init(json: json, headers: [.cacheControl: "no-store"])
    }
}
