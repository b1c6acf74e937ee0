package import HTTPTypes
package import Ports

/// A path, and what each method needs there.
package final class Route: Hashable, Sendable {
    /// The systems that send readings. Their routes reveal nothing about the fleet, and answer in their `Dialect`.
    package enum Senders: Sendable { case starling, webhooks, influx, prometheus, otlp }

    /// The routes that the server treats in a way of their own.
    package enum Purpose: Sendable {
        /// A browser without a key gets the page on which it signs in.
        case dashboard
        /// Only the node's own pages may sign in and out.
        case session
        /// The body may be a large file.
        case upload
        /// The link in a message carries its own signature, so any page may open it.
        case link
        /// Its senders speak no TLS.
        case withoutTLS
    }

    package struct Operation: Sendable {
        package let method: HTTPRequest.Method
        /// Nil if the operation needs no key.
        package let scope: Scope?
        /// Whether `Intake` reads the body, on the event loop if it is small.
        let takesReadings: Bool

        package init(_ method: HTTPRequest.Method, _ scope: Scope?, takesReadings: Bool = false) {
            (self.method, self.scope, self.takesReadings) = (method, scope, takesReadings)
        }
    }

    /// The path as `openapi.json` and the labels of metrics write it.
    package let template: String
    /// The allowed methods, in the order of `Allow`. Every `GET` also answers `HEAD`.
    package let methods: [HTTPRequest.Method]
    let senders: Senders?
    let purpose: Purpose?
    let takesReadings: Bool
    fileprivate let paths: [String]
    private let operations: [Operation]

    /// - Parameters:
    ///   - path: A `PathPattern`.
    ///   - prefix: The route is also served below this path.
    package init(
        _ path: String, alsoBelow prefix: String?, for senders: Senders?, as purpose: Purpose?,
        _ operations: [Operation]
    ) {
        template = path.replacing("...}", with: "}")
        paths = [path] + (prefix.map { [$0 + path] } ?? [])
        self.senders = senders
        self.purpose = purpose
        self.operations = operations
        methods = operations.flatMap { $0.method == .get ? [.get, .head] : [$0.method] }
        takesReadings = operations.contains(where: \.takesReadings)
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
    var parameters: [Substring] = []
}

/// Finds the route of a request.
package final class Router: Sendable {
    package let routes: [Route]
    /// `/data`, which most requests ask for.
    let data: Route?
    private let exact: [Substring: Route]
    private let patterns: [(PathPattern, Route)]

    package init(_ routes: [Route]) {
        let paths = routes.flatMap { route in route.paths.map { (path: $0[...], route: route) } }
        self.routes = routes
        exact = Dictionary(uniqueKeysWithValues: paths.filter { !$0.path.contains("{") })
        patterns = paths.filter { $0.path.contains("{") }.map { (PathPattern(String($0.path)), $0.route) }
        data = exact["/data"]
    }

    /// - Returns: nil for an unknown path.
    func match(_ target: String) -> RouteMatch? {
        if target == "/data", let data { return RouteMatch(route: data) }
        let path = RequestTarget(target).path
        if let route = exact[path] { return RouteMatch(route: route) }
        for (pattern, route) in patterns {
            if let parameters = pattern.parameters(in: path) { return RouteMatch(route: route, parameters: parameters) }
        }
        return nil
    }
}
