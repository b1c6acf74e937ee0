import Formats
import Telemetry

/// Warns of imported metrics that the node has under a nearly equal name.
enum ImportedNames {
    private struct Device: Decodable {
        let types: [String]
    }

    /// Each device costs a request. The devices of one import mostly share their metrics.
    private static let devicesAskedMax = 20

    /// A node that does not answer, or a key that may not read, gives no warning.
    static func warnOfLookalikes(_ series: [Series], at url: String) async {
        var pairs: Set<String> = []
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
            let new = Set(own.map(\.metric.text)).subtracting(known)
            for names in SeriesCatalog.lookalikes(among: known + new) where names.contains(where: known.contains) {
                if let last = names.last, new.contains(last) { pairs.insert("'\(last)' beside '\(names[0])'") }
            }
        }
        guard !pairs.isEmpty else { return }
        StandardError.put(
            "The import starts \(pairs.sorted().abridged). To continue the node's series, pass --value-column COLUMN=METRIC"
        )
    }
}
