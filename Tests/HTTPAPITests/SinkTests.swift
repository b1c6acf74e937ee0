import Formats
import Foundation
import Gate
import HTTPAPI
import HTTPTypes
import NIOCore
import PlantKit
import Ports
import Telemetry
import Testing

@testable import APIKit

/// What becomes of the values that arrive: states, roles, units, former names, and the list of the rest.
@Suite struct SinkTests {
    private let node = FakeNode()
    private let api: HTTPAPI

    init() throws { api = try makeAPI(node) }

    @discardableResult
    private func ask(_ method: HTTPRequest.Method, _ target: String, _ body: String? = nil) async throws -> TestResponse
    {
        let response = try await api.withClient { client in
            try await client.execute(
                uri: target, method: method, headers: [.contentType: "application/json"],
                body: body.map { ByteBuffer(string: $0) })
        }
        try await api.sink.flush()
        return response
    }

    /// Each stored reading as `device type=value`, with the word of a state.
    private var stored: [String] {
        node.now.batches.flatMap { batch in
            (0..<batch.count).map { batch[$0] }.map {
                "\($0.series.device) \($0.series.metric)=\(node.names.states(of: $0.series)[$0.value] ?? "\($0.value)")"
            }
        }
    }

    private func listed(_ outcome: Rejection.Outcome) -> [Rejection] {
        node.now.rejections.filter { $0.outcome == outcome }
    }

