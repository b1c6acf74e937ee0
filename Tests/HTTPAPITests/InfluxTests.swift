import Formats
import Foundation
import Gate
import HTTPAPI
import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import Telemetry
import Testing

@testable import APIKit

/// Checks an error in the form that the clients of InfluxDB read.
func expectInfluxError(
    _ response: TestResponse, _ status: Int, saying text: String = " ",
    sourceLocation: SourceLocation = #_sourceLocation
) throws {
    let object = try response.object
    let message = try #require(object["error"] as? String, sourceLocation: sourceLocation)
    #expect(response.status.code == status && message.contains(text), sourceLocation: sourceLocation)
    #expect(object["message"] as? String == message && object["code"] is String, sourceLocation: sourceLocation)
    #expect(response.headers[.contentType] == "application/json", sourceLocation: sourceLocation)
    #expect(response.headers[requestID] != nil, sourceLocation: sourceLocation)
    #expect((response.headers[.retryAfter] != nil) == (status == 503), sourceLocation: sourceLocation)
}

extension TestClient {
    fileprivate func write(
        _ lines: String, to target: String = "/write", _ headers: HTTPFields = [:]
    ) async throws -> TestResponse {
        try await execute(uri: target, method: .post, headers: headers, body: ByteBuffer(string: lines))
    }
}

/// The routes of the InfluxDB line protocol.
@Suite struct InfluxTests {
    private let node = FakeNode()

    private var series: [String] { node.now.batches.flatMap(\.series).map { "\($0.device) \($0.metric)" } }

    @Test(arguments: ["", "/influx"], ["/write?db=", "/api/v2/write?org=&bucket=", "/api/v3/write_lp?db="])
    func everyRouteTakesLines(prefix: String, path: String) async throws {
        try await makeAPI(node).withClient { client in
            for lines in ["", "\n", "log text=\"x\"", "volts value=18 1700000000"] {
                #expect(try await client.write(lines, to: prefix + path + "solar&precision=s").status == .noContent)
            }
            #expect(try await client.write("volts value=1", to: prefix + path + "&precision=").status == .noContent)
            #expect(try await client.write("", to: prefix + path, [.contentEncoding: "gzip"]).status == .noContent)
            try expectInfluxError(try await client.write("a t=1", to: prefix + path + "&precision=d"), 400)
        }
        #expect(series == ["solar volts", "influx volts"])
    }

    @Test func badLinesAreCountedAndTheRestAccepted() async throws {
        let lines = "air,device=p t=1\n\nair,device=q t=NaN\nair,device=q t=1,u=2 5"
        let response = try await answer(node, .post, "/write", body: lines)
        try expectInfluxError(response, 400, saying: "partial write: line 3: value")
        #expect(try response.object["line"] as? Int == 3 && response.text.contains("dropped=3"))
        #expect(node.now.rejected == 3 && node.now.rejections.map(\.device?.text) == ["q"])
        let whole = try await answer(node, .post, "/api/v3/write_lp?accept_partial=false", body: lines)
        try expectInfluxError(whole, 400, saying: "accepted=0 dropped=4")
        #expect(series == ["p air_t"])
    }

    @Test func aRefusalOfTheNodeIs503() async throws {
        for error in [AcceptError.draining, .logFull(retryAfterSeconds: 5), .logFailed("disk")] {
            node.change { $0.acceptError = error }
            try expectInfluxError(try await answer(node, .post, "/write", body: "a t=1\nbroken"), 503)
        }
        node.change { $0.busy = .overloaded(retryAfterSeconds: 1) }
        try expectInfluxError(try await answer(node, .post, "/write", body: "a t=1"), 503, saying: "overloaded")
    }

    @Test func aRateLimitTakesAWholeBodyOrNothing() async throws {
        try await makeAPI(node) { $0.deviceRate = 0.001 }.withClient { client in
            #expect(try await client.write("a,host=p t=1\na,host=p t=2\na,host=p t=3").status == .noContent)
            try expectInfluxError(try await client.write("a,host=q t=1\na,host=p t=4"), 503, saying: "--device-rate")
            #expect(try await client.write("a,host=q t=1").status == .noContent)
        }
        #expect(node.now.batches.map(\.count) == [3, 1] && node.now.rejections.map(\.device?.text) == ["p"])
    }

    @Test func knownSeriesPassAtTheSeriesLimit() async throws {
        let api = try makeAPI(node) { $0.seriesMax = 1 }
        try await api.makeSeriesRosterSync().look()
        try await api.withClient { client in
            #expect(try await client.write("a t=1").status == .noContent)
            for lines in ["a u=1,t=2", "a u=1"] {
                try expectInfluxError(try await client.write(lines), 400, saying: "--series-max")
            }
        }
        #expect(series == ["influx a_t", "influx a_t"])
    }

    @Test func aLargeBodyReachesTheNodeInParts() async throws {
        let lines = (0...400).map { "a t=\($0)" + String(repeating: ",t=1", count: 999) + "\n" }.joined()
        let comment = String(repeating: "#", count: HTTPLimits.bodyBytesMax)
        try await makeAPI(node).withClient { client in
            #expect(try await client.write(lines + comment).status == .noContent)
            let tooLarge = String(repeating: comment, count: 4) + "\n"
            try expectInfluxError(try await client.write(tooLarge), 413, saying: "32 MiB")
        }
        #expect(node.now.batches.map(\.count) == [100_000, 100_000, 100_000, 100_000, 1_000])
        #expect(node.now.batches.map(\.values.first) == [0, 100, 200, 300, 400])
    }

