import Gate
import NIOCore
import NIOHTTP1

/// What a `ConnectionHandler` is doing with its current request.
enum ConnectionState {
    /// The connection is between two requests. → collecting, answering, closing
    case idle
    /// A small body of readings is arriving. → answering, closing
    case collecting(any WriteFormat, Caller)
    /// A task, the node or the timer of a delayed refusal will deliver the answer. → idle, discarding, closing
    case answering
    /// The answer is written; the handler reads and drops the rest of the body. → idle, closing
    case discarding(bytesMax: Int, until: NIODeadline, closes: Bool)
    /// The handler serves no further request.
    case closing
}

/// What a connection delivers to its handler. The handler processes it strictly in order.
enum ConnectionInput {
    case part(HTTPServerRequestPart)
    /// No further request follows.
    case end
    case failure(any Error)
}

/// The connection closed or delivered malformed HTTP while a task was using it.
struct ConnectionLost: Error {}
