import NIOCore

/// Handles the listening socket: stops accepting at the connection limit and, once the socket is closed, asks every
/// connection to finish.
final class Listener: ChannelDuplexHandler {
    typealias InboundIn = any Channel
    typealias OutboundIn = Never

    private let count: ConnectionCount
    private let onDrained: () -> Void
    private var open: [ObjectIdentifier: any Channel] = [:]
    private var wantsRead = false
    private var isClosed = false

    /// - Parameter onDrained: called when the socket and all its connections are closed.
    init(count: ConnectionCount, onDrained: @escaping () -> Void) {
        self.count = count
        self.onDrained = onDrained
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let channel = unwrapInboundIn(data)
        let id = ObjectIdentifier(channel)
        open[id] = channel
        count.add(1)
        channel.closeFuture.hop(to: context.eventLoop).assumeIsolated().whenComplete { [self] _ in
            open[id] = nil
            count.add(-1)
            if isClosed, open.isEmpty { onDrained() }
            if !isClosed, wantsRead { read(context: context) }
        }
        context.fireChannelRead(data)
    }

    func read(context: ChannelHandlerContext) {
        wantsRead = open.count >= count.max
        if !wantsRead { context.read() }
    }

    func channelInactive(context: ChannelHandlerContext) {
        isClosed = true
        for channel in open.values { channel.pipeline.fireUserInboundEventTriggered(ChannelShouldQuiesceEvent()) }
        if open.isEmpty { onDrained() }
        context.fireChannelInactive()
    }
}
