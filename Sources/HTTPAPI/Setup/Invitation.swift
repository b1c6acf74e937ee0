import Gate
import HTTPTypes
import Ports
import Telemetry

/// `/invitation/{token}`: the page on which an invited person chooses a password.
extension Handlers {
    private static let gone = "This link was used already, or has expired."

    /// Changes nothing, because mail scanners and chats open every link.
    func getInvitation(_ call: Call) async -> Answer {
        guard let person = await invited(by: call) else { return gonePage() }
        return invitationPage(.ok, person, "Choose a password.")
    }

    func postInvitation(_ call: Call) async throws -> Answer {
        let password = try await formFields(call)?.text("password") ?? ""
        guard let book = settings.setup, let person = await invited(by: call) else { return gonePage() }
        do throws(SetupError) {
            return signedIn(with: try await book.accept(invitation: String(call.parameter), password: password), call)
        } catch {
            switch error {
            case .unknown: return gonePage()
            case .invalid(_, let reason): return invitationPage(.badRequest, person, "The password \(reason).")
            case .conflict, .wait, .store:
                return invitationPage(.serviceUnavailable, person, "That did not work just now. Try again in a minute.")
            }
        }
    }

    private func invited(by call: Call) async -> Person? {
        await settings.setup?.person(invitedBy: String(call.parameter))
    }

    private func gonePage() -> Answer {
        plainPage(
            .notFound, title: "Invitation",
            """
            <h1>Starling</h1><p role="alert">\(Self.gone)</p>\
            <p><a href="/">Sign in</a>, or ask an administrator for a new link.</p>
            """)
    }

    /// - Parameter message: Trusted text.
    private func invitationPage(_ status: HTTPResponse.Status, _ person: Person, _ message: String) -> Answer {
        let name = Self.escaped(person.name)
        return plainPage(
            status, title: "Invitation",
            """
            <h1>Welcome to Starling</h1>
            <p role="alert">You are invited as \(person.role == .viewer ? "a" : "an") \(person.role.rawValue). \(message)</p>
            <form method="post">
              <label for="name">Name</label>
              <input id="name" value="\(name)" dir="auto" autocomplete="username" readonly>
              <label for="password">Password, at least \(SetupBook.passwordLengthMin) characters</label>
              <input id="password" name="password" type="password" autocomplete="new-password" required autofocus \
            minlength="\(SetupBook.passwordLengthMin)">
              <button type="submit">Sign in</button>
            </form>
            <p class="hint">This link works once. Later, sign in with this name and your password.</p>
            """)
    }
}
