import NIOCore
import NIOSSL

/// Begins TLS unless a connection's first byte shows that its client speaks none, as a weather station does.
final class TLSChoice: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer

    /// Tells the later handlers that the connection is not encrypted.
    struct Declined {}

    private let tls: NIOSSLContext
    private var hasChosen = false

    /// The type of the record that begins a handshake (RFC 8446, section 5.1).
    private static let handshake: UInt8 = 22

    init(_ tls: NIOSSLContext) { self.tls = tls }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !hasChosen, let first = unwrapInboundIn(data).readableBytesView.first else {
            return context.fireChannelRead(data)
        }
        hasChosen = true
        let pipeline = context.pipeline.syncOperations
        if first != Self.handshake {
            context.fireUserInboundEventTriggered(Declined())
        } else if (try? pipeline.addHandler(NIOSSLServerHandler(context: tls), position: .after(self))) == nil {
            return context.close(promise: nil)
        }
        context.fireChannelRead(data)
        pipeline.removeHandler(context: context, promise: nil)
    }
}
