import HTTPServer
import HTTPTypes
import Ports

/// One row of the route table: a route, and the handler of each of its methods.
struct RouteRow: Sendable {
    typealias Handler = @Sendable (Handlers) -> (Call) async throws -> Answer

    /// What a request changes. The dry run of a change of the set-up shows nothing of its answer, which can have secrets.
    enum Effect {
        case plant, setup
        /// These remove the device in the path, and need no draft for that.
        case deletion, retirement
    }

    struct Action: Sendable {
        let operation: Route.Operation
        /// Nil for readings, which the server takes itself.
        let handler: Handler?
        var effect: Effect?

        static let readings = Self(operation: Route.Operation(.post, .ingest, takesReadings: true), handler: nil)

        static func on(_ method: HTTPRequest.Method, _ scope: Scope?, _ handler: @escaping Handler) -> Self {
            Self(operation: Route.Operation(method, scope), handler: handler)
        }

        static func edit(_ effect: Effect, _ method: HTTPRequest.Method, _ scope: Scope, _ handler: @escaping Handler)
            -> Self
        {
            Self(operation: Route.Operation(method, scope), handler: handler, effect: effect)
        }
    }

    let route: Route
    private let actions: [Action]

    init(
        _ path: String, alsoBelow prefix: String? = nil, for senders: Route.Senders? = nil,
        as purpose: Route.Purpose? = nil, _ actions: Action...
    ) {
        route = Route(path, alsoBelow: prefix, for: senders, as: purpose, actions.map(\.operation))
        self.actions = actions
    }

    func action(of method: HTTPRequest.Method) -> Action? { actions.first { $0.operation.method == method } }
}
