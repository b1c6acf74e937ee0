import HTTPAPI
import HTTPServer
import Ports
import Telemetry
import Testing

@testable import APIKit

/// Event streams while the node stops.
@Suite struct StreamStopTests {
    /// A node has only a few seconds for its whole shutdown.
    @Test func aStopDoesNotWaitForAReaderThatTakesNothing() async throws {
        let node = FakeNode()
        let (reader, start) = try await withServer(try makeAPI(node)) { port, _ in
            try await onOwnThread {
                let reader = try EventReader(port: port, receiveBytes: 4_096)
                node.waitForListeners(1)
                let many = (0..<8_000).map { LiveReading("device-\($0)", "t", Double($0)) }
                // Enough to fill the socket buffers, but not enough for the subscriber to be dropped.
                for _ in 0..<HTTPLimits.streamBatchesMax - 2 { node.publish(many) }
                #expect(node.now.sinks.count == 1)
                return (UncheckedBox(reader), ContinuousClock.now)
            }
        }
        // Expect a second plus slack. Without its own timeout, shutdown would wait for the write-stall timeout.
        #expect(ContinuousClock.now - start < .seconds(HTTPLimits.writeStallSecondsMax / 2))
        withExtendedLifetime(reader) {}
    }
}
