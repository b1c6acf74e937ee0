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
        let answer = await node.latest(query)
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

extension PrometheusText {
    /// A silent series has no value, so that Prometheus marks it as stale. Names are on a series of their own, so that
    /// renaming a device does not start new ones.
    fileprivate mutating func write(_ devices: [LatestDevice], names: NameCatalogue) {
        let series = devices.flatMap { device in
            device.metrics.filter { !$0.isSilent }.map {
                (labels: Self.labels([("device", device.device.text), ("type", $0.metric.text)]), latest: $0)
            }
        }
        family("starling_reading", .gauge, help: "The latest value of a series.")
        for (labels, latest) in series { sample("starling_reading", labels: labels, latest.value) }
        family("starling_anomaly_score", .gauge, help: "The latest score of a series, 0 to 1; 0.5 is the alarm line.")
        for (labels, latest) in series { sample("starling_anomaly_score", labels: labels, latest.verdict.score) }
        family("starling_device_silent", .gauge, help: "1 if a device has paused for longer than it usually does.")
        for device in devices {
            let labels = Self.labels([("device", device.device.text)])
            sample("starling_device_silent", labels: labels, device.isSilent ? 1 : 0)
        }
        family("starling_device_info", .gauge, help: "The name and the place of a device, as labels.")
        for device in devices.map(\.device) {
            let own = names[device]
            let labels = [("device", device.text), ("name", own.name ?? device.text), ("place", own.place ?? "")]
            sample("starling_device_info", labels: Self.labels(labels), 1)
        }
    }
}
