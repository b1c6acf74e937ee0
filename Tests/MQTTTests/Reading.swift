import MQTTCore
import Telemetry

@testable import MQTT

extension Interpreter {
    /// 2026-12-18T21:20:00Z.
    static let receivedAt = Instant(microseconds: 1_797_628_800_000_000)

    init(_ topics: String...) throws { self.init(rules: try TopicRules(topics + ["presets"])) }

    @discardableResult
    mutating func read(_ topic: String, _ payload: String, isRetained: Bool = false) -> Meaning {
        meaning(
            of: MQTTMessage(topic, Array(payload.utf8), isRetained: isRetained), receivedAt: Self.receivedAt,
            Moment(microseconds: 0))
    }
}

extension Meaning {
    /// Each reading as `device type=value`, with its unit and time if it has them.
    var lines: [String] {
        samples.map { sample in
            let head = "\(sample.series.device) \(sample.series.metric)=\(sample.word ?? "\(sample.value)")"
            return [head, sample.labels.unit, sample.time?.description].compactMap(\.self).joined(separator: " ")
        }
    }
}
