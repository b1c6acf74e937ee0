import Foundation
import HTTPAPI
import HTTPTypes
import Ports
import Telemetry
import Testing

@testable import APIKit

/// Rejected readings can be looked up by device.
@Suite struct RejectedTests {
    @Test func theListSaysWhoseAndWhy() async throws {
        let node = FakeNode()
        node.change {
            $0.rejectedDevices = [FakeRows.rejected("a"), FakeRows.rejected(nil)]
            $0.missing = ["n2"]
        }
        let response = try await answer(node, .get, "/rejected")
        #expect(response.headers[partial] == "n2")
        #expect(
            response.text
                == #"""
                [{"device_id":"a","readings":3,"first":"2026-11-22T15:04:05.000Z","last":"2026-11-22T15:04:06.000Z",\#
                "field":"metrics[0].value","reason":"is missing","sender":"10.0.0.7"},\#
                {"device_id":null,"readings":3,"first":"2026-11-22T15:04:05.000Z","last":"2026-11-22T15:04:06.000Z",\#
                "field":"metrics[0].value","reason":"is missing","sender":"10.0.0.7"}]
                """#)
        #expect(try await answer(node, .get, "/rejected?device_id=a").list.count == 1)
        #expect(try await answer(node, .get, "/rejected?limit=1").list.count == 1)
        try expectProblem(try await answer(node, .get, "/rejected?limit=0"), .badRequest)
    }

    @Test func aDeviceSaysWhatWasRefusedOfIt() async throws {
        let node = FakeNode()
        node.change {
            $0.rows = [DeviceRow("a"), DeviceRow("b")]
            $0.rejectedDevices = [FakeRows.rejected("a"), FakeRows.rejected("never")]
        }
        let rejected = try await answer(node, .get, "/devices/a").object["rejected"] as? [String: Any]
        #expect(rejected?["readings"] as? Int == 3 && rejected?["reason"] as? String == "is missing")
        #expect(try await answer(node, .get, "/devices/b").object["rejected"] == nil)
        // The device never sent a valid reading, so the 404 also reports its rejections.
        let response = try await answer(node, .get, "/devices/never")
        try expectProblem(response, .notFound)
        #expect(response.text.contains("3 were refused") && response.text.contains("is missing"))
    }

    /// Both paths record every kind of rejection, with the device id if it can be parsed.
    @Test(
        arguments: [
            (#"{"device_id":"d","metrics":[{"type":"t","value":null}]}"#, "d", "metrics[0].value"),
            (#"{"device_id":"d","timestamp":"now","metrics":[{"type":"t","value":1}]}"#, "d", "timestamp"),
            (#"{"device_id":"d","metrics":[{"type":"t","value":none}]}"#, "d", "body"),
            (#"{"device_id" : "d","metrics":["#, "d", "body"), (#"{"device":"d"}"#, nil, "device_id"),
            ("<xml/>", nil, "body"),
            (
                #"[{"device_id":"good","metrics":[{"type":"t","value":1}]},{"device_id":"d","metrics":[]}]"#, "d",
                "metrics"
            ),
        ] as [(String, String?, String)])
    func whatIsRefusedIsNotedByDevice(body: String, device: String?, field: String) async throws {
        let node = FakeNode()
        try await withServer(try makeAPI(node)) { port, _ in
            try await onOwnThread {
                for header in ["", "Sec-Fetch-Site: none\r\n"] {
                    let connection = try RawConnection(port: port)
                    try connection.send(
                        "POST /data HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n\(header)Connection: close\r\n"
                            + "Content-Length: \(body.utf8.count)\r\n\r\n\(body)")
                    _ = try connection.readToEnd()
                }
            }
        }
        let noted = node.now.rejections
        #expect(noted.map(\.device?.text) == [device, device])
        #expect(noted.map(\.field) == [field, field])
        #expect(noted.allSatisfy { $0.readings == 1 && !$0.reason.isEmpty })
    }

    @Test func aBodyOfAnotherTypeIsNotedOfItsSender() async throws {
        let node = FakeNode()
        try expectProblem(try await post(node, "a=1", type: "application/x-www-form-urlencoded"), .unsupportedMediaType)
        #expect(node.now.rejections.map(\.field) == ["body"])
        // A refusal caused by the node is not recorded against the device.
        node.change { $0.acceptError = .draining }
        _ = try await post(node, PostDataTests.message)
        #expect(node.now.rejections.count == 1)
    }
}
