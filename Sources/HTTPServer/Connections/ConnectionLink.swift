import NIOCore

/// A task's access to the `ConnectionHandler` of its request, which is confined to an event loop.
struct ConnectionLink: Sendable {
    private let handler: NIOLoopBound<ConnectionHandler>
    let channel: any Channel

    init(_ handler: ConnectionHandler, _ channel: any Channel) {
        self.handler = NIOLoopBound(handler, eventLoop: channel.eventLoop)
        self.channel = channel
    }

    func execute(_ body: @escaping @Sendable (ConnectionHandler) -> Void) {
        channel.eventLoop.execute { body(handler.value) }
    }

    /// Suspends until `poll` returns a value or throws. The handler calls it whenever the connection changes.
    func wait<Value: Sendable>(
        for poll: @escaping @Sendable (ConnectionHandler) throws -> Value?
    ) async throws -> Value {
        try await withCheckedThrowingContinuation { continuation in
            execute { handler in
                handler.wait {
                    do {
                        guard let value = try poll(handler) else { return false }
                        continuation.resume(returning: value)
                    } catch {
                        continuation.resume(throwing: error)
                    }
                    return true
                }
            }
        }
    }
}
