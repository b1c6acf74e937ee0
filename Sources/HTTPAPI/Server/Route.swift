package import HTTPTypes
import Ports

/// One row of the route table: a path, and what each method needs and does there.
package final class Route: Hashable, Sendable {
    typealias Handler = @Sendable (Handlers) -> (Call) async throws -> Answer

    /// The systems that send readings. Their routes reveal nothing about the fleet, and answer in their `Dialect`.
    enum Senders: Sendable { case starling, webhooks, influx, prometheus, otlp }

    struct Operation: Sendable {
        enum Action: Sendable {
            case run(Handler)
            /// `Intake` reads the body, on the event loop if it is small.
            case takeReadings
        }

        let method: HTTPRequest.Method
        /// Nil if the operation needs no key.
        let scope: Scope?
        let action: Action

        static let readings = Self(method: .post, scope: .ingest, action: .takeReadings)

        static func on(_ method: HTTPRequest.Method, _ scope: Scope?, _ handler: @escaping Handler) -> Self {
            Self(method: method, scope: scope, action: .run(handler))
        }
    }

    /// The path as `openapi.json` and the labels of metrics write it.
    package let template: String
    /// The allowed methods, in the order of `Allow`. Every `GET` also answers `HEAD`.
    package let methods: [HTTPRequest.Method]
    let senders: Senders?
    let takesReadings: Bool
    fileprivate let paths: [String]
    private let operations: [Operation]

    /// - Parameters:
    ///   - path: A `PathPattern`.
    ///   - prefix: The route is also served below this path.
    init(_ path: String, alsoBelow prefix: String? = nil, for senders: Senders? = nil, _ operations: Operation...) {
        template = path.replacing("...}", with: "}")
        paths = [path] + (prefix.map { [$0 + path] } ?? [])
        self.senders = senders
        self.operations = operations
        methods = operations.flatMap { $0.method == .get ? [.get, .head] : [$0.method] }
        takesReadings = operations.contains { if case .takeReadings = $0.action { true } else { false } }
    }

    func operation(for method: HTTPRequest.Method) -> Operation? {
        let method = method == .head ? .get : method
        return operations.first { $0.method == method }
    }

    var needsNoKey: Bool { operations.allSatisfy { $0.scope == nil } }
    var allow: String { (methods + [.options]).map(\.rawValue).joined(separator: ", ") }

    package static func == (lhs: Route, rhs: Route) -> Bool { lhs === rhs }
    package func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}

/// A matched route and its path parameters, still percent-encoded. The handler decodes them once.
struct RouteMatch: Sendable {
    let route: Route
    let parameters: [Substring]

    private static let paths = Route.all.flatMap { route in route.paths.map { (path: $0[...], route: route) } }
    private static let exact = Dictionary(uniqueKeysWithValues: paths.filter { !$0.path.contains("{") })
    private static let patterns = paths.filter { $0.path.contains("{") }.map {
        (PathPattern(String($0.path)), $0.route)
    }

    init(_ route: Route, parameters: [Substring] = []) {
        self.route = route
        self.parameters = parameters
    }

    /// - Parameter path: The raw path without the query.
    /// - Returns: nil for an unknown path.
    init?(path: Substring) {
        if let route = Self.exact[path] {
            self.init(route)
            return
        }
        for (pattern, route) in Self.patterns {
            guard let parameters = pattern.parameters(in: path) else { continue }
            self.init(route, parameters: parameters)
            return
        }
        return nil
    }
}
