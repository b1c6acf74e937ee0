import HTTPServer
import HTTPTypes
import Ports
import Setup
import Telemetry

/// `/invitation/{token}`: the page on which an invited person chooses a password.
extension Handlers {
    /// Changes nothing, because mail scanners and chats open every link.
    func getInvitation(_ call: Call) async -> Answer {
        let say = call.request.language
        guard let person = await invited(by: call) else { return gonePage(say) }
        return invitationPage(.ok, person, in: say, say("Choose a password."))
    }

    func postInvitation(_ call: Call) async throws -> Answer {
        let say = call.request.language
        let password = try await formFields(call)?.text("password") ?? ""
        guard let book = settings.setup, let person = await invited(by: call) else { return gonePage(say) }
        do throws(SetupError) {
            return signedIn(with: try await book.accept(invitation: String(call.parameter), password: password), call)
        } catch {
            switch error {
            case .unknown: return gonePage(say)
            case .invalid(_, let reason):
                return invitationPage(.badRequest, person, in: say, say("The password \(reason)."))
            case .conflict, .wait, .store:
                return invitationPage(
                    .serviceUnavailable, person, in: say, say("That did not work just now. Try again in a minute."))
            }
        }
    }

    private func invited(by call: Call) async -> Person? {
        await settings.setup?.person(invitedBy: String(call.parameter))
    }

    private func gonePage(_ say: Language) -> Answer {
        let link = #"<a href="/">\#(say("Sign in"))</a>"#
        return plainPage(
            .notFound, title: say("Invitation"), in: say,
            """
            <h1>Starling</h1><p role="alert">\(say("This link was used already, or has expired."))</p>\
            <p>\(say("\(link), or ask an administrator for a new link."))</p>
            """)
    }

    /// - Parameter message: Trusted text.
    private func invitationPage(_ status: HTTPResponse.Status, _ person: Person, in say: Language, _ message: String)
        -> Answer
    {
        let role = say(word: (person.role == .viewer ? "a " : "an ") + person.role.rawValue)
        return plainPage(
            status, title: say("Invitation"), in: say,
            """
            <h1>\(say("Welcome to Starling"))</h1>
            <p role="alert">\(say("You are invited as \(role).")) \(message)</p>
            <form method="post">
              <label for="name">\(say("Name"))</label>
              <input id="name" value="\(person.name.escapedForHTML)" dir="auto" autocomplete="username" readonly>
              <label for="password">\(say("Password, at least \(SetupBook.passwordLengthMin) characters"))</label>
              <input id="password" name="password" type="password" autocomplete="new-password" required autofocus \
            minlength="\(SetupBook.passwordLengthMin)">
              <button type="submit">\(say("Sign in"))</button>
            </form>
            <p class="hint">\(say("This link works once. Later, sign in with this name and your password."))</p>
            """)
    }
}
