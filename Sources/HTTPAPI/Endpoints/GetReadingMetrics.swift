import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import Telemetry

/// `GET /metrics/readings`: the latest values and scores of the whole fleet, for Prometheus to scrape.
///
/// It is apart from `/metrics`, whose number of series must not grow with the fleet.
extension Handlers {
    func getReadingMetrics(_ call: Call) async throws -> Answer {
        let parameters = try call.query()
        let limit = try parameters.integer("limit", in: 1...HTTPLimits.scrapedMax) ?? HTTPLimits.scrapedDefault
        let names = node.names
        var selector = try SeriesSelector(parameters, names: names)
        var query = LatestQuery()
        query.all = true
        let answer = await node.readings.latest(query)
        var (shown, room, omitted) = ([LatestDevice](), limit, 0)
        for var device in answer.devices {
            let chosen = Set(selector.select(device.device, device.metrics.map(\.metric)))
            device.metrics = Array(device.metrics.filter { chosen.contains($0.metric) }.prefix(room))
            room -= device.metrics.count
            omitted += chosen.count - device.metrics.count
            if !device.metrics.isEmpty { shown.append(device) }
        }
        var text = PrometheusText()
        text.write(shown, names: names)
        text.single(
            "starling_scrape_series_omitted", .gauge, help: "Series that this scrape left out because of `limit`.",
            Double(omitted))
        text.single(
            "starling_scrape_nodes_missing", .gauge, help: "Nodes whose devices this scrape lacks.",
            Double(answer.missing.count))
        return Answer(
            headers: [.contentType: MediaType.prometheus, .cacheControl: "no-store"], body: .buffer(text.buffer))
    }
}
