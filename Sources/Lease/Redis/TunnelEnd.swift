import NIOCore
import NIOTLS

/// The handler of one of a tunnel's two channels. It forwards reads to the other with backpressure and closes with it.
final class TunnelEnd: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    enum Side: Hashable {
        /// The channel to hiredis. It does not read until the handshake completes.
        case inner
        /// The TLS channel to the server.
        case outer
    }

    private let side: Side
    private let tunnel: Tunnel
    /// The opposite channel, which is on the same event loop.
    private let other: any Channel

    init(_ side: Side, of tunnel: Tunnel, to other: any Channel) {
        self.side = side
        self.tunnel = tunnel
        self.other = other
    }

    /// Called only for the outer end, because the inner channel is active before its handler is added.
    func channelActive(context: ChannelHandlerContext) {
        context.fireChannelActive()
        // hiredis may have given up before this end had its handler.
        guard other.isActive else { return context.close(promise: nil) }
        context.read()
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .handshakeCompleted? = event as? TLSUserEvent {
            tunnel.opened()
            other.read()
        }
        context.fireUserInboundEventTriggered(event)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        other.write(unwrapInboundIn(data), promise: nil)
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        other.flush()
        if other.isWritable { context.read() }
        context.fireChannelReadComplete()
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        // Do not read from hiredis until the server is authenticated.
        if context.channel.isWritable, side == .inner || tunnel.isOpen { other.read() }
        context.fireChannelWritabilityChanged()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        // Record the error before hiredis sees its connection close and the reason is queried.
        tunnel.broke(error)
        context.close(promise: nil)
        other.close(promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) {
        other.close(promise: nil)
        context.fireChannelInactive()
    }
}
