import Formats
import Telemetry

/// The hash of a value, and a time at which a metric is said to have had it.
struct SparkplugMark: Sendable {
    let hash: UInt64
    let time: Instant

    static func hash(of sample: Sample) -> UInt64 { sample.word.map { FNV1a.hash($0) } ?? sample.value.bitPattern }
}

/// By the names of a device's metrics.
typealias SparkplugMarks = [String: SparkplugMark]

extension SparkplugMarks {
    var marksTree: JSONTree {
        .array(map { ["name": .text($0), "hash": .whole($1.hash), "time": .whole($1.time.microseconds)] })
    }

    init(marks tree: JSONTree?) {
        self.init()
        for one in tree?.elements ?? [] {
            guard let name = one["name"]?.text, let hash = one["hash"]?.bits else { continue }
            self[name] = SparkplugMark(hash: hash, time: one["time"]?.instant ?? .distantPast)
        }
    }
}
