import HTTPTypes
import Ports
import Telemetry
import Testing

@testable import APIKit

@Suite struct LimitsTests {
    private static func put(_ node: FakeNode, _ id: String, _ body: String) async throws -> TestResponse {
        try await answer(node, .put, "/limits/\(id)", [.contentType: "application/json"], body: body)
    }

    @Test func aLimitIsSetReplacedAndRemoved() async throws {
        let node = FakeNode()
        let body = #"{"type":"temperature","devices":"fridge-*","high":8,"for":"10m","priority":"high"}"#
        let set = try await Self.put(node, "cold-room", body).object
        #expect(set["id"] as? String == "cold-room" && set["high"] as? Double == 8 && set["for"] as? String == "10m")
        let limit = try #require(node.now.limits.first)
        #expect(limit.patience == 600_000_000 && limit.priority == .high && limit.devices == GlobPattern("fridge-*"))
        #expect(try await Self.put(node, "cold-room", #"{"type":"temperature","low":1,"for":"0s"}"#).status == .ok)
        #expect(node.now.limits.map(\.patience) == [0])
        #expect(try await answer(node, .get, "/limits").list.count == 1)
        #expect(try await answer(node, .delete, "/limits/cold-room").status == .noContent)
        try expectProblem(try await answer(node, .delete, "/limits/cold-room"), .notFound)
    }

    @Test(arguments: [
        #"{"high":8}"#, #"{"type":"t"}"#, #"{"type":"t","high":"8"}"#, #"{"type":"t","high":true}"#,
        #"{"type":"t","low":8,"high":8}"#, #"{"type":"t","high":8,"for":"8d"}"#, #"{"type":"t","high":8,"for":"x"}"#,
        #"{"type":"t","high":8,"priority":"urgent"}"#, #"{"type":"t","high":8,"hysteresis":-1}"#,
        #"{"type":"t","high":8,"hihg":9}"#, #"{"type":"t","high":8,"devices":""}"#, "[]", "",
    ])
    func whatIsNoLimitSaysWhy(body: String) async throws {
        let node = FakeNode()
        try expectProblem(try await Self.put(node, "l", body), .badRequest)
        #expect(node.now.limits.isEmpty)
    }

    @Test func aNameMustBeSafeInAnAddress() async throws {
        for id in ["a%20b", "%C3%BC", "..", String(repeating: "a", count: 65)] {
            try expectProblem(try await Self.put(FakeNode(), id, #"{"type":"t","high":8}"#), .badRequest)
        }
    }

    @Test func whatWasUsualOfADeviceIsForgotten() async throws {
        let node = FakeNode()
        node.change { $0.rows = [DeviceRow("d")] }
        #expect(try await answer(node, .post, "/devices/d/relearn").status == .noContent)
        let headers: HTTPFields = [.contentType: "application/json"]
        #expect(
            try await answer(node, .post, "/devices/d/relearn", headers, body: #"{"type":"t"}"#).status == .noContent)
        try expectProblem(
            try await answer(node, .post, "/devices/d/relearn", headers, body: #"{"typ":"t"}"#), .badRequest)
        try expectProblem(try await answer(node, .post, "/devices/x/relearn"), .notFound)
    }
}
