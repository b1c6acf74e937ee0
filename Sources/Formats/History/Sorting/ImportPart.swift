import Foundation
package import Telemetry

/// Some readings of an import, as a node gets them to prepare or to perform an undo (docs/develop/decisions/0062).
///
/// Stores keep `id` and `mark`: never change how they are computed.
package struct ImportPart: Codable, Hashable, Sendable {
    package struct List: Codable, Hashable, Sendable {
        private enum CodingKeys: String, CodingKey {
            case device = "device_id"
            case type, times, values, states
        }

        let device: String
        let type: String
        /// In microseconds, oldest first.
        package internal(set) var times: [Int64] = []
        package internal(set) var values: [Double] = []
        /// For each reading, the word that takes the place of its value.
        package internal(set) var states: [String?]?

        package var series: Series { Series(device: DeviceID(unchecked: device), metric: Metric(unchecked: type)) }

        fileprivate var isValid: Bool {
            DeviceID(device) != nil && Metric(type) != nil && values.count == times.count
                && states?.count ?? times.count == times.count && zip(times, times.dropFirst()).allSatisfy { $0 <= $1 }
                && times.first ?? -1 >= 0 && times.last ?? 0 < 1 << 53
        }
    }

    package static let readingsCountMax = 16_000
    static let listsCountMax = 500
    package static let bytesMax = 4 << 20

    /// Names the whole import.
    let digest: String
    package internal(set) var series: [List] = []

    package var count: Int { series.reduce(0) { $0 + $1.times.count } }

    package var id: String {
        var sum = FNV1a.hash(digest)
        for list in series {
            let seed = Self.seed(of: list.series)
            for (time, value) in zip(list.times, list.values) {
                sum &+= Self.mark(time: time, value: value, seed: seed)
            }
        }
        return String(sum, radix: 16)
    }

    package var span: ClosedRange<Instant> {
        let (first, last) = (series.compactMap(\.times.first).min(), series.compactMap(\.times.last).max())
        return Instant(microseconds: first ?? 0)...Instant(microseconds: last ?? 0)
    }

    package static func seed(of series: Series) -> UInt64 {
        FNV1a.hash(series.metric.text, seed: FNV1a.hash(series.device.text))
    }

    /// A hash that stands for one reading.
    package static func mark(time: Int64, value: Double, seed: UInt64) -> UInt64 {
        SeededGenerator.mixed(SeededGenerator.mixed(seed &+ UInt64(bitPattern: time)) ^ (value + 0).bitPattern)
    }

    package func json() throws -> [UInt8] { Array(try JSONEncoder().encode(self)) }

    /// - Returns: nil unless the bytes are a part within the limits.
    package static func read(json: [UInt8]) -> ImportPart? {
        guard let part = try? JSONDecoder().decode(ImportPart.self, from: Data(json)),
            part.series.allSatisfy(\.isValid),
            (1...listsCountMax).contains(part.series.count), part.count <= readingsCountMax
        else { return nil }
        return part
    }
}
