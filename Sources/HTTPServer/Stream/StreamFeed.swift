package import NIOCore
package import Ports

/// A bounded buffer between the node, which never blocks, and one possibly slow subscriber.
///
/// An overflow means that the subscriber cannot keep up. Its connection is then closed, which also ends a blocked
/// write, and the client reconnects with `Last-Event-ID`.
package final class StreamFeed: LiveSink {
    package enum Input: Sendable {
        case batch(LiveBatch)
        case heartbeat
    }

    package let inputs: AsyncStream<Input>
    private let continuation: AsyncStream<Input>.Continuation
    private let permits: StreamPermits
    private let channel: any Channel

    package init(permits: StreamPermits, channel: any Channel) {
        self.permits = permits
        self.channel = channel
        (inputs, continuation) = AsyncStream.makeStream(
            bufferingPolicy: .bufferingOldest(HTTPLimits.streamBatchesMax))
        channel.closeFuture.whenComplete { [continuation] _ in continuation.finish() }
    }

    package func take(_ batch: LiveBatch) -> Bool {
        switch continuation.yield(.batch(batch)) {
        case .enqueued: return true
        case .terminated: return false
        case .dropped: break
        @unknown default: break
        }
        continuation.finish()
        permits.countDropped()
        channel.close(promise: nil)
        return false
    }

    /// Enqueues a heartbeat. A full buffer drops it, since there is data to send anyway.
    package func beat() {
        continuation.yield(.heartbeat)
    }

    /// Ends the stream after the buffered events. A subscriber that does not read them in time is disconnected.
    package func end() {
        continuation.finish()
        let channel = channel
        channel.eventLoop.scheduleTask(in: .seconds(HTTPLimits.streamEndSecondsMax)) { channel.close(promise: nil) }
    }
}
