import Formats
import Foundation
import HTTPAPI
import HTTPTypes
import NIOCore
import Ports
import Telemetry
import Testing

@testable import APIKit

/// Prometheus remote write and OTLP/HTTP.
@Suite struct MetricSendersTests {
    private let node = FakeNode()
    private static let press = ["instance": "press:9100", "job": "node"]

    private var readings: [String] { node.readingTexts }

    private func written(_ response: TestResponse) -> String? {
        HTTPField.Name("X-Prometheus-Remote-Write-Samples-Written").flatMap { response.headers[$0] }
    }

    @Test func labelsNameTheSeriesAndSomeSamplesAreLeftOut() async throws {
        let body = [
            Proto.series("cpu", Self.press.merging(["cpu": "0", "mode": "idle", "device": "sda", "x": ""]) { $1 }, 1),
            Proto.series("t", Self.press.merging(["device_id": "oven"]) { $1 }, 2), Proto.series("t", [:], 3),
            Proto.series("gone", Self.press, Double(bitPattern: 0x7FF0_0000_0000_0002)),
            Proto.series("wait", ["quantile": "0.5"], .nan), Proto.series("wait_bucket", ["le": "1"], 1),
            Proto.series("scrape_duration_seconds", [:], 1), Proto.series("starling_reading", ["type": "t"], 1),
            Proto.message(3, Proto.text(2, "metadata")), Proto.series("rain_bucket", [:], 4),
        ]
        try await makeAPI(node).withClient { client async throws in
            let response = try await client.remoteWrite(Proto.snappy(Array(body.joined())))
            #expect(response.status == .noContent && written(response) == "9")
            #expect(try await client.remoteWrite(Proto.snappy([])).status == .noContent)
        }
        let own = ["prometheus t 3.0", "prometheus rain_bucket 4.0"]
        #expect(readings == ["press:9100 cpu[cpu=0,sda,idle] 1.0", "oven t 2.0"] + own)
    }

    @Test func aNativeHistogramIsListed() async throws {
        let name = Proto.message(1, Proto.text(1, "__name__"), Proto.text(2, "wait"))
        let body = Proto.message(1, name, Proto.message(4, Proto.number(1, 3)))
        try await makeAPI(node).withClient { client async throws in
            #expect(try await client.remoteWrite(Proto.snappy(body)).status == .noContent)
        }
        #expect(node.now.rejections.map { "\($0.outcome) \($0.field)" } == ["unread wait"])
    }

    @Test(arguments: [false, true])
    func twoJobsInOneSeriesAreReportedOrParted(isNamed: Bool) async throws {
        let body = ["icmp", "http"].flatMap { Proto.series("m", ["instance": "h", "job": $0], 1) }
        try await makeAPI(node) { $0.tagRules = TagRules(namedTags: isNamed ? ["job"] : []) }.withClient {
            client async throws in
            #expect(try await client.remoteWrite(Proto.snappy(body)).status == .noContent)
        }
        #expect(readings == (isNamed ? ["h m[job=icmp] 1.0", "h m[job=http] 1.0"] : ["h m 1.0", "h m 1.0"]))
        #expect(node.now.rejections.contains { $0.reason.contains("add job to --named-tags") } == !isNamed)
    }

    @Test func aBodyOfCountlessSmallValuesIsTooLarge() async throws {
        try await makeAPI(node).withClient { client async throws in
            let body = #"{"x":["# + String(repeating: "0,", count: 1_500_000) + "0]}"
            #expect(try await client.export(body.utf8).status.code == 413)
        }
    }

    private struct FullFlock: ReadingGate {
        var checksDevices: Bool { false }
        var noRoom: String { "finds no room" }
        var waitSeconds: Int? { nil }
        func refusal(of device: DeviceID, readings: Int) -> String? { nil }
        func hasRoom(for series: Series) -> Bool { false }
    }

