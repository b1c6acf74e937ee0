import Formats
import Gate
import HTTPAPI
import HTTPTypes
import NIOCore
import Ports
import Telemetry
import Testing

@testable import APIKit

/// Values in = stored + dropped by a rule + listed, for drawn bodies of every way in.
@Suite struct EveryValueTests {
    private struct Drawing {
        var random: SeededGenerator
        /// The number of values drawn so far.
        var count = 0

        mutating func one(of choices: [String]) -> String { choices[random.draw(below: choices.count)] }
        mutating func key() -> String {
            one(of: ["t", "mode", "id", "junk", "time", "value", "state", "history", "rssi"])
        }

        mutating func value(of choices: [String]) -> String {
            count += 1
            return one(of: choices)
        }

        mutating func list(_ separator: String = ",", _ item: (inout Drawing) -> String) -> String {
            (0...random.draw(below: 4)).map { _ in item(&self) }.joined(separator: separator)
        }

        mutating func scalar() -> String {
            value(
                of: ["4.5", "true", "null", "1795359000"]
                    + ["open", "heat", "21,5", "1,234", "3 °F", "3 °C", "", "a b c d"].map { "\"\($0)\"" })
        }

        mutating func object(depth: Int = 0) -> String {
            "{"
                + list { drawing in
                    let (key, kind) = (drawing.key(), depth > 2 ? 0 : drawing.random.draw(below: 5))
                    if kind < 3 { return "\"\(key)\":" + drawing.scalar() }
                    let inner =
                        kind == 3
                        ? drawing.object(depth: depth + 1) : "[" + drawing.list { $0.object(depth: depth + 1) } + "]"
                    return "\"\(key)\":" + inner
                } + "}"
        }

