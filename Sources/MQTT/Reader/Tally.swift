import CoreMetrics
import Formats
import MQTTCore
import Ports
import Telemetry

/// Counts what became of messages, and keeps a sample of the last topics that gave no readings.
struct Tally: Sendable {
    private static let sampleBytesMax = 300
    private static let topicBytesMax = 512

    private(set) var counts: [MQTTReaderStatus.Count: UInt64] = [:]
    /// Oldest first.
    private(set) var unmapped: [MQTTReaderStatus.Unmapped] = []
    var presumedCopies = PresumedCopies()

    mutating func add(_ amount: Int, to count: MQTTReaderStatus.Count) { counts[count, default: 0] += UInt64(amount) }

    mutating func note(_ message: MQTTMessage, _ meaning: Meaning, at time: Instant) {
        add(1, to: .messages)
        if meaning.values.hasWrongTime, !meaning.samples.isEmpty { add(1, to: .replacedTimes) }
        guard let (count, reason) = meaning.fault else { return add(meaning.samples.isEmpty ? 1 : 0, to: .ignored) }
        add(1, to: count)
        let topic = Self.cut(message.topic.utf8, to: Self.topicBytesMax)
        let earlier = unmapped.lastIndex { $0.topic == topic }.map { unmapped.remove(at: $0).messages } ?? 0
        if unmapped.count == MQTTReaderStatus.listedMax { unmapped.removeFirst() }
        unmapped.append(
            .init(
                topic: topic, sample: Self.cut(message.payload, to: Self.sampleBytesMax), reason: reason,
                messages: earlier + 1, last: time))
    }

    private static func cut(_ bytes: some Collection<UInt8>, to count: Int) -> String {
        String(decoding: bytes.prefix(count), as: UTF8.self) + (bytes.count > count ? "…" : "")
    }
}

/// The Prometheus metrics of one reader.
struct ReaderMetrics: Sendable {
    static let help = [
        "starling_mqtt_connected": "1 while this node holds the reader's connection to the broker.",
        "starling_mqtt_total": "MQTT messages and readings, by the counts of GET /mqtt.",
    ]

    private let connected: Gauge
    private let totals: [(MQTTReaderStatus.Count, Counter)]
    private var exported: [MQTTReaderStatus.Count: UInt64] = [:]

    init(number: Int) {
        let reader = ("reader", "\(number)")
        connected = Gauge(label: "starling_mqtt_connected", dimensions: [reader])
        totals = MQTTReaderStatus.Count.allCases.map {
            ($0, Counter(label: "starling_mqtt_total", dimensions: [reader, ("count", $0.rawValue)]))
        }
    }

    mutating func export(_ status: MQTTReaderStatus) {
        connected.record(status.version == nil ? 0 : 1)
        for (count, total) in totals {
            // A counter never falls, though `repeated` can.
            let (old, new) = (exported[count, default: 0], status.counts[count, default: 0])
            guard old < new else { continue }
            total.increment(by: new - old)
            exported[count] = new
        }
    }
}
