import Gate
import HTTPServer
import HTTPTypes
import Ports
import Setup
import Telemetry

/// `/people`: who may sign in, and with which role.
extension Handlers {
    func getPeople(_ call: Call) async throws -> Answer {
        let people = try await setUp { book throws(SetupError) in try await book.current().people }
        let now = node.receiptTime()
        var json = JSONWriter()
        json.array(people) { json, person in
            let sessions = person.sessions.filter { $0.until > now }
            json.object { json in
                json.member("name", person.name)
                json.member("role", person.role.rawValue)
                json.key("places")
                json.array(person.places ?? []) { $0.value($1) }
                json.member("state", person.invitation.map { $0.until > now ? "invited" : "expired" } ?? "active")
                json.key("invited_until")
                json.value(person.invitation?.until)
                json.key("sessions")
                json.value(sessions.count)
                json.key("last_sign_in")
                json.value(sessions.last?.since)
            }
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func postPerson(_ call: Call) async throws -> Answer {
        let body = try await setupBody(
            call, members: ["name", "role", "places"], example: #"{"name":"Anna","role":"operator"}"#)
        let (name, role, places) = (try body.required("name"), try body.role(), try body.texts("places") ?? [])
        let token = try await setUp { book throws(SetupError) in
            try await book.invite(name, as: role, places: places, by: call.caller.name)
        }
        return invitation(token, call)
    }

    func postReset(_ call: Call) async throws -> Answer {
        let name = try call.name()
        return invitation(
            try await setUp { book throws(SetupError) in try await book.reset(name, by: call.caller.name) }, call)
    }

    func patchPerson(_ call: Call) async throws -> Answer {
        let name = try call.name()
        let body = try await setupBody(
            call, members: ["role", "places"], example: #"{"role":"viewer","places":["Barn"]}"#)
        let (role, places) = (try body.text("role") == nil ? nil : try body.role(), try body.texts("places"))
        try await setUp { book throws(SetupError) in
            try await book.set(role, places: places, of: name, by: call.caller.name)
        }
        return Answer(.noContent)
    }

    func deletePerson(_ call: Call) async throws -> Answer {
        let name = try call.name()
        try await setUp { book throws(SetupError) in try await book.removePerson(name, by: call.caller.name) }
        return Answer(.noContent)
    }

    func deleteSessions(_ call: Call) async throws -> Answer {
        let name = try call.name()
        try await setUp { book throws(SetupError) in try await book.endSessions(of: name, by: call.caller.name) }
        return Answer(.noContent)
    }

    /// The request's own host is safe to use, because only the administrator who sent it gets the link.
    private func invitation(_ token: String, _ call: Call) -> Answer {
        let scheme = authenticator.isSecure(call.headers) ? "https" : "http"
        let base =
            settings.setup?.settings.shown(.publicURL)
            ?? "\(scheme)://\(call.headers.host ?? "\(settings.host):\(settings.port)")"
        let link = "\(base)/invitation/\(token)"
        return secret { json in
            json.member("invitation", link)
            json.member("qr_code", QRCode.rows(of: link))
        }
    }
}

extension JSONObject {
    fileprivate func role() throws(Problem) -> Person.Role {
        guard let role = Person.Role(rawValue: try required("role")) else {
            throw Self.bad("role", "must be viewer, operator or administrator")
        }
        return role
    }
}
