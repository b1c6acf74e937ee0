import Gate
import HTTPServer
import Ports
import Setup
import Telemetry

/// `/phone`: a person sets up their own phone.
struct PhoneRoutes {
    let handlers: Handlers

    func put(_ call: Call) async throws -> Answer {
        let person = try Self.person(of: call)
        let phone = try await handlers.setUp { book throws(SetupError) in try await book.renewPhone(of: person) }
        // The form of https://docs.ntfy.sh/subscribe/phone/#ntfy-links, which only the app for Android opens.
        let link = "ntfy:" + phone.topic.drop { $0 != "/" } + (phone.topic.hasPrefix("https") ? "" : "?secure=false")
        return handlers.secret { json in
            json.member("name", phone.name)
            json.member("topic", phone.topic)
            json.member("subscribe", link)
            json.member("qr_code", QRCode.rows(of: link))
        }
    }

    func test(_ call: Call) async throws -> Answer {
        let setup = try await handlers.setUp { book throws(SetupError) in try await book.current() }
        let own = setup.phones(of: try Self.person(of: call)).map { setup.receivers[$0].name }
        let name = try call.query().text("name") ?? own.first
        guard let name, own.contains(name) else {
            throw Problem.notFound("you have no such phone: PUT /phone adds one")
        }
        return try await ReceiverRoutes(handlers: handlers).test(receiver: name)
    }

    private static func person(of call: Call) throws(Problem) -> String {
        guard case .holder(let key) = call.caller, key.isOfPerson else {
            throw Problem(kind: .conflict, detail: "a phone belongs to a person: sign in with a name and a password")
        }
        return key.name
    }
}
