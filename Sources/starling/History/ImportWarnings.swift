import Formats
import Telemetry

/// Warns of what an import meets on the node.
enum ImportWarnings {
    private struct Device: Decodable {
        let types: [String]
    }

    private struct Pruning: Decodable {
        enum CodingKeys: String, CodingKey { case keptFrom = "kept_from" }

        let keptFrom: String?
    }

    /// Each device costs a request. The devices of one import mostly share their metrics.
    private static let devicesAskedMax = 20

    static func warnOfRetention(from first: Instant, at url: String) async {
        guard case (200, let body)? = try? await NodeClient.get("/prune?limit=1", from: url),
            let text = try? NodeClient.decode(Pruning.self, body, from: url).keptFrom,
            let warning = ImportClashes.warning(ofFirst: first, keptFrom: Instant(rfc3339: text))
        else { return }
        StandardError.put("\(warning)")
    }

    /// Finds imported metrics that the node has under a nearly equal name.
    /// A node that does not answer, or a key that may not read, gives no warning.
    static func warnOfLookalikes(_ series: [Series], at url: String) async {
        var pairs: [String] = []
        for (device, own) in Dictionary(grouping: series, by: \.device).sorted(by: { $0.key < $1.key }).prefix(
            devicesAskedMax)
        {
            guard
                let (status, body) = try? await NodeClient.get(
                    "/devices/\(ModelsRequest.encoded(device.text))", from: url)
            else { break }
            guard status == 200, let known = try? NodeClient.decode(Device.self, body, from: url).types else {
                continue
            }
            pairs += ImportClashes.lookalikes(among: own.map(\.metric.text), beside: known)
        }
        if let warning = ImportClashes.warning(ofLookalikes: pairs) { StandardError.put("\(warning)") }
    }
}
