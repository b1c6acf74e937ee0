import Glibc
import MQTTCore
import NIOCore
import NIOPosix
import NIOSSL
import NIOTLS

/// One connection to the broker. It turns the socket's events into `SessionEvent`s, and reads only on demand.
///
/// `@unchecked` is safe because all state is confined to the event loop.
final class BrokerLink: ChannelDuplexHandler, @unchecked Sendable {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = ByteBuffer

    /// A broker that leaves this much unread is given up.
    private static let unsentBytesMax = 8 << 20
    private static let dialTimeout = TimeAmount.seconds(10)
    private static let shownBytesMax = 200

    let number: Int
    private let address: BrokerAddress
    private let loop = MultiThreadedEventLoopGroup.singleton.any()
    private let report: @Sendable (SessionEvent) -> Void
    private var context: ChannelHandlerContext?
    private var received: [UInt8] = []
    /// Starts true for the TLS handshake.
    private var wantsBytes = true
    private var isReadHeld = false
    private var isEnded = false

    init(_ number: Int, to address: BrokerAddress, report: @escaping @Sendable (SessionEvent) -> Void) {
        self.number = number
        self.address = address
        self.report = report
    }

    func open() {
        let tls: NIOSSLContext?
        do { tls = try address.tlsContext() } catch { return report(.closed(link: number, trouble: error.reason)) }
        // TLS sends only names to the server. NIOSSL checks an IP address against the socket's.
        let name = (try? SocketAddress(ipAddress: address.host, port: 0)) == nil ? address.host : nil
        ClientBootstrap(group: loop)
            .connectTimeout(Self.dialTimeout)
            .channelOption(.writeBufferWaterMark, value: .init(low: 1, high: Self.unsentBytesMax))
            // A name may have several addresses, so reading waits until the winning socket has its handlers.
            .channelOption(.autoRead, value: false)
            .connect(host: address.host, port: address.port)
            .flatMapThrowing { channel in
                guard !self.isEnded else { return channel.close(promise: nil) }
                let pipeline = channel.pipeline.syncOperations
                if let tls { try pipeline.addHandler(NIOSSLClientHandler(context: tls, serverHostname: name)) }
                try pipeline.addHandler(self)
                try channel.syncOptions?.setOption(.autoRead, value: true)
                if tls == nil { self.report(.opened(link: self.number)) }
            }
            .whenFailure { self.end(self.advice(on: $0)) }
    }

    func send(_ bytes: [UInt8]) {
        loop.execute { self.context?.writeAndFlush(NIOAny(ByteBuffer(bytes: bytes)), promise: nil) }
    }

    func readMore() {
        loop.execute {
            self.wantsBytes = true
            if exchange(&self.isReadHeld, with: false) { self.context?.read() }
        }
    }

    func close() { loop.execute { self.end(nil) } }

    private func end(_ trouble: String?) {
        guard !exchange(&isEnded, with: true) else { return }
        deliver()
        report(.closed(link: number, trouble: trouble))
        context?.close(promise: nil)
    }

    private func deliver() {
        guard !received.isEmpty else { return }
        wantsBytes = false
        report(.received(link: number, exchange(&received, with: [])))
    }

    // MARK: Channel events

    func handlerAdded(context: ChannelHandlerContext) { self.context = context }

    func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

    func read(context: ChannelHandlerContext) {
        if wantsBytes { context.read() } else { isReadHeld = true }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if !isEnded { received += Self.unwrapInboundIn(data).readableBytesView }
    }

    func channelReadComplete(context: ChannelHandlerContext) { deliver() }

    func channelInactive(context: ChannelHandlerContext) { end(nil) }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { end(advice(on: error)) }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if !context.channel.isWritable { end("the broker does not read what Starling sends: see its log") }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .handshakeCompleted = event as? TLSUserEvent { report(.opened(link: number)) }
    }

    /// - Returns: nil if the broker just closed the connection.
    private func advice(on error: any Error) -> String? {
        if let error = error as? NIOConnectionError {
            guard let first = error.connectionErrors.first?.error else {
                return "the name \(address.host) has no address: check its spelling"
            }
            let cause = (first as? IOError).map { String(cString: strerror($0.errnoCode)) } ?? "\(first)"
            return "cannot connect to \(address.place) (\(cause)): check that the broker runs and listens there"
        }
        if case .connectTimeout = error as? ChannelError {
            return "\(address.place) does not answer: check the broker's address, and firewalls"
        }
        if error as? NIOSSLExtraError == .failedToValidateHostname {
            return "the broker's certificate is not for \(address.host): write a host that it names into its address"
        }
        if error is IOError || error as? NIOSSLError == .uncleanShutdown { return nil }
        // NIOSSL does not expose BoringSSL's error codes.
        let text = "\(error)"
        if text.contains("CERTIFICATE_VERIFY_FAILED") {
            return
                "the broker's certificate is expired or not trusted: name its CA with ?sslrootcert=PATH in its address"
        }
        if text.contains("CERTIFICATE_REQUIRED") {
            return "the broker requires a client certificate: name it with ?sslcert=PATH&sslkey=PATH in its address"
        }
        let shown = String(decoding: text.utf8.prefix(Self.shownBytesMax), as: UTF8.self)
        return "TLS with \(address.place) failed (\(shown)): check that this is the broker's port for TLS"
    }
}
