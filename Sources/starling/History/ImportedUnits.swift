import Formats
import HTTPClient
import Telemetry

/// Gives imported series the units that their files name, unless the node has a unit for them already.
enum ImportedUnits {
    private struct Device: Decodable {
        struct Named: Decodable {
            let type: String
            let unit: String?
        }

        enum CodingKeys: String, CodingKey {
            case id = "device_id"
            case metrics
        }

        let id: String
        let metrics: [Named]?
    }

    /// The units that the node lacks. Warns of those that differ from the node's.
    /// - Parameter mayJoin: Whether the user has named the metrics. Otherwise a clearly different unit stops the import.
    static func missing(of entries: [SeriesCatalog.Entry], at url: String, mayJoin: Bool) async throws -> [Series:
        String]
    {
        var units = Dictionary(entries.compactMap { entry in entry.unit.map { (entry.series, $0) } }) { first, _ in
            first
        }
        guard !units.isEmpty, case (200, let body) = try await NodeClient.get("/names", from: url) else { return units }
        var differing: [String] = []
        for device in try NodeClient.decode([Device].self, body, from: url) {
            for metric in device.metrics ?? [] {
                let series = Series(device: DeviceID(unchecked: device.id), metric: Metric(unchecked: metric.type))
                if !mayJoin, let question = ImportClashes.question(of: series, units[series], from: metric.unit) {
                    throw Failure(question)
                }
                guard let known = metric.unit,
                    let difference = ImportClashes.difference(
                        of: series, units.removeValue(forKey: series), from: known)
                else { continue }
                differing.append(difference)
            }
        }
        if let warning = ImportClashes.warning(ofUnits: differing) { StandardError.put("\(warning)") }
        return units
    }

    /// A refusal is only a warning, because the readings are imported either way.
    static func set(_ units: [Series: String], at url: String) async throws {
        let bar = StepBar(steps: 1)
        defer { bar.end() }
        for (done, (series, unit)) in units.sorted(by: { $0.key < $1.key }).enumerated() {
            bar.show(done, of: units.count, "setting units")
            let path =
                "/devices/\(ModelsRequest.encoded(series.device.text))/metrics/\(ModelsRequest.encoded(series.metric.text))"
            let (status, body) = try await NodeClient.ask(
                .patch, path, of: url, json: JSONWriter.object { $0.member("unit", unit) })
            guard status != 200 else { continue }
            let reason =
                switch status {
                case 403: "that needs a key with the scope operate"
                case 404, 405: "that needs a node of Starling 0.3 or later"
                default: NodeClient.failure(status, body, from: url).description
                }
            bar.end()
            return StandardError.put("The units of \(units.count - done) series were not set: \(reason)")
        }
    }
}
