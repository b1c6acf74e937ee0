import HTTPTypes

/// The cross-origin policy (WHATWG Fetch): other origins are denied unless `--cors` lists them.
package struct Origins: Sendable {
    /// Allowed origins in the form that browsers send. `*` allows all.
    let allowed: Set<String>

    private let refusesForeignHosts: Bool

    package init(_ allowed: [String], refusesForeignHosts: Bool = false) {
        self.allowed = Set(allowed.map { $0.lowercased() })
        self.refusesForeignHosts = refusesForeignHosts
    }

    /// Top-level domains that cannot be registered (RFC 6761, 6762 and ICANN's `internal`) or that proxies invent.
    /// Under `arpa` only `home.arpa` is reserved (RFC 8375); other names are delegated.
    private static let ownLabels: Set<Substring> = [
        "localhost", "local", "localdomain", "lan", "home", "internal", "intranet", "test", "example", "invalid",
    ]

    /// Whether `Host` must be refused as a public name that a third party could point at this node (DNS rebinding).
    func isForeign(host authority: String?) -> Bool {
        guard refusesForeignHosts, let authority, !authority.hasPrefix("[") else { return false }
        let name = authority.lowercased().prefix { $0 != ":" }
        let labels = name.split(separator: ".")
        // A single label is a name on this machine or network. IP addresses end in a number.
        guard labels.count > 1, let last = labels.last, last.contains(where: \.isLetter) else { return false }
        return !Self.ownLabels.contains(last) && !labels.suffix(2).elementsEqual(["home", "arpa"])
    }

    /// Whether a browser sent the request for a page that `--cors` does not list. Devices send neither header, so they
    /// may reach a node under any host name.
    func isDisallowedOrigin(_ headers: RequestHeaders) -> Bool {
        headers.isFromBrowser && origin(of: headers) == nil
    }

    private static let preflightSeconds = 600
    private static let methods = "GET, HEAD, POST, PUT, PATCH, DELETE"
    /// Request headers that the node reads and that CORS does not safelist, or safelists only for some values.
    private static let requestHeaders =
        "accept, authorization, content-encoding, content-type, if-none-match, last-event-id, x-request-id"
    /// Response headers that the node sends and that browsers hide from scripts by default.
    private static let exposedHeaders =
        "accept-encoding, allow, date, etag, retry-after, www-authenticate, x-request-id, x-starling-partial, "
        + "x-starling-truncated, x-starling-before"

    /// The request's origin, if it is allowed.
    private func origin(of headers: RequestHeaders) -> String? {
        guard !allowed.isEmpty, headers.isFromBrowser, let origin = headers[.origin] else { return nil }
        return allowed.contains("*") || allowed.contains(origin.lowercased()) ? origin : nil
    }

    /// The response to a CORS preflight request, which carries no key.
    func preflight(_ method: HTTPRequest.Method, _ headers: RequestHeaders) -> Answer? {
        guard method == .options, headers[.accessControlRequestMethod] != nil, origin(of: headers) != nil else {
            return nil
        }
        return Answer(
            .noContent,
            headers: [
                .accessControlAllowMethods: Self.methods, .accessControlAllowHeaders: Self.requestHeaders,
                .accessControlMaxAge: String(Self.preflightSeconds),
            ])
    }

    /// Adds CORS headers, but not `Access-Control-Allow-Credentials`: a cross-origin page must send its own key.
    func mark(_ answer: inout Answer, to headers: RequestHeaders) {
        guard !allowed.isEmpty else { return }
        answer.headers.append(HTTPField(name: .vary, value: "Origin"))
        guard let origin = origin(of: headers) else { return }
        answer.headers[.accessControlAllowOrigin] = allowed.contains("*") ? "*" : origin
        answer.headers[.accessControlExposeHeaders] = Self.exposedHeaders
    }

    /// Detects cross-site request forgery: another site's page makes a browser change state here, using its cookie or
    /// an open node. As in Go's `CrossOriginProtection`, `Sec-Fetch-Site` takes precedence over `Origin`.
    ///
    /// - Parameter isPage: The request was authenticated by cookie. `--cors` is then ignored, because a page on another
    ///   port or subdomain is the same *site* and passes `SameSite`.
    func isForged(_ method: HTTPRequest.Method, _ headers: RequestHeaders, isPage: Bool, authority: String?) -> Bool {
        switch method {
        case .get, .head, .options: return false
        default: break
        }
        if !isPage, origin(of: headers) != nil { return false }
        switch headers[.secFetchSite] {
        case "same-origin", "none": return false
        case .some: return true
        case nil: break
        }
        guard let origin = headers[.origin] else { return false }
        guard let start = origin.firstRange(of: "://")?.upperBound else { return true }
        return origin[start...].lowercased() != authority?.lowercased()
    }
}

extension Problem {
    static let foreignHost = Problem(
        kind: .forbidden,
        detail:
            """
            this node has no API keys and serves only its own machine: address it as 127.0.0.1 or localhost, or \
            start it with --api-keys or --insecure-open
            """)
    static let crossOrigin = Problem(
        kind: .forbidden,
        detail: """
            the request comes from a page of another origin: allow the origin with --cors, and make sure that any \
            proxy forwards the Host header unchanged
            """)
}
