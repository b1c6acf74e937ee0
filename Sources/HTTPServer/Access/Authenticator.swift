package import Gate
import HTTPTypes
import Ports

/// Authenticates and authorizes a request from its head, before the body is read.
package struct Authenticator: Sendable {
    package let gatekeeper: Gatekeeper
    /// Whether this node terminates TLS itself.
    package let isTLS: Bool
    package let proxy: SignOnProxy?
    /// The routes that a person of some places may use.
    package let routesForPlaces: Set<Route>

    package init(gatekeeper: Gatekeeper, isTLS: Bool, proxy: SignOnProxy?, routesForPlaces: Set<Route>) {
        self.gatekeeper = gatekeeper
        self.isTLS = isTLS
        self.proxy = proxy
        self.routesForPlaces = routesForPlaces
    }

    /// An unknown path needs a key too, so anonymous clients cannot probe for paths.
    /// - Parameter peer: The address of the connection's other end.
    /// - Throws: 401 if the key is missing or unknown, 403 if it lacks the scope.
    func caller(of request: Request, from peer: @autoclosure () -> String?) throws(Problem) -> Caller {
        // On an open node, a person who has signed in still acts under their name and role.
        if gatekeeper.isOpen, request.isForSenders { return .anonymous }
        let operation = request.route?.operation(for: request.method)
        let needsNoKey = operation.map { $0.scope == nil } ?? request.route?.needsNoKey ?? false
        guard !needsNoKey else { return .anonymous }
        let caller: Caller
        do {
            // Any valid key may learn which methods a route allows.
            if let name = proxy?.name(in: request, from: peer()) {
                caller = try gatekeeper.caller(named: name, for: operation?.scope)
            } else {
                caller = try gatekeeper.caller(presenting: key(in: request), for: operation?.scope)
            }
        } catch {
            switch error {
            case .noKey: throw .noKey
            case .unknownKey: throw .unknownKey
            case .unknownPerson: throw .unknownPerson
            case .missingScope(let scope): throw .forbidden(scope)
            }
        }
        guard caller.places.isEmpty || request.route.map(routesForPlaces.contains) ?? true else { throw .otherPlaces }
        return caller
    }

    /// Whether a node with TLS takes this request without. Whoever overhears its key must not be able to read or change anything.
    func admitsInClear(_ request: Request) -> Bool {
        guard request.method == .post else { return false }
        guard !gatekeeper.isOpen else { return true }
        guard case .holder(let key)? = try? gatekeeper.caller(presenting: request.shownKey, for: .ingest) else {
            return false
        }
        return key.scopes == [.ingest]
    }

    /// The `Authorization` header and a key in the query take precedence over the session cookie.
    package func key(in request: Request) -> Substring? {
        if let key = request.shownKey { return key }
        let headers = request.headers
        guard headers.authorization == nil else { return nil }
        return SessionCookie.key(in: headers[values: .cookie], isSecure: isSecure(headers))?[...]
    }

    /// Whether the client uses TLS, here or at a proxy. A forged header only selects which of its own cookies is read.
    package func isSecure(_ headers: RequestHeaders) -> Bool {
        // In a chain of proxies, the first entry describes the browser's connection.
        isTLS || headers[.forwardedProto]?.prefix { $0 != "," && $0 != " " }.lowercased() == "https"
    }
}

extension Problem {
    static let noKey = Problem(
        kind: .unauthorized, detail: "this node requires an API key: send Authorization: Bearer KEY, or sign in at /",
        headers: [.wwwAuthenticate: "Bearer realm=\"starling\""])
    static let unknownKey = Problem(
        kind: .unauthorized, detail: "this node does not recognize the key: ask for a new one, or sign in again at /",
        headers: [.wwwAuthenticate: "Bearer realm=\"starling\", error=\"invalid_token\""])
    static let unknownPerson = Problem(
        kind: .forbidden,
        detail: "nobody here has the name that you signed on with: ask an administrator to invite that name")
    package static let otherPlaces = Problem(
        kind: .forbidden, detail: "this concerns places that are not yours: ask somebody who has all places")

    static func forbidden(_ scope: Scope) -> Problem {
        Problem(
            kind: .forbidden, detail: "this needs a key with the scope \(scope.rawValue), which your key does not have",
            headers: [
                .wwwAuthenticate:
                    "Bearer realm=\"starling\", error=\"insufficient_scope\", scope=\"\(scope.rawValue)\""
            ])
    }
}
