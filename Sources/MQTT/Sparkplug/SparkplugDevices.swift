import Formats
import Telemetry

/// The devices of one edge node, which is among them.
typealias SparkplugDevices = [DeviceID: SparkplugDevice]

extension SparkplugDevices {
    var birthsDigest: UInt64 { values.reduce(0) { $0 &+ $1.birth.digest &* (FNV1a.hash($1.id.text) | 1) } }

    var withMetrics: Set<DeviceID> { Set(values.lazy.filter(\.hasMetrics).map(\.id)) }

    /// The devices that have values, or may have some that no birth has named.
    func watched(of edge: String) -> [DeviceID] {
        values.filter { $0.hasMetrics || $0.lacksBirth || $0.birth.definitions.isEmpty && $0.id.text != edge }.map(\.id)
    }

    // MARK: In the store

    var valuesTree: JSONTree { .object(values.map { JSONTree.Member(key: $0.id.text, value: $0.valuesTree) }) }

    mutating func adopt(values tree: JSONTree?) {
        for member in tree?.members ?? [] {
            guard let id = DeviceID(member.key) else { continue }
            self[id, default: SparkplugDevice(id, birth: SparkplugBirth())].adopt(values: member.value)
        }
    }
}
