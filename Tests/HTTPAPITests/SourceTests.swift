import Formats
import Gate
import HTTPAPI
import Logging
import Ports
import Synchronization
import Telemetry
import Testing

@testable import APIKit

/// What a source gets from its node.
@Suite struct SourceTests {
    private final class Records: RecordStore {
        let all = Mutex<[SourceRecord.Key: String]>([:])

        func sourceRecords() -> [SourceRecord.Key: String] { all.withLock { $0 } }
        func put(sourceRecords: [SourceRecord.Key: String]) { all.withLock { $0.merge(sourceRecords) { $1 } } }
    }

    /// Polls once, and needs nothing outside this type.
    private struct Meter: Source {
        let name: String
        let metricsHelp: [String: String] = [:]

        func run(on host: SourceHost) async {
            guard host.holds(reach: Reach(isFailing: false, probe: { true })),
                let payload = JSONTree(payload: Array(#"{"power":7,"note":"a b c d"}"#.utf8))
            else {
                return
            }
            let values = PayloadValues(payload, from: Sender(.plain, device: name), receivedAt: FakeNode.start)
            guard let readings = await host.deliver(values, from: "meter") else {
                return host.report(Trouble(.broker, of: name, .high, "The meter is not read"))
            }
            try? await host.store.put(sourceRecords: [.init(scope: name, topic: "read"): "\(readings)"])
        }
    }

    private let node = FakeNode()
    private let records = Records()

    private func run() async throws -> SourceService {
        let service = SourceService(
            [Meter(name: "meter/1"), Meter(name: "meter/2")], node: node, store: records, sink: try makeAPI(node).sink,
            logger: Logger(label: "test"))
        try await service.run()
        return service
    }

    @Test func theOwnerFetchesAndEveryValueIsAccountedFor() async throws {
        #expect(try await run().troubles(at: FakeNode.start) == [])
        #expect(node.now.batches.flatMap(\.series).map { "\($0.device) \($0.metric)" } == ["meter/1 power"])
        #expect(node.now.rejections.map(\.field) == ["note"])
        #expect(records.sourceRecords() == [.init(scope: "meter/1", topic: "read"): "1"])
    }

    @Test func aSourceLearnsOfARefusalAndItsTroubleReachesTheNode() async throws {
        node.change { $0.acceptError = .draining }
        #expect(try await run().troubles(at: FakeNode.start).map(\.key.text) == ["broker[meter/1]"])
        #expect(records.sourceRecords().isEmpty)
    }
}