    @Test func wordsAreStatesUpToTheirLimit() async throws {
        try await ask(
            .post, "/ingest/json?device=d",
            #"[{"m":"off"},{"m":"normal"},{"m":"HEAT"},{"m":"heat"},{"m":"a pump has stopped"}]"#)
        #expect(stored == ["d m=off", "d m=normal", "d m=HEAT", "d m=HEAT"])
        #expect(listed(.unread).map(\.sample) == ["a pump has stopped"])
        let states = (0..<40).map { #"{"type":"m","state":"s\#($0)"}"# }.joined(separator: ",")
        let answer = try await ask(.post, "/data", #"{"device_id":"d","metrics":[\#(states)]}"#).object
        #expect(answer["accepted"] as? Int == StateWord.countMax - 3 && answer["rejected"] as? Int == 11)
        let limit = AlarmLimit(id: "l", metric: Metric(unchecked: "m"), low: nil, high: nil, states: ["Over-heat"])
        #expect(try await node.put(limit, by: ""))
        try await ask(.post, "/ingest/json?device=d", #"[{"m":"over heat"},{"m":"idle"}]"#)
        #expect(stored.last == "d m=over heat" && listed(.unread).last?.sample == "idle")
    }

    @Test(arguments: ["error", "offline", "open"])
    func aWordAmongNumbersGetsASeriesOfItsOwnUntilTheNextNumber(word: String) async throws {
        for value in ["4.5", #""\#(word)""#, "4.6"] {
            try await ask(.post, "/ingest/json", #"{"device_id":"d","t":\#(value)}"#)
        }
        #expect(stored == ["d t=4.5", "d t.state=\(word)", "d t=4.6", "d t.state=ok"])
    }

    @Test(arguments: [false, true]) func longNumbersNameDifferentDevices(wasStored: Bool) async throws {
        let (ids, rounded) = (["8988228066612345671", "8988228066612345672"], "8.988228066612346e+18")
        if wasStored { try await ask(.post, "/ingest/json", #"{"device_id":"\#(rounded)","t":4}"#) }
        for id in ids + ids { try await ask(.post, "/ingest/json", #"{"device_id":\#(id),"t":4}"#) }
        let names = [wasStored ? rounded : ids[0], ids[1]]
        #expect(stored.suffix(4) == (names + names).map { "\($0) t=4.0" })
    }

    /// The stored times of the messages, and how many warnings each gets.
    private func dates(of messages: [(stated: Int64, value: Int, received: Int64)], on api: HTTPAPI) throws -> (
        [Int64], [Int]
    ) {
        let base: Int64 = 1_797_628_700
        let parsed = try messages.map { stated, value, received in
            let now = Instant(microseconds: (base + received) * 1_000_000)
            return try Array(#"{"a":{"value":\#(value),"time":\#(base + stated)}}"#.utf8).withUnsafeBytes {
                try WebhookParser(.json, device: "d").parse(
                    $0, receivedAt: now, through: api.sink.gate(of: .anonymous, rating: .nothing)
                ) { now }
            }
        }
        return (
            parsed.map { $0.batch[0].time.microseconds / 1_000_000 - base },
            parsed.map { $0.unstored.entries.count { $0.outcome == .warning } }
        )
    }

    @Test func aTimeThatStandsStillGivesWayToTheReceiptOnEveryNode() async throws {
        let first = try dates(
            of: [(0, 1, 100), (0, 2, 101), (0, 2, 110), (0, 3, 120), (0, 3, 130), (135, 4, 140)], on: api)
        #expect(first == ([0, 0, 0, 120, 130, 135], [0, 0, 0, 1, 1, 0]))
        try await api.sink.flush()
        #expect(try dates(of: [(0, 3, 200), (0, 3, 210)], on: makeAPI(node)) == ([200, 210], [1, 1]))
        let mended = try dates(of: [(50, 4, 200), (215, 5, 220), (215, 5, 230)], on: makeAPI(node))
        #expect(mended == ([50, 215, 215], [0, 0, 0]))
    }

    @Test func anOldTimeThatComesAgainGivesAWarning() throws {
        let found = try dates(of: [(0, 1, 5_000), (0, 1, 5_060), (60, 1, 5_120)], on: api)
        #expect(found == ([0, 0, 60], [0, 1, 0]))
    }

    @Test func offContinuesASwitchButIsNoTemperature() async throws {
        try await ask(.post, "/ingest/json", #"{"device_id":"d","pump":1,"t":"4 °C"}"#)
        try await ask(.post, "/ingest/json", #"{"device_id":"d","pump":"off","t":"off"}"#)
        #expect(stored.suffix(2) == ["d pump=off", "d t.state=off"])
    }

    @Test func anEntityWhoseUnitChangesKeepsItsSeries() async throws {
        try await ask(.post, "/write", "°C,domain=sensor,entity_id=oven value=20")
        try await ask(.post, "/write", "°F,domain=sensor,entity_id=oven value=69.8")
        #expect(stored == ["oven °C=20.0", "oven °C=21.0"] && listed(.warning).count == 1)
    }

    @Test func statesAreShownAndExportedByTheirWords() async throws {
        try await ask(.post, "/data", #"{"device_id":"d","metrics":[{"type":"m","state":"de,frost"}]}"#)
        let reading = node.now.batches[0][0]
        node.change {
            $0.history[reading.series] = [
                HistoryPoint(time: FakeNode.start, value: reading.value, score: 0, result: .normal)
            ]
            $0.devices = [LatestDevice("d", [LatestMetric("m", reading.value)])]
        }
        for target in ["/latest", "/history?device_id=d&type=m", "/names"] {
            #expect(String(buffer: try await ask(.get, target).body).contains(#""state":"de,frost""#), "\(target)")
        }
        let csv = String(buffer: try await ask(.get, "/history?device_id=d&type=m&format=csv").body)
        #expect(csv.hasPrefix("timestamp,value,score,result,state") && csv.contains(#"normal,"de,frost""#))
        let limit = try await ask(.put, "/limits/l", #"{"type":"m","is":["fault"]}"#).object
        #expect(limit["is"] as? [String] == ["fault"])
        #expect(try await ask(.put, "/limits/l", #"{"type":"m","is":["fault"],"high":1}"#).status == .badRequest)
    }

    @Test func aChangedUnitIsConvertedOrStartsAnotherSeries() async throws {
        func send(_ value: Double, _ unit: String) async throws {
            try await ask(
                .post, "/data", #"{"device_id":"d","metrics":[{"type":"t[a]","value":\#(value),"unit":"\#(unit)"}]}"#)
        }
        for (value, unit) in [(21, "°C"), (69.8, "°F"), (22, "C"), (40, "%")] { try await send(value, unit) }
        try await ask(.patch, "/devices/d/metrics/t%5Ba%5D", #"{"unit":"K"}"#)
        try await send(290, "K")
        #expect(stored == ["d t[a]=21.0", "d t[a]=21.0", "d t[a]=22.0", "d t.%[a]=40.0", "d t[a]=290.0"])
        #expect(listed(.warning).count == 2)
    }

    @Test func aPersonsRoleWinsOverARuleAndARuleOverAPreset() async throws {
        let body = #"{"device_id":"plug-1","rssi":-60,"snr":5,"t":4,"log":"it was a long night"}"#
        try await ask(.post, "/ingest/json", body)
        let rssi = Series(device: DeviceID(unchecked: "plug-1"), metric: Metric(unchecked: "rssi"))
        #expect(node.names.roles.role(of: rssi) == .stored)
        try await ask(.patch, "/devices/plug-*/metrics/*", #"{"role":"dropped"}"#)
        try await ask(.patch, "/devices/plug-1/metrics/t", #"{"role":"watched"}"#)
        node.change { ($0.batches, $0.rejections) = ([], []) }
        let answer = try await ask(.post, "/ingest/json", body).object
        #expect(answer["accepted"] as? Int == 1 && answer["dropped"] as? Int == 2)
        #expect(stored == ["plug-1 t=4.0"] && listed(.dropped).map(\.readings) == [3] && listed(.unread).isEmpty)
        #expect(try await ask(.get, "/roles").list.map { $0["devices"] as? String } == ["plug-*"])
        #expect(try await ask(.get, "/names").list.count == 1)
        try await ask(.patch, "/devices/plug-*/metrics/*", #"{"role":null}"#)
        #expect(node.names.roles.role(of: rssi) == .stored)
        #expect(try await ask(.patch, "/devices/d/metrics/t", #"{"role":"gone"}"#).status == .badRequest)
    }

    @Test func aStoredSeriesKeepsItsNameAndAWrongMergeIsParted() async throws {
        try await ask(.post, "/write", "snmp,host=pi charge=1\n%,host=silo max=1")
        node.change { $0.batches = [] }
        try await ask(.post, "/write", "snmp,host=pi,source=ups-1 charge=2,load=3\nsnmp,host=pi,source=ups-2 charge=4")
        try await ask(.post, "/write", "snmp,host=pi,source=ups-2 charge=5\nsnmp,host=pi,source=ups-1 charge=6")
        try await ask(
            .post, "/write", #"%,domain=sensor,entity_id=silo max=7,min=8,friendly_name_str="Silo 12",value=9"#)
        #expect(
            stored == [
                "pi snmp_charge=2.0", "ups-1 snmp_load=3.0", "ups-2 snmp_charge=4.0", "ups-2 snmp_charge=5.0",
                "pi snmp_charge=6.0", "silo %_max=7.0", "silo %=9.0",
            ])
        let silo = node.names[DeviceID(unchecked: "silo")]
        #expect(silo.name == "Silo 12" && silo.metrics[Metric(unchecked: "%")]?.unit == "%")
    }

    @Test func aProbeStaysWithItsSeriesWhenTheOthersMoveUp() throws {
        func names(_ probes: String...) throws -> [String] {
            let members = probes.enumerated().map {
                #""DS\#(probes.count > 1 ? "-\($0 + 1)" : "")":{"Id":"\#($1)","T":1}"#
            }
            let payload = try #require(JSONTree(payload: Array("{\(members.joined(separator: ","))}".utf8)))
            let gate = api.sink.gate(of: .anonymous, rating: .eachMessage)
            var writer = SampleWriter(receivedAt: FakeNode.start, through: gate, stamp: node.receiptTime)
            writer.write(PayloadValues(payload, from: Sender(.tasmota, device: "d"), receivedAt: FakeNode.start))
            return writer.finish().batch.series.map(\.metric.text)
        }
        #expect(try names("A", "B", "C") == ["T[DS-1]", "T[DS-2]", "T[DS-3]"])
        #expect(try names("B", "C") + names("C") == ["T[DS-2]", "T[DS-3]", "T[DS-3]"])
        #expect(try names("N", "C") == ["T[DS-N]", "T[DS-3]"])
    }

    @Test func aRetainedValueCountsOnlyIfItIsNews() async throws {
        node.change { $0.devices = [LatestDevice("d", [LatestMetric("same", 1), LatestMetric("other", 0)])] }
        let later = FakeNode.start.advanced(byMicroseconds: 86_400_000_000)
        let repeats = [("same", nil), ("other", nil), ("unknown", nil), ("same", later), ("timed", Instant.epoch)].map {
            name, time in
            let series = Series(device: DeviceID(unchecked: "d"), metric: Metric(unchecked: name))
            return PossibleRepeat(Sample(series: series, value: 1, time: time), receivedAt: later)
        }
        let news = try #require(await api.sink.news(among: repeats))
        #expect(
            news.samples.map(\.series.metric.text) == ["other", "same", "timed"]
                && news.unstored.count(of: .dropped) == 2)
    }

    @Test(arguments: [
        (
            "ttn", #"{"end_device_ids":{"device_id":"d"},"uplink_message":{"decoded_payload":{"t":"4.5"}}}"#, 202,
            ["d t=4.5"]
        ),
        ("ttn", #"{"end_device_ids":{"device_id":"d"},"join_accept":{"session_key_id":"x"}}"#, 202, []),
        ("chirpstack", #"{"deviceInfo":{"devEui":"01"},"object":{"door":"open"}}"#, 202, ["01 door=open"]),
        (
            "ecowitt", "PASSKEY=0123456789AB&dateutc=2026-11-22+15%3A00%3A00&freq=868M&tempf=41.5", 202,
            ["ecowitt-01234567 tempf=41.5"]
        ),
        ("json", #"{"t":4}"#, 400, []), ("json", #"{"device_id":"d","t":4,"ts":5}"#, 400, []), ("json", "{", 400, []),
    ])
    func otherSystemsPostTheirOwnPayloads(kind: String, body: String, status: Int, readings: [String]) async throws {
        #expect(try await ask(.post, "/ingest/" + kind, body).status.code == status)
        #expect(stored == readings)
    }

    @Test func targetsAndContainersOfOTLPStayApart() async throws {
        func resource(_ attributes: [(String, String)]) -> String {
            let list = attributes.map { #"{"key":"\#($0)","value":{"stringValue":"\#($1)"}}"# }.joined(separator: ",")
            let metric = #"{"name":"t","unit":"Cel","gauge":{"dataPoints":[{"asDouble":1}]}}"#
            return #"{"resource":{"attributes":[\#(list)]},"scopeMetrics":[{"metrics":[\#(metric)]}]}"#
        }
        let resources = [
            resource([("service.name", "job"), ("service.instance.id", "fridge:9100")]),
            resource([("service.name", "app"), ("service.instance.id", "627cc493")]),
            resource([("host.name", "pi"), ("container.name", "db")]),
        ]
        try await ask(.post, "/v1/metrics", #"{"resourceMetrics":[\#(resources.joined(separator: ","))]}"#)
        #expect(stored == ["fridge:9100 t=1.0", "app t=1.0", "pi t[db]=1.0"])
        #expect(node.names[DeviceID(unchecked: "app")].metrics[Metric(unchecked: "t")]?.unit == "°C")
    }
}
