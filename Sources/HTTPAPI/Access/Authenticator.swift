import Core
import Gate
import HTTPTypes

/// Authenticates and authorizes a request from its head, before the body is read.
struct Authenticator: Sendable {
    let gatekeeper: Gatekeeper
    /// Whether this node terminates TLS itself.
    let isTLS: Bool

    /// An unknown path needs a key too, so anonymous clients cannot probe for paths.
    /// - Throws: 401 if the key is missing or unknown, 403 if it lacks the scope.
    func caller(of request: Request) throws(Problem) -> Caller {
        guard !gatekeeper.isOpen else { return .anonymous }
        let wanted: Scope?
        if let route = request.route {
            let method = request.method
            guard let scope = route.scope(for: method) else { return .anonymous }
            // Any valid key may learn which methods a route allows.
            wanted = (route == .data && method == .post) || route.methods.contains(method) ? scope : nil
        } else {
            wanted = nil
        }
        do {
            return try gatekeeper.caller(presenting: key(in: request), for: wanted)
        } catch {
            switch error {
            case .noKey: throw .noKey
            case .unknownKey: throw .unknownKey
            case .missingScope(let scope): throw .forbidden(scope)
            }
        }
    }

    /// The `Authorization` header and a key in the query take precedence over the session cookie.
    private func key(in request: Request) -> Substring? {
        if let key = request.shownKey { return key }
        let headers = request.headers
        guard headers.authorization == nil else { return nil }
        return SessionCookie.key(in: headers[values: .cookie], isSecure: isSecure(headers))?[...]
    }

    /// Whether the client uses TLS, here or at a proxy. A forged header only selects which of its own cookies is read.
    func isSecure(_ headers: RequestHeaders) -> Bool {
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

    static func forbidden(_ scope: Scope) -> Problem {
        Problem(
            kind: .forbidden, detail: "this needs a key with the scope \(scope.rawValue), which your key does not have",
            headers: [
                .wwwAuthenticate:
                    "Bearer realm=\"starling\", error=\"insufficient_scope\", scope=\"\(scope.rawValue)\""
            ])
    }
}

extension Route {
    /// The scope that a request to this route requires, or nil if it needs no key.
    func scope(for method: HTTPRequest.Method) -> Scope? {
        switch self {
        case .health, .livez, .readyz, .ping, .influxHealth: nil
        // A client that signs in or out has no key yet, or one that is no longer valid.
        case .session where method == .post || method == .delete: nil
        case .device where method == .patch, .names where method == .post, .metricNames: .operate
        case .data, .writeV1, .writeV2, .writeV3, .query, .remoteWrite, .otlpMetrics: .ingest
        case .device where method == .delete, .restore, .approve, .trainModel, .activateModel, .rollBackModel: .admin
        case .model where method == .put, .shadowModel where method == .post: .admin
        // Keeping a device loses nothing, but releasing it lets the pruner delete its history.
        case .refuse: method == .delete ? .admin : .operate
        case .unacknowledgeAlarm: .operate
        case .mute: .admin
        case .acknowledgeAlarm, .shelveAlarm, .unshelveAlarm, .acceptAlarm, .reopenAlarm, .limit, .relearn: .operate
        default: .read
        }
    }
}
