import HTTPServer
import HTTPTypes
import NIOCore
import Telemetry

/// The requests that clients of InfluxDB make before they write. None of them reads or changes any data.
extension Handlers {
    func getPing(_ call: Call) throws(Problem) -> Answer {
        guard let verbose = try call.query().text("verbose"), !["", "0", "false"].contains(verbose) else {
            return Answer(.noContent, headers: Answer.influxHeaders)
        }
        var json = JSONWriter(capacity: 32)
        json.object { json in
            json.key("version")
            json.value(Answer.influxVersion)
        }
        return Answer(json: json, headers: Answer.influxHeaders)
    }

    func getInfluxHealth(_: Call) -> Answer {
        var json = JSONWriter(capacity: 96)
        json.writeRaw(#"{"name":"influxdb","status":"pass","message":"ready","checks":[],"version":"2.7"}"#)
        return Answer(json: json, headers: Answer.influxHeaders)
    }

    /// `/query`: every database exists, and every other statement gets an error in its result.
    func answerQuery(_ call: Call) async throws -> Answer {
        let (query, form) = (try call.query(), try await form(of: call))
        let statements = Self.statements(in: form.text("q") ?? query.text("q") ?? "")
        guard (1...HTTPLimits.statementsMax).contains(statements.count) else {
            throw Problem.badParameter("q", "must hold 1 to \(HTTPLimits.statementsMax) statements")
        }
        let database = form.database ?? query.database ?? Query.defaultDatabase
        var json = JSONWriter()
        json.object { json in
            json.key("results")
            json.array(statements.enumerated()) { $0.write(result: $1.offset, of: $1.element, database: database) }
        }
        return Answer(json: json, headers: Answer.influxHeaders)
    }

    private func form(of call: Call) async throws -> Query {
        guard call.request.hasBody, let type = call.headers.contentType,
            MediaType.isEssence("application/x-www-form-urlencoded", of: type)
        else { return try Query("") }
        return try Query(String(buffer: try await plainBody(call, bytesMax: HTTPLimits.statementBodyBytesMax))[...])
    }

    /// Splits at the semicolons outside of quotes.
    private static func statements(in text: String) -> [Substring] {
        var quote: Character?
        let parts = text.split { character in
            if character == quote { quote = nil } else if quote == nil, "\"'".contains(character) { quote = character }
            return character == ";" && quote == nil
        }
        return parts.filter { !$0.allSatisfy(\.isWhitespace) }
    }
}

extension JSONWriter {
    fileprivate mutating func write(result index: Int, of statement: Substring, database: String) {
        object { json in
            json.key("statement_id")
            json.value(index)
            switch statement.split(whereSeparator: \.isWhitespace).prefix(2).joined(separator: " ").uppercased() {
            case "CREATE DATABASE": break
            case "SHOW DATABASES":
                json.key("series")
                json.array([database]) { $0.write(database: $1) }
            default:
                json.key("error")
                json.value("Starling answers only CREATE DATABASE and SHOW DATABASES: read with /latest and /history")
            }
        }
    }

    private mutating func write(database: String) {
        object { json in
            json.key("name")
            json.value("databases")
            json.key("columns")
            json.array(["name"]) { $0.value($1) }
            json.key("values")
            json.array([[database]]) { json, row in json.array(row) { $0.value($1) } }
        }
    }
}
