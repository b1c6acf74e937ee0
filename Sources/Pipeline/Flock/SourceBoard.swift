package import Ports
package import Synchronization
import Telemetry

/// What the sources of this node show and offer to the flock.
package final class SourceBoard: Sendable {
    package let readers = Mutex<[Int: MQTTReaderStatus]>([:])
    package let listener = Mutex<BrokerListener?>(nil)
    package let answerers = Mutex<[String: SourceAnswerer]>([:])

    package init() {}

    package func answer(_ call: SourceCall) async -> SourceCall {
        SourceCall(source: call.source, text: await answerers.withLock { $0[call.source] }?(call.text) ?? "")
    }

    package var all: [MQTTReaderStatus] { readers.withLock { Array($0.values) } }
}
