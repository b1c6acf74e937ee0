import Gate
import HTTPTypes
import NIOCore
import Ports
import Telemetry

/// `/session`: signs in to and out of the dashboard, and lists the scopes of the current key.
extension Handlers {
    private static let keyField = "key"

    func getSession(_ call: Call) -> Answer {
        var json = JSONWriter(capacity: 96)
        json.object { json in
            json.key("open")
            switch call.caller {
            case .anonymous:
                json.value(true)
                json.key("scopes")
                json.array(Scope.allCases) { $0.value($1.rawValue) }
                json.key("signed_in")
                json.value(false)
            case .holder(let key):
                json.value(false)
                json.key("scopes")
                json.array(Scope.allCases.filter(key.allows)) { $0.value($1.rawValue) }
                json.key("signed_in")
                json.value(call.headers.authorization == nil)
            }
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    /// Handles the sign-in form. The key is sent in the body, never in a URL.
    func postSession(_ call: Call) async throws -> Answer {
        let form = "application/x-www-form-urlencoded"
        guard let type = call.headers[.contentType], MediaType.isEssence(form, of: type) else {
            throw Problem(kind: .mediaType, detail: "send Content-Type: \(form) with a field named \(Self.keyField)")
        }
        let tooLarge = Problem(
            kind: .tooLarge, detail: "the body must be at most \(HTTPLimits.sessionBodyBytesMax >> 10) KiB")
        let body = try await wholeBody(call, bytesMax: HTTPLimits.sessionBodyBytesMax, tooLarge: tooLarge)
        let fields = try? Query(Substring(String(buffer: body)))
        guard let keys = settings.keys else { return seeDashboard() }
        guard let shown = fields?.text(Self.keyField), let key = keys.find(shown) else {
            return signInPage(
                .unauthorized, "This key is not recognized. Check it, or ask for a new one.")
        }
        guard key.allows(.read) else {
            return signInPage(.forbidden, "This key lacks the read scope. Sign in with a key that has it.")
        }
        var answer = seeDashboard()
        answer.headers[.setCookie] = SessionCookie.setting(shown, isSecure: authenticator.isSecure(call.headers))
        return answer
    }

    func deleteSession(_ call: Call) -> Answer {
        var answer = Answer(.noContent, headers: [.cacheControl: "no-store"])
        answer.headers[.setCookie] = SessionCookie.removing(isSecure: authenticator.isSecure(call.headers))
        return answer
    }

    private func seeDashboard() -> Answer {
        Answer(.seeOther, headers: [.location: "/", .cacheControl: "no-store"])
    }

    // MARK: Sign-in page

    /// The page that browsers get instead of a problem response. It runs no script and loads no other file, because all
    /// other files require a key.
    func signInPage(_ status: HTTPResponse.Status, _ message: String) -> Answer {
        var answer = Answer(status, body: .buffer(files.signIn.page(saying: message)))
        answer.headers[.contentType] = MediaType.html
        answer.headers[.cacheControl] = "no-store"
        answer.headers[.contentSecurityPolicy] = files.signIn.contentSecurityPolicy
        answer.headers[.frameOptions] = "DENY"
        // With a stricter policy the browser would submit the form with `Origin: null`.
        answer.headers[.referrerPolicy] = "same-origin"
        if status == .unauthorized { answer.headers[.wwwAuthenticate] = "Bearer realm=\"starling\"" }
        answer.isCompressible = false
        return answer
    }

    static let signInMessage = "This flock requires an API key."
}
