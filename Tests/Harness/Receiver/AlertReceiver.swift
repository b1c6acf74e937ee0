import Foundation
package import NIOCore
import NIOHTTP1
import NIOPosix
import Synchronization

/// A scripted HTTP server on a free loopback port. Each request gets the next behaviour in the script. Once the script
/// is exhausted, requests are accepted.
package final class AlertReceiver: Sendable {
    package enum Behaviour: Sendable {
        case take
        case status(Int, headers: [(String, String)] = [])
        /// Never answers.
        case hang
        /// Sends a head and then a body that never ends.
        case drip
        /// Records the alert and closes the connection without responding, so the sender cannot know that it arrived.
        case takeAndHangUp
        case page(String)
    }

    package struct Request: Sendable {
        package let method: String
        package let path: String
        /// Names in lower case.
        package let headers: [String: String]
        package let body: [UInt8]

        package var object: [String: Any] {
            (try? JSONSerialization.jsonObject(with: Data(body)) as? [String: Any]) ?? [:]
        }

        package var id: String { headers["starling-alert-id"] ?? "" }
    }

    private let shared: Shared
    private let channel: any Channel
    package let port: Int

    package convenience init(_ script: [Behaviour] = []) async throws { try await self.init(script) { _ in } }

    /// - Parameter prepare: adds handlers in front of HTTP to each connection, such as one for TLS.
    package init(_ script: [Behaviour], prepare: @escaping @Sendable (any Channel) throws -> Void) async throws {
        let shared = Shared(script)
        let channel = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try prepare(channel)
                    try channel.pipeline.syncOperations.configureHTTPServerPipeline()
                    try channel.pipeline.syncOperations.addHandler(Handler(shared))
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        self.shared = shared
        self.channel = channel
        port = channel.localAddress?.port ?? 0
    }

    package var url: String { "http://127.0.0.1:\(port)/hook" }

    /// All requests in arrival order, including unanswered ones.
    package var requests: [Request] { shared.state.withLock { $0.requests } }

    /// Replaces the script for subsequent requests.
    package func behave(_ script: [Behaviour]) { shared.state.withLock { $0.script = script } }

    /// From now on each GET gets this text, and takes no turn of the script.
    package func show(_ page: String) { shared.state.withLock { $0.page = page } }

    package func close() async {
        try? await channel.close()
    }

    /// State shared by the receiver and its connections.
    fileprivate final class Shared: Sendable {
        struct State {
            var script: [Behaviour]
            var requests: [Request] = []
            var page: String?
        }

        let state: Mutex<State>

        init(_ script: [Behaviour]) {
            state = Mutex(State(script: script))
        }

        func take(_ request: Request) -> Behaviour {
            state.withLock { state in
                state.requests.append(request)
                if request.method == "GET", let page = state.page { return .page(page) }
                return state.script.isEmpty ? .take : state.script.removeFirst()
            }
        }
    }
}

private final class Handler: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let shared: AlertReceiver.Shared
    private var head: HTTPRequestHead?
    private var body: [UInt8] = []

    init(_ shared: AlertReceiver.Shared) {
        self.shared = shared
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let head):
            self.head = head
            body = []
        case .body(let part): body += part.readableBytesView
        case .end: answer(context)
        }
    }

    private func answer(_ context: ChannelHandlerContext) {
        guard let head else { return }
        let headers = Dictionary(head.headers.map { ($0.name.lowercased(), $0.value) }) { first, _ in first }
        let request = AlertReceiver.Request(
            method: head.method.rawValue, path: head.uri, headers: headers, body: body)
        switch shared.take(request) {
        case .hang: break
        case .takeAndHangUp: context.close(promise: nil)
        case .take: respond(context, 204, [])
        case .status(let code, let headers): respond(context, code, headers)
        case .page(let text): respond(context, 200, [], body: text)
        case .drip:
            let head = HTTPResponseHead(
                version: .http1_1, status: .ok, headers: ["transfer-encoding": "chunked"])
            context.write(wrapOutboundOut(.head(head)), promise: nil)
            context.writeAndFlush(
                wrapOutboundOut(.body(.byteBuffer(ByteBuffer(string: "more to come")))), promise: nil)
        }
    }

    private func respond(
        _ context: ChannelHandlerContext, _ code: Int, _ headers: [(String, String)], body: String = ""
    ) {
        var head = HTTPResponseHead(version: .http1_1, status: .init(statusCode: code))
        for (name, value) in headers { head.headers.add(name: name, value: value) }
        if code != 204 { head.headers.add(name: "content-length", value: "\(body.utf8.count)") }
        context.write(wrapOutboundOut(.head(head)), promise: nil)
        if !body.isEmpty { context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(string: body)))), promise: nil) }
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
    }
}
