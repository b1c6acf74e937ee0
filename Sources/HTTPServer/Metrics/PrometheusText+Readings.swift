package import Ports
import Telemetry

extension PrometheusText {
    /// A silent series has no value, so that Prometheus marks it as stale. Names are on a series of their own, so that
    /// renaming a device does not start new ones.
    package mutating func write(_ devices: [LatestDevice], names: NameCatalogue) {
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