        mutating func body(for route: String) -> [UInt8] {
            switch route {
            case "/data":
                let metrics = list { drawing in
                    let member = drawing.value(of: [
                        #""value":4"#, #""value":"x""#, #""state":"heat""#, #""state":5"#, #""value":4,"unit":"W""#,
                    ])
                    return #"{"type":"\#(drawing.key())",\#(member)}"#
                }
                return Array(#"{"device_id":"d","metrics":[\#(metrics)]}"#.utf8)
            case "/write":
                let lines = list("\n") { drawing in
                    let head = drawing.one(of: ["junk,host=d", "m,host=d,source=e", "°C,domain=sensor,entity_id=d"])
                    let fields = drawing.list {
                        $0.key() + "=" + $0.value(of: ["1", "nan", "t", #""open""#, #""a b c d""#, #""""#])
                    }
                    return head + " " + fields + drawing.one(of: ["", "", " 5"])
                }
                return Array(lines.utf8)
            case "/v1/metrics":
                let metrics = list { drawing in
                    let points = drawing.list {
                        $0.value(of: [#"{"asDouble":1}"#, #"{"flags":1}"#, "{}", #"{"asInt":1,"timeUnixNano":5}"#])
                    }
                    let (kind, unit) = (
                        drawing.one(of: ["gauge", "histogram"]), drawing.one(of: ["Cel", "[degF]", "By"])
                    )
                    return #"{"name":"\#(drawing.key())","unit":"\#(unit)","\#(kind)":{"dataPoints":[\#(points)]}}"#
                }
                return Array(#"{"resourceMetrics":[{"scopeMetrics":[{"metrics":[\#(metrics)]}]}]}"#.utf8)
            case "/api/v1/write": return remoteWrite()
            case "/ingest/ttn?device=d": return Array(#"{"uplink_message":{"decoded_payload":\#(object())}}"#.utf8)
            case "/ingest/chirpstack?device=d": return Array(#"{"object":\#(object())}"#.utf8)
            case "/ingest/ecowitt?device=d":
                return Array(list("&") { $0.key() + "=" + $0.value(of: ["1.5", "", "a+b+c+d"]) }.utf8)
            default: return Array(object().utf8)
            }
        }

        /// One series, as a Snappy block of one literal.
        private mutating func remoteWrite() -> [UInt8] {
            func field(_ number: UInt8, _ bytes: [UInt8]) -> [UInt8] { [number << 3 | 2, UInt8(bytes.count)] + bytes }
            let name = one(of: ["up", "t", "junk", "ALERTS", "scrape_x", "a_bucket"])
            var series = field(1, field(1, Array("__name__".utf8)) + field(2, Array(name.utf8)))
            for _ in 0...random.draw(below: 4) {
                let number = Double(value(of: ["0", "1", "nan"])) ?? 0
                let time: [UInt8] = random.draw(below: 3) == 0 ? [1] : [0x80, 0x80, 0x80, 0x80, 0x80, 0x30]
                series += field(
                    2, [0x09] + withUnsafeBytes(of: number.bitPattern.littleEndian) { Array($0) } + [0x10] + time)
            }
            let body = field(1, series)
            return [UInt8(body.count), 60 << 2, UInt8(body.count - 1)] + body
        }
    }

    private let node = FakeNode()

    private func makeDroppingAPI() async throws -> HTTPAPI {
        let rule = [DeviceID(unchecked: "*"): [NameField.roleRule(Metric(unchecked: "*junk*")): "dropped"]]
        _ = try await node.rename(NameChange(by: .person("anna"), rule))
        return try makeAPI(node) { $0.seriesMax = 20 }
    }

    /// No drawn value is the word with which the node itself ends a state.
    private var accounted: Int {
        let (state, own) = (node.now, StateWord.number(of: StateWord.measuring))
        let stored = state.batches.reduce(0) { sum, batch in sum + (0..<batch.count).count { batch[$0].value != own } }
        return stored + state.rejections.reduce(0) { $0 + $1.readings }
    }

    @Test(arguments: [
        "/data", "/write", "/v1/metrics", "/api/v1/write", "/ingest/json?device=d", "/ingest/ttn?device=d",
        "/ingest/chirpstack?device=d", "/ingest/ecowitt?device=d",
    ])
    func overHTTP(route: String) async throws {
        try await makeDroppingAPI().withClient { client in
            var drawing = Drawing(random: SeededGenerator(seed: 36))
            let type = route == "/api/v1/write" ? "application/x-protobuf" : "application/json"
            for _ in 0..<200 {
                let body = drawing.body(for: route)
                _ = try await client.execute(
                    uri: route, method: .post, headers: [.contentType: type], body: ByteBuffer(bytes: body))
                try #require(accounted == drawing.count, "\(String(decoding: body, as: UTF8.self))")
            }
        }
        #expect(!node.now.batches.isEmpty && Set(node.now.rejections.map(\.outcome)).contains(.dropped))
    }

    @Test(arguments: [
        Sender.Form.plain, .tasmota, .esphome, .zigbee2mqtt, .statestream, .shellyStatus, .shellyFirst, .collectd,
    ])
    func fromABroker(form: Sender.Form) async throws {
        let sink = try await makeDroppingAPI().sink
        var drawing = Drawing(random: SeededGenerator(seed: 36))
        for _ in 0..<200 {
            let text = drawing.object()
            let payload = try #require(JSONTree(payload: Array(text.utf8)))
            let gate = sink.gate(of: .anonymous, rating: .eachMessage)
            var writer = SampleWriter(receivedAt: FakeNode.start, through: gate, stamp: node.receiptTime)
            writer.write(PayloadValues(payload, from: Sender(form, device: "d", type: "a"), receivedAt: FakeNode.start))
            sink.deliver(
                writer.finish(), through: gate, from: { "mqtt" }, execute: { $0() }, done: { _ in gate.release() })
            try #require(accounted == drawing.count, "\(text)")
        }
        #expect(!node.now.batches.isEmpty)
    }
}
