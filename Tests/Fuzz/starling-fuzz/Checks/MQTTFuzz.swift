import Formats
import MQTTCore
import Telemetry

#if !FUZZING
    @testable import MQTT
#endif

/// Fuzzes a broker's bytes through the decoder, the session and the presets. The packets must not depend on how the bytes
/// are cut into reads, acknowledgements must follow the order of arrival, and every reading must be valid.
enum MQTTFuzz: FuzzCheck {
    static let rules: TopicRules = {
        do { return try TopicRules(["plant/{device}/{type}", "presets"]) } catch { preconditionFailure("\(error)") }
    }()
    static let receivedAt = Instant(microseconds: 1_800_000_000_000_000)

    static func packets(_ reads: [[UInt8]], _ version: MQTTVersion) -> [BrokerPacket] {
        var decoder = PacketDecoder(version)
        var packets: [BrokerPacket] = []
        for bytes in reads {
            decoder.append(bytes)
            do { while let packet = try decoder.next() { packets.append(packet) } } catch { break }
        }
        return packets
    }

    /// - Returns: the packet ids that the session acknowledged.
    static func acknowledged(_ reads: [[UInt8]], _ version: MQTTVersion) -> [UInt16] {
        var session = MQTTSession(login: MQTTLogin(clientID: "c"), seed: 1)
        var ids: [UInt16] = []
        var events: [SessionEvent] = [
            .want([Subscription("#")]), .tick(isReader: true), .tick(isReader: true), .opened(link: 1),
        ]
        if version == .v3 { events += [.closed(link: 1, trouble: nil), .opened(link: 2)] }
        events += reads.map { .received(link: version == .v3 ? 2 : 1, $0) }
        var waiting = events[...]
        var now = Moment(microseconds: 0)
        while let event = waiting.popFirst() {
            now = now.advanced(byMicroseconds: 1_000_000)
            for effect in session.handle(event, at: now) {
                if case .ingest = effect { waiting.insert(.ingested(.done), at: waiting.startIndex) }
                guard case .send(_, let sent, _) = effect else { continue }
                for case .puback(let id) in sent { ids.append(id) }
            }
        }
        return ids
    }

    /// Reads the bytes as each kind of Sparkplug payload. A next reader must know all that this one has stored.
    static func checkSparkplug(_ payload: [UInt8]) {
        var interpreter = Interpreter(rules: rules)
        var samples: [Sample] = []
        for topic in ["NDATA/e", "NBIRTH/e", "NDEATH/e", "DBIRTH/e/d", "DDATA/e/d"] {
            let message = MQTTMessage("spBv1.0/g/" + topic, payload)
            samples += interpreter.meaning(of: message, receivedAt: receivedAt, Moment(microseconds: 0)).samples
        }
        let later = Moment(microseconds: 2 * SparkplugDevice.repeatPeriod)
        samples += interpreter.sparkplug.chores(mayCommand: true, at: receivedAt, later).values.samples
        for sample in samples {
            precondition(sample.value.isFinite && Metric(sample.series.metric.text) != nil, "\(sample)")
        }
        let records = interpreter.sparkplug.takeRecords(later)
        var next = Sparkplug()
        next.adopt(records)
        for id in ["g/e", "g/e/d"].map(DeviceID.init(unchecked:)) {
            precondition(next.record(of: id) == records.births[id.text] ?? "", "\(records)")
        }
    }

    static func run(_ bytes: UnsafeRawBufferPointer) {
        guard let (first, rest) = bytes.divided() else { return }
        checkSparkplug(Array(rest))
        let (version, size) = (first & 1 == 0 ? MQTTVersion.v3 : .v5, Int(first >> 1) + 1)
        let reads = stride(from: 0, to: rest.count, by: size).map { Array(rest[$0..<min(rest.count, $0 + size)]) }
        let whole = packets([Array(rest)], version)
        precondition(packets(reads, version) == whole, "reads of \(size) bytes give other packets")
        var interpreter = Interpreter(rules: rules)
        var ids: [UInt16] = []
        for case .publish(let message) in whole {
            if let id = message.id { ids.append(id) }
            let meaning = interpreter.meaning(of: message, receivedAt: receivedAt, Moment(microseconds: 0))
            precondition(meaning.samples.isEmpty || !message.isRetained, "a retained value counts as news")
            for sample in meaning.samples + meaning.possibleRepeats {
                precondition(sample.value.isFinite, "\(sample)")
                precondition(
                    DeviceID(sample.series.device.text) != nil && Metric(sample.series.metric.text) != nil, "\(sample)")
            }
        }
        precondition(interpreter.discovery.topics.allSatisfy(TopicPattern.isFilter), "\(interpreter.discovery.topics)")
        precondition(ids.starts(with: acknowledged(reads, version)), "acknowledgements are out of order")
    }
}