    @Test func seriesWithoutRoomCountTowardsTheLimitOfABody() {
        let side = 0..<Int(Double(LineLimits.namesMax).squareRoot()) + 2
        let labels = { (name: String) in side.map { Proto.message(1, Proto.text(1, name), Proto.text(2, "n\($0)")) } }
        let (devices, sample) = (labels("instance"), Proto.sample(1))
        var body: [UInt8] = []
        for name in labels("__name__") {
            for device in devices {
                body += [0x0A, UInt8(name.count + device.count + sample.count)] + name + device + sample
            }
        }
        let (packed, now) = (Proto.snappy(body), Instant(microseconds: 1_795_359_845_000_000))
        let error = #expect(throws: MetricsFault.self) {
            try packed.withUnsafeBytes {
                try RemoteWriteParser(.first).parse($0, receivedAt: now, through: FullFlock()) { now }
            }
        }
        #expect(error == .tooLarge)
    }

    @Test func theSecondVersionIsReadAndCounted() async throws {
        let symbols = ["", "__name__", "level", "instance", "tank"].flatMap { Proto.text(4, $0) }
        let series = Proto.message(5, Proto.message(1, [1, 2, 3, 4]), Proto.sample(7), Proto.sample(8, age: -600))
        let type = ";proto=io.prometheus.write.v2.Request"
        try await makeAPI(node).withClient { client async throws in
            let response = try await client.remoteWrite(Proto.snappy(series + symbols), type: type)
            #expect(response.status == .badRequest && written(response) == "1")
            #expect(response.text.contains("ahead") && response.text.contains("accepted=1 dropped=1"))
            let unknownSymbols = try await client.remoteWrite(Proto.snappy(series), type: type)
            #expect(unknownSymbols.status == .badRequest && written(unknownSymbols) == "0")
        }
        #expect(readings == ["tank level 7.0"])
    }

    @Test func otherBodiesAreRefusedWhole() async throws {
        let good = Proto.series("t", [:], 1)
        try await makeAPI(node).withClient { client async throws in
            #expect(try await client.remoteWrite(Proto.snappy(good), type: ";proto=v3").status == .unsupportedMediaType)
            #expect(try await client.remoteWrite(Proto.snappy(good), coding: "zstd").status == .unsupportedMediaType)
            for packed in [good, Proto.snappy(good + good.dropLast()), [0xFF, 0xFF, 0xFF, 0xFF, 0x0F]] {
                #expect(try await client.remoteWrite(packed).status == .badRequest)
            }
            #expect(try await client.export("{}".utf8, as: "text/plain").status == .unsupportedMediaType)
            #expect(try await client.export("[".utf8).object["code"] as? Int == 3)
            let damaged = try await client.export([0x0A, 9], as: "application/x-protobuf")
            #expect(damaged.status == .badRequest && damaged.body.readableBytesView.starts(with: [0x08, 3, 0x12]))
        }
        #expect(readings.isEmpty)
    }

    @Test func aTargetThatIsDownNowIsReportedOffline() async throws {
        let body = [
            Proto.series("up", ["instance": "down"], 0), Proto.series("up", ["instance": "past"], 0, age: 600),
            Proto.series("up", ["instance": "back"], 0, age: 2), Proto.series("t", ["instance": "back"], 1),
        ]
        try await makeAPI(node).withClient { client async throws in
            #expect(try await client.remoteWrite(Proto.snappy(Array(body.joined()))).status == .noContent)
        }
        var reports = node.offline.stream.makeAsyncIterator()
        #expect(await reports.next()?.map(\.device.text) == ["down"] && readings == ["back t 1.0"])
    }

    @Test(arguments: [
        AcceptError.overloaded(retryAfterSeconds: 2), .logFull(retryAfterSeconds: 2), .draining, .logFailed(""),
    ])
    func everyRefusalThatARetryCanMendIsA503(error: AcceptError) async throws {
        node.change { $0.acceptError = error }
        try await makeAPI(node).withClient { client async throws in
            for response in [
                try await client.remoteWrite(Proto.snappy(Proto.series("t", [:], 1))),
                try await client.export(otlpSum(1, age: 1, startAge: 9).utf8),
            ] { #expect(response.status == .serviceUnavailable && response.headers[.retryAfter] != nil) }
        }
    }

    @Test func aRateLimitIsA503Too() async throws {
        try await makeAPI(node) { $0.deviceRate = 0.001 }.withClient { client async throws in
            var statuses: Set<Int> = []
            for age in 1...30 {
                statuses.insert(try await client.export(otlpSum(1, age: age, startAge: 99).utf8).status.code)
            }
            #expect(statuses == [200, 503])
        }
    }

    @Test func aRisingSumGivesItsTotalAndItsRate() async throws {
        // An old sum, a rise, the same request again, a restart of the sender, and a delta.
        let bodies = [
            otlpSum(1_000, age: 60, startAge: 9_000), otlpSum(1_020, age: 50, startAge: 9_000),
            otlpSum(1_020, age: 50, startAge: 9_000), otlpSum(5, age: 30, startAge: 40),
            otlpSum(30, age: 10, startAge: 20, temporality: 1),
        ]
        try await makeAPI(node).withClient { client async throws in
            for body in bodies { #expect(try await client.export(body.utf8).text == "{}") }
        }
        let rise = ["pi parts_total 1020.0", "pi parts 2.0"]
        #expect(
            readings == ["pi parts_total 1000.0"] + rise + rise + [
                "pi parts_total 5.0", "pi parts 0.5", "pi parts 3.0",
            ])
    }

    @Test func badPointsAreAPartialSuccess() async throws {
        let points = """
            {"asDouble":1.5,"attributes":[{"key":"device.id","value":{"intValue":7}},{"key":"on","value":{"boolValue":true}}]},
            {"asInt":2,"timeUnixNano":1795359844000000000},{"flags":1},{"asDouble":"NaN"},{"asDouble":1,"timeUnixNano":"5000"}
            """
        try await makeAPI(node).withClient { client async throws in
            let response = try await client.export(otlpJSON(#""gauge":{"dataPoints":[\#(points)]}"#).utf8)
            #expect(response.status == .ok && response.text.contains(#""rejectedDataPoints":"2""#))
        }
        #expect(readings == ["7 parts[on=true] 1.5", "pi parts 2.0"])
    }
}
