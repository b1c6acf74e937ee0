import Glibc
import NIOCore
import NIOPosix
import NIOSSL
import Synchronization

/// An in-process TLS proxy for hiredis, which lacks TLS. hiredis uses one end of a socket pair, and two linked channels
/// relay between the other end and the server. There is no listening socket, so other processes cannot use it.
///
/// The tunnel has no timeouts. The owner of the near end enforces the deadline, and closing that end closes both
/// channels. If the far end fails, the reason is recorded before the near end is closed.
final class Tunnel: Sendable {
    private enum State {
        /// The handshake is running, and nothing is read from hiredis yet. Next: `open` or `broken`.
        case shaking
        /// The tunnel relays data. Next: `broken`.
        case open
        /// The final state, with the first error and its remedy.
        case broken(String)
    }

    private let address: RedisURL
    private let state = Mutex(State.shaking)

    init(to address: RedisURL) { self.address = address }

    /// The tunnel's error and its remedy, or nil if it is healthy or the server simply disconnected.
    var failure: String? {
        state.withLock {
            switch $0 {
            case .shaking:
                """
                the TLS handshake timed out; see whether the server runs, and whether this is its TLS port \
                (redis.conf: tls-port)
                """
            case .open: nil
            case .broken(let why): why
            }
        }
    }

    var isOpen: Bool {
        state.withLock { if case .open = $0 { true } else { false } }
    }

    func opened() {
        state.withLock { if case .shaking = $0 { $0 = .open } }
    }

    func broke(_ error: any Error) {
        state.withLock { state in
            if case .broken = state { return }
            state = .broken(TunnelAdvice.text(on: error, address))
        }
    }

    /// Starts the tunnel. The handshake runs while the near end waits for its first reply.
    /// - Parameter server: A newly connected, unused socket.
    /// - Returns: The non-blocking near end.
    func open(over server: consuming Descriptor, trusting context: NIOSSLContext) throws(DialError) -> Descriptor {
        let kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue) | Int32(SOCK_NONBLOCK.rawValue)
        var ends: [Int32] = [-1, -1]
        guard socketpair(AF_UNIX, kind, 0, &ends) == 0 else { throw DialError(number: errno) }
        let near = Descriptor(ends[0])
        let inner = ends[1]
        let outer = server.handedOn()
        // Both channels share one event loop, because their handlers call each other.
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        Self.bootstrap(on: loop).withConnectedSocket(inner).whenComplete { [self] result in
            switch result {
            case .success(let inner): glue(inner, to: outer, trusting: context)
            case .failure(let error):
                broke(error)
                close(outer)
            }
        }
        return near
    }

    /// Disables automatic reads for backpressure: each end reads only while the other is writable.
    private static func bootstrap(on loop: any EventLoop) -> ClientBootstrap {
        ClientBootstrap(group: loop)
            .channelOption(.autoRead, value: false)
            .channelOption(.maxMessagesPerRead, value: 1)
            .channelOption(
                .recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: RedisLimits.tunnelReadBytes)
            )
            .channelOption(
                .writeBufferWaterMark,
                value: .init(low: RedisLimits.tunnelWaitingBytesMax / 2, high: RedisLimits.tunnelWaitingBytesMax))
    }

    private func glue(_ inner: any Channel, to server: CInt, trusting context: NIOSSLContext) {
        let name = address.isNumeric ? nil : address.host
        Self.bootstrap(on: inner.eventLoop).channelInitializer { [self] outer in
            outer.eventLoop.makeCompletedFuture { [self] in
                // Without a host name, the certificate must list the peer's IP address.
                let tls = try NIOSSLClientHandler(context: context, serverHostname: name)
                try outer.pipeline.syncOperations.addHandlers([tls, TunnelEnd(.outer, of: self, to: inner)])
                try inner.pipeline.syncOperations.addHandler(TunnelEnd(.inner, of: self, to: outer))
            }
        }.withConnectedSocket(server).whenFailure { [self] error in
            broke(error)
            inner.close(promise: nil)
        }
    }
}
