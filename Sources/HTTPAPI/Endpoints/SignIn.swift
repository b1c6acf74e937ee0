import Foundation
import Gate
import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import Setup
import Telemetry

/// `/session`: signs in to and out of the dashboard, and tells who is signed in and what they may do.
extension Handlers {
    func getSession(_ call: Call) -> Answer {
        let key: AccessKey? = if case .holder(let key) = call.caller { key } else { nil }
        // Only the proxy could sign such a person out.
        let isSignedOn =
            settings.signOnProxy?.name(in: call.request, from: call.channel.remoteAddress?.ipAddress) != nil
        var json = JSONWriter(capacity: 96)
        json.object { json in
            json.key("open")
            json.value(authenticator.gatekeeper.isOpen)
            json.key("scopes")
            json.array(Scope.allCases.filter { key?.allows($0) ?? true }) { $0.value($1.rawValue) }
            json.key("signed_in")
            json.value(key != nil && call.headers.authorization == nil && !isSignedOn)
            if let key, key.isOfPerson { json.member("person", key.name) }
            // Behind a proxy, a client sees the proxy's certificate.
            if !call.headers.isForwarded { json.member("certificate_pin", settings.certificates?.pin) }
            guard !call.caller.places.isEmpty else { return }
            json.key("some_places")
            json.value(true)
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    /// Handles the sign-in form. Its field `key` holds a key, or the password that goes with `name`.
    func postSession(_ call: Call) async throws -> Answer {
        let (fields, say) = (try await formFields(call), call.request.language)
        let secret = fields?.text("password") ?? fields?.text("key") ?? ""
        // A key that was copied often comes with a space or a line end.
        let shown = secret.trimmingCharacters(in: .whitespacesAndNewlines)
        let gatekeeper = authenticator.gatekeeper
        for text in [secret, shown] {
            guard let key = gatekeeper.find(text[...]) else { continue }
            guard key.allows(.read) else {
                return signInPage(
                    .forbidden, in: say, say("This key lacks the read scope. Sign in with a key that has it."))
            }
            return signedIn(with: text, call)
        }
        if let name = fields?.text("name"), name.contains(where: { !$0.isWhitespace }), let book = settings.setup {
            return await signIn(name, password: secret, book, call)
        }
        guard !gatekeeper.isOpen else { return seeDashboard() }
        return signInPage(
            .unauthorized, in: say, say("This key is not recognized. Check it. With a password, give your name too."))
    }

    private func signIn(_ name: String, password: String, _ book: SetupBook, _ call: Call) async -> Answer {
        let say = call.request.language
        do {
            if let session = try await book.signIn(name, password: password) { return signedIn(with: session, call) }
            return signInPage(
                .unauthorized, in: say,
                say("This name or password is not recognized. An administrator can send you a new link."))
        } catch {
            guard case .wait(let seconds) = error else {
                return signInPage(
                    .serviceUnavailable, in: say,
                    say("The store does not answer, so nobody can sign in. Try again later."))
            }
            var answer = signInPage(
                .tooManyRequests, in: say, say("There were too many tries. Try again in \(seconds) s."))
            answer.headers[.retryAfter] = String(seconds)
            return answer
        }
    }

    /// The browser forgets its cookie even if the store is away and the session cannot be ended there.
    func deleteSession(_ call: Call) async -> Answer {
        if let secret = authenticator.key(in: call.request) { try? await settings.setup?.signOut(String(secret)) }
        var answer = Answer(.noContent, headers: [.cacheControl: "no-store"])
        answer.headers[.setCookie] = SessionCookie.removing(isSecure: authenticator.isSecure(call.headers))
        return answer
    }

    /// The fields of a submitted form. Secrets are sent in its body, never in a URL.
    /// - Returns: nil if they cannot be read.
    func formFields(_ call: Call) async throws -> Query? {
        let form = "application/x-www-form-urlencoded"
        guard let type = call.headers[.contentType], MediaType.isEssence(form, of: type) else {
            throw Problem(kind: .mediaType, detail: "send Content-Type: \(form) with a field named key or password")
        }
        let tooLarge = Problem(
            kind: .tooLarge, detail: "the body must be at most \(HTTPLimits.sessionBodyBytesMax >> 10) KiB")
        let body = try await wholeBody(call, bytesMax: HTTPLimits.sessionBodyBytesMax, tooLarge: tooLarge)
        return try? Query(Substring(String(buffer: body)))
    }

    func signedIn(with secret: String, _ call: Call) -> Answer {
        var answer = seeDashboard()
        answer.headers[.setCookie] = SessionCookie.setting(secret, isSecure: authenticator.isSecure(call.headers))
        return answer
    }

    private func seeDashboard() -> Answer {
        Answer(.seeOther, headers: [.location: "/", .cacheControl: "no-store"])
    }

    /// The page that browsers get instead of a problem response.
    func signInPage(_ status: HTTPResponse.Status, in say: Language, _ message: String? = nil) -> Answer {
        let message = message ?? say("This flock requires an API key, or your name and password.")
        var answer = page(status, files.signIn.page(saying: message, in: say))
        if status == .unauthorized { answer.headers[.wwwAuthenticate] = "Bearer realm=\"starling\"" }
        return answer
    }
}
