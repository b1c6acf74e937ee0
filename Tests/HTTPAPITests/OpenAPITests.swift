import Foundation
import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import Telemetry
import Testing

@testable import APIKit
@testable import HTTPAPI

@Suite struct OpenAPITests {
    private static let python = [ProcessInfo.processInfo.environment["STARLING_PYTHON"], "python3"]
        .compactMap { $0 }.first { Tool.works($0, ["-c", "import openapi_spec_validator"]) }

    @Test(.enabled(if: python != nil, "NO OPENAPI VALIDATOR HERE: install python3-openapi-spec-validator"))
    func itIsAGoodDocument() async throws {
        let python = try #require(Self.python)
        let response = try await answer(FakeNode(), .get, "/openapi.json")
        #expect(response.headers[.contentType] == "application/json")
        let file = FileManager.default.temporaryDirectory.appending(path: "starling-\(UUID().uuidString).json")
        try Data(Array(response.body.readableBytesView)).write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        let (status, said) = try await onOwnThread {
            try Tool.run(python, ["-m", "openapi_spec_validator", file.path])
        }
        #expect(status == 0, "openapi_spec_validator: \(said)")
    }

    @Test func itHasEveryRouteAndNoOther() async throws {
        let document = try await answer(FakeNode(), .get, "/openapi.json").object
        let paths = try #require(document["paths"] as? [String: [String: Any]])
        #expect(Set(paths.keys) == Set(RouteTable.router.routes.map(\.template)))
        for route in RouteTable.router.routes {
            let described = Set(paths[route.template].map { $0.keys } ?? [:].keys).subtracting(["parameters"])
            let served = Set(route.methods.map { $0.rawValue.lowercased() }).subtracting(["head"])
            #expect(described == served, "\(route.template)")
        }
    }

    /// Responses must match the schemas in the document.
    @Test(
        arguments: [
            ("/rejected", "RejectedDevice", true), ("/devices/d", "Device", false),
            ("/latest", "LatestDevice", true), ("/devices", "Device", true), ("/anomalies", "Episode", true),
            ("/cluster?scope=all", "Cluster", false), ("/cluster?ring=true", "Cluster", false),
            (HistoryTests.path, "History", false),
            ("/audit", "Decision", true), ("/prune", "PrunePlan", false), ("/mutes", "Mute", true),
            ("/protection", "Protection", false),
            ("/alarms", "Alarm", true), ("/limits", "Limit", true), ("/alarms/load", "AlarmLoad", false),
            ("/models", "ModelVersion", true), ("/models/t", "Model", false),
            ("/session", "Session", false), ("/nothing", "Problem", false),
        ])
    func answersHaveTheMembersItNames(target: String, schema: String, isList: Bool) async throws {
        let node = OpenAPITests.fullNode()
        let document = try await answer(node, .get, "/openapi.json").object
        let schemas = try #require((document["components"] as? [String: Any])?["schemas"] as? [String: [String: Any]])
        let response = try await answer(node, .get, target)
        let object = isList ? try #require(try response.list.first) : try response.object
        let named = try #require(schemas[schema]?["properties"] as? [String: Any])
        let required = try #require(schemas[schema]?["required"] as? [String])
        #expect(Set(object.keys).isSubset(of: Set(named.keys)), "\(target)")
        #expect(Set(required).isSubset(of: Set(object.keys)), "\(target)")
    }
}

extension OpenAPITests {
    private static func fullNode() -> FakeNode {
        let node = FakeNode()
        let point = HistoryPoint(time: FakeNode.start, value: 1, score: 0, result: .normal)
        node.change { state in
            state.devices = [LatestDevice("d", [LatestMetric("t", 1)])]
            state.rows = [DeviceRow("d")]
            state.rejectedDevices = [FakeRows.rejected("d")]
            state.history[HistoryTests.series] = [point]
            state.models = [FakeRows.model(1, .active)]
            state.audit = [
                AuditRow(
                    time: FakeNode.start, job: "prune", device: nil, decision: .wait, reason: "r", token: nil)
            ]
            state.mutes = [Mute(scope: Mute.Scope(), since: FakeNode.start, until: nil, reason: "r")]
            state.alarms = [FakeRows.alarm("e", 0)]
            state.limits = [AlarmLimit(id: "l", metric: Metric(unchecked: "t"), low: nil, high: 8)]
            state.anomalies = [
                AnomalyEpisode(
                    id: "e", kind: .silence, series: HistoryTests.series, start: FakeNode.start, peak: FakeNode.start,
                    end: FakeNode.start, score: 1, value: 2, reason: "r", model: .none)
            ]
        }
        return node
    }
}
