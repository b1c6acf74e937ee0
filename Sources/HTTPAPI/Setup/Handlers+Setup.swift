import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import Setup
import Telemetry

/// What the routes of the set-up share.
extension Handlers {
    /// Runs a change of the set-up, and turns its refusal into a problem.
    func setUp<Value>(_ change: (SetupBook) async throws(SetupError) -> Value) async throws(Problem) -> Value {
        guard let book = settings.setup else { throw .notFound("this node keeps no people, keys or receivers") }
        do { return try await change(book) } catch { throw problem(ofSetup: error) }
    }

    func problem(ofSetup error: SetupError) -> Problem {
        switch error {
        case .invalid(let field, let reason): JSONObject.bad(field, reason)
        case .unknown(let detail): .notFound(detail)
        case .conflict(let detail): Problem(kind: .conflict, detail: detail)
        case .wait(let seconds): .retryLater(.overloaded, "try again in \(seconds) s", seconds: seconds)
        case .store(let error): problem(of: error)
        }
    }

    func setupBody(_ call: Call, members: [String], example: String) async throws -> JSONObject {
        try JSONObject(
            try await jsonBody(call, bytesMax: HTTPLimits.setupBodyBytesMax), members: members, example: example)
    }

    /// An answer that no cache may keep.
    func secret(_ members: (inout JSONWriter) -> Void) -> Answer {
        var json = JSONWriter()
        json.object(members)
        var answer = Answer(json: json, headers: [.cacheControl: "no-store"])
        answer.isCompressible = false
        return answer
    }
}

extension Call {
    /// The path's name of a receiver, a person or a key.
    func name() throws(Problem) -> String {
        guard let name = PercentCoding.decode(parameter, plusIsSpace: false) else {
            throw .badRequest("the name in the path is not percent-encoded UTF-8")
        }
        return name
    }
}

extension JSONObject {
    func required(_ name: String) throws(Problem) -> String {
        guard let text = try text(name) else { throw Self.bad(name, "is missing") }
        return text
    }
}
