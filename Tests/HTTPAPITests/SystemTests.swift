import HTTPTypes
import Ports
import Telemetry
import Testing

@testable import APIKit

struct SystemTests {
    @Test func itShowsDisksBackupsAndConfirmedTroubles() async throws {
        var report = NodeReport(node: "n0", time: .epoch)
        report.disks = [NodeReport.Disk(folder: "/data", size: 9, free: 4, fullIn: 86_400_000_000)]
        report.troubles = [Trouble(.member, of: "n1", .medium, "down"), Trouble(.broker, .high, "not sure yet")]
        report.troubles[0].isConfirmed = true
        let node = FakeNode()
        node.change { [report] in $0.health = FlockHealth([report], missing: ["n1"]) }
        #expect(
            try await answer(node, .get, "/system").text
                == #"""
                {"nodes":[{"name":"n0","disks":[{"folder":"/data","size_bytes":9,"free_bytes":4,"full_in_seconds":86400}],\#
                "makes_backups":false,"last_backup":null,"troubles":[{"what":"member","type":"member[n1]","priority":"medium",\#
                "since":"1970-01-01T00:00:00.000Z","text":"down"}]}],"missing":["n1"]}
                """#)
    }

    @Test(arguments: [
        (
            "/data",
            #"[{"device_id":"a","metrics":[{"type":"t","value":1}]},{"device_id":"a","timestamp":7000000000,"metrics":[{"type":"t","value":1}]}]"#
        ),
        ("/write?precision=s", "m,host=a t=1\nm,host=a t=1 7000000000"),
    ])
    func aNodeWhoseClockIsBehindAsksForTheBodyAgain(target: String, body: String) async throws {
        let node = FakeNode()
        node.change { $0.isClockBehind = true }
        let response = try await answer(node, .post, target, [.contentType: "application/json"], body: body)
        #expect(response.status == .serviceUnavailable && response.headers[.retryAfter] != nil)
        #expect(node.now.batches.isEmpty)
    }

    @Test func retiredDevicesAreListedOnRequest() async throws {
        let node = FakeNode()
        node.change {
            $0.rows = ["a", "b", "c"].map { DeviceRow($0) }
            $0.rows[0].isRetired = true
        }
        for (query, ids) in [("", "bc"), ("?limit=1", "b"), ("?state=retired", "a"), ("?state=all", "abc")] {
            #expect(
                try await answer(node, .get, "/devices" + query).list.compactMap { $0["device_id"] as? String }.joined()
                    == ids)
        }
        #expect(try await answer(node, .get, "/devices/a").text.contains(#""state":"retired""#))
        #expect(try await answer(node, .get, "/devices?state=gone").status == .badRequest)
    }
}