    @Test(arguments: [("sender", 204), ("wrong", 401), ("reader", 403), ("bound", 403)])
    func keysComeInEveryForm(key: String, status: Int) async throws {
        let basic = "Basic " + Data("anna:\(key)".utf8).base64EncodedString()
        let forms: [(String, String?)] = [
            ("", "Token \(key)"), ("", "token anna:\(key)"), ("", basic), ("?u=anna&p=\(key)", nil),
            ("?p=boss", "Token \(key)"), ("?p=\(key)", "Token"),
        ]
        for (query, header) in forms {
            let headers: HTTPFields = header.map { [.authorization: $0] } ?? [:]
            let response = try await AccessTests.ask(.post, "/write" + query, headers, body: "a,host=h t=1")
            if status == 204 { #expect(response.status == .noContent) } else { try expectInfluxError(response, status) }
            #expect(try await AccessTests.ask(.get, "/latest" + query, headers).status == .unauthorized)
        }
    }

    @Test func aBoundKeyWritesForItsDevicesAlone() async throws {
        let lines = "a,host=device-2 t=1\na,host=device-1 t=1"
        try expectInfluxError(try await AccessTests.ask(.post, "/write", key: "bound", body: lines, node: node), 400)
        #expect(series == ["device-1 a_t"])
    }

    @Test func aPageOfAnotherOriginCannotWrite() async throws {
        let headers: HTTPFields = [.origin: "https://other.example", .contentType: "text/plain"]
        try expectInfluxError(try await answer(node, .post, "/write", headers, body: "a t=1"), 403)
        #expect(series.isEmpty)
    }

    @Test func theTagListsAreSettings() async throws {
        let api = try makeAPI(node) { $0.tagRules = TagRules(deviceTags: ["tank"], ignoredTags: ["host"]) }
        _ = try await api.withClient { try await $0.write("milk,host=h,tank=north,mode=cool value=4") }
        #expect(series == ["north milk[cool]"])
    }

    @Test func pingAndHealthNeedNoKey() async throws {
        let version = try #require(HTTPField.Name("X-Influxdb-Version"))
        for method in [HTTPRequest.Method.get, .head] {
            let response = try await AccessTests.ask(method, "/ping", [.contentEncoding: "gzip"])
            #expect(response.status == .noContent && response.headers[version] == "1.8.10")
        }
        #expect(try await AccessTests.ask(.get, "/influx/ping?verbose=true").text == #"{"version":"1.8.10"}"#)
        #expect(try await AccessTests.ask(.get, "/influx/health").object["status"] as? String == "pass")
    }

    @Test func everyDatabaseExistsAndNoneCanBeRead() async throws {
        let form: HTTPFields = [.contentType: "application/x-www-form-urlencoded"]
        let created = try await answer(node, .post, "/query", form, body: "q=CREATE+DATABASE+%22a%3Bb%22")
        #expect(created.text == #"{"results":[{"statement_id":0}]}"#)
        let shown = try await answer(node, .get, "/influx/query?db=farm&q=show+databases%3BSELECT+1%3B")
        #expect(shown.status == .ok && shown.text.contains(#""values":[["farm"]]}]},{"statement_id":1,"error":"#))
        try expectInfluxError(try await answer(node, .get, "/query"), 400)
    }

    @Test(
        arguments: [("host=h,room=top", "host=h,duct=top"), ("room=top", "duct=top"), ("topic=aa", "topic=bb")],
        [false, true])
    func tagsThatShareASeriesAreReportedUntilASettingPartsThem(tags: (String, String), isSet: Bool) async throws {
        let api = try makeAPI(node) { if isSet { $0.tagRules = TagRules(ignoredTags: [], namedTags: ["duct"]) } }
        try await api.withClient { client in
            for tags in [tags.0, tags.1] {
                let response = try await client.write("air,\(tags) t=1")
                #expect(response.status == .noContent)
            }
        }
        #expect(series.count == 2 && Set(series).count == (isSet ? 2 : 1))
        #expect(
            node.now.rejections.map { $0.readings == 0 && $0.reason.contains("--named-tags") } == (isSet ? [] : [true]))
    }

    @Test func oneSensorGivesNoWarningAndAWarningHidesNoRejection() async throws {
        let lines = [
            "a,host=h,x=pp,y=qq,dr=1 t=1", "a,y=qq,x=pp,hostname=h,dr=2 t=1", "a,host=h,x=pp,z=qq u=1",
            "a,host=g,x=pp t=1", "a,host=g,y=pp t=1", "a,host=g t=NaN",
        ]
        _ = try await answer(node, .post, "/write", [:], body: lines.joined(separator: "\n"))
        #expect(node.now.rejections.map { "\($0.readings) \($0.field)" } == ["1 value"])
    }

    @Test(arguments: [[4, 3, 2, 1], [3, 2, 1, 4]])
    func historyReachesTheNodeOldestFirst(seconds: [Int]) async throws {
        let lines = seconds.map { "t,host=h\($0 % 2) value=\($0) 100000000\($0)\n" }
        _ = try await answer(node, .post, "/write", [:], body: lines.joined())
        let batch = try #require(node.now.batches.first)
        #expect(batch.holdsHistory && batch.values == [1, 2, 3, 4] && batch.times == batch.times.sorted())
        #expect(series == ["h1 t", "h0 t"] && batch.seriesIndices == [0, 1, 0, 1])
    }
}
