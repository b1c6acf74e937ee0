import Core
import Gate
import HTTPTypes

/// Authenticates and authorizes a request from its head, before the body is read.
struct Authenticator: Sendable {
    let gatekeeper: Gatekeeper
    /// Whether this node terminates TLS itself.
    let isTLS: Bool

    /// - Parameter route: nil for an unknown path. It still needs a key, so anonymous clients cannot probe for paths.
    /// - Throws: 401 if the key is missing or unknown, 403 if it lacks the scope.
    func caller(
        _ method: HTTPRequest.Method, _ route: Route?, _ headers: RequestHeaders
    ) throws(Problem) -> Caller {
        guard !gatekeeper.isOpen else { return .anonymous }
        let wanted: Scope?
        if let route {
            guard let scope = route.scope(for: method) else { return .anonymous }
            // Any valid key may learn which methods a route allows.
            wanted = (route == .data && method == .post) || route.methods.contains(method) ? scope : nil
        } else {
            wanted = nil
        }
        do {
            return try gatekeeper.caller(presenting: key(in: headers), for: wanted)
        } catch {
            switch error {
            case .noKey: throw .noKey
            case .unknownKey: throw .unknownKey
            case .missingScope(let scope): throw .forbidden(scope)
            }
        }
    }

    /// The `Authorization` header takes precedence over the session cookie.
    private func key(in headers: RequestHeaders) -> Substring? {
        if let header = headers.authorization { return Self.bearer(header) }
        return SessionCookie.key(in: headers[values: .cookie], isSecure: isSecure(headers))?[...]
    }

    /// Whether the client uses TLS, here or at a proxy. A forged header only selects which of its own cookies is read.
    func isSecure(_ headers: RequestHeaders) -> Bool {
        // In a chain of proxies, the first entry describes the browser's connection.
        isTLS || headers[.forwardedProto]?.prefix { $0 != "," && $0 != " " }.lowercased() == "https"
    }

    static func showsKey(_ authorization: String?) -> Bool { authorization.flatMap(bearer) != nil }

    /// RFC 6750, 2.1: `Bearer KEY`, the scheme in any letter case.
    private static func bearer(_ header: String) -> Substring? {
        let scheme = "bearer"
        guard header.utf8.count > scheme.utf8.count, header.prefix(scheme.count).lowercased() == scheme else {
            return nil
        }
        let rest = header.dropFirst(scheme.count)
        guard rest.first == " " else { return nil }
        let key = rest.drop { $0 == " " }
        return key.isEmpty ? nil : key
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
        case .health, .livez, .readyz: nil
        // A client that signs in or out has no key yet, or one that is no longer valid.
        case .session where method == .post || method == .delete: nil
        case .device where method == .patch, .names where method == .post, .metricNames: .operate
        case .data: .ingest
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
