import Glibc
import Logging
import NIOCore
import NIOHTTP1
import NIOPosix
import ServiceLifecycle

/// Runs the HTTP server in a service group and turns a failure to bind into a readable error.
package struct HTTPServerService: Service, CustomStringConvertible {
    /// Requests that wait for their task to start: at most one per connection.
    typealias Tasks = AsyncStream<Call>

    package let host: String
    package let port: Int
    package let certificates: Certificates?
    package let frontDoor: FrontDoor
    package let onListening: @Sendable (Int) async -> Void

    package init(
        host: String, port: Int, certificates: Certificates?, frontDoor: FrontDoor,
        onListening: @escaping @Sendable (Int) async -> Void
    ) {
        self.host = host
        self.port = port
        self.certificates = certificates
        self.frontDoor = frontDoor
        self.onListening = onListening
    }

    private var address: String { "\(host):\(port)" }
    package var description: String { "HTTP on \(address)" }

    package func run() async throws {
        let (calls, tasks) = Tasks.makeStream()
        let listener = try await listen(tasks)
        let port = listener.localAddress?.port ?? port
        frontDoor.logger.info("Server started and listening on \(host):\(port)")
        await onListening(port)
        // One closure for all tasks, so that they do not each copy the front door.
        let serve: @Sendable (Call) async -> Void = { [frontDoor] call in
            await withTaskCancellationHandler {
                await frontDoor.serve(call)
            } onCancel: {
                call.channel.close(promise: nil)
            }
        }
        await withGracefulShutdownHandler {
            await withDiscardingTaskGroup { group in
                for await call in calls { group.addTask { await serve(call) } }
            }
        } onGracefulShutdown: {
            listener.close(promise: nil)
        }
        // The socket is still open if this task was cancelled.
        try? await listener.close()
    }

    private func listen(_ tasks: Tasks.Continuation) async throws -> any Channel {
        do {
            return try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .serverChannelOption(.backlog, value: Int32(HTTPLimits.backlogMax))
                .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
                .serverChannelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.addHandler(
                            Listener(count: frontDoor.connections) { tasks.finish() })
                    }
                }
                .childChannelOption(.allowRemoteHalfClosure, value: true)
                .childChannelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture { try setUp(channel, tasks) }
                }
                .bind(host: host, port: port).get()
        } catch let error as IOError {
            throw HTTPAPIError.cannotListen(address: address, reason: error.description)
        }
    }

    private func setUp(_ channel: any Channel, _ tasks: Tasks.Continuation) throws {
        Self.probeVanishedPeers(channel)
        let pipeline = channel.pipeline.syncOperations
        if let certificates {
            try pipeline.addHandler(TLSChoice(certificates.context))
        }
        var limits = NIOHTTPDecoderLimitConfiguration()
        limits.maxHeaderFieldSize = HTTPLimits.headerFieldBytesMax
        limits.maxHeaderListSize = HTTPLimits.headerBytesMax
        limits.maxHeaderFieldCount = HTTPLimits.headerCountMax
        let decoder = HTTPRequestDecoder(limitConfiguration: limits)
        try pipeline.addHandler(ByteToMessageHandler(decoder, maximumBufferSize: HTTPLimits.undecodedBytesMax))
        try pipeline.addHandler(ConnectionHandler(channel, frontDoor: frontDoor, tasks: tasks))
    }

    /// Enables TCP keepalive. Idle connections live long, so those of vanished clients would otherwise pile up.
    private static func probeVanishedPeers(_ channel: any Channel) {
        guard let options = channel.syncOptions else { return }
        // Errors are ignored: a connection that has already closed needs no keepalive.
        try? options.setOption(.socketOption(.so_keepalive), value: 1)
        for (name, value) in [
            (TCP_KEEPIDLE, HTTPLimits.probeAfterSeconds), (TCP_KEEPINTVL, HTTPLimits.probeEverySeconds),
            (TCP_KEEPCNT, HTTPLimits.probesMax),
        ] {
            try? options.setOption(.tcpOption(NIOBSDSocket.Option(rawValue: name)), value: value)
        }
    }
}
