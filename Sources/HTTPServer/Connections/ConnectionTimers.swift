import NIOCore

/// The timers that close an idle or stalled connection. Confined to the connection's event loop.
final class ConnectionTimers {
    private let channel: any Channel
    private var check: Scheduled<Void>?
    private var stall: Scheduled<Void>?
    private var deadline: Scheduled<Void>?

    init(_ channel: any Channel) {
        self.channel = channel
    }

    func every(_ period: TimeAmount, _ body: @escaping () -> Void) {
        check = channel.eventLoop.assumeIsolated().scheduleTask(in: period) {
            self.every(period, body)
            body()
        }
    }

    /// Closes the connection if its write buffer stays full for too long.
    func writabilityChanged() {
        stall?.cancel()
        stall = channel.isWritable ? nil : closing(in: .seconds(Int64(HTTPLimits.writeStallSecondsMax)))
    }

    /// Replaces the previous deadline.
    func close(in time: TimeAmount) {
        deadline?.cancel()
        deadline = closing(in: time)
    }

    func cancel() {
        for timer in [check, stall, deadline] { timer?.cancel() }
        (check, stall, deadline) = (nil, nil, nil)
    }

    private func closing(in time: TimeAmount) -> Scheduled<Void> {
        channel.eventLoop.scheduleTask(in: time) { [channel] in channel.close(promise: nil) }
    }
}
