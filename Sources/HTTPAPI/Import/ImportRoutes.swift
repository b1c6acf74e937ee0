import Formats
import HTTPServer
import NIOCore
import Ports
import Telemetry

/// The routes through which `starling import` reaches the `ImportBook`.
struct ImportRoutes {
    private static let waitedMillisecondsMax = 1 << 40

    let handlers: Handlers

    /// `POST /import/announce`. The answer says nothing of what is stored, since the key may have no right to read.
    func announce(_ call: Call) async throws -> Answer {
        let (part, ledger) = try await part(in: call)
        try await ImportBook(on: handlers, for: call.caller).announce(part)
        var json = JSONWriter()
        json.object { $0.member("warning", ImportBook.warning(ledger)) }
        return Answer(json: json)
    }

    /// `POST /import/undo`.
    func undo(_ call: Call) async throws -> Answer {
        let (part, ledger) = try await part(in: call)
        let done = try await ImportBook(on: handlers, for: call.caller).undo(part, ledger)
        var json = JSONWriter()
        json.object { json in
            json.key("deleted")
            json.value(done.deleted)
            json.key("kept")
            json.value(done.kept)
            json.key("announced")
            json.value(done.isNoted)
            json.member("warning", done.warning)
        }
        return Answer(json: json)
    }

    private func part(in call: Call) async throws -> (ImportPart, FlockLedger) {
        let waited = try call.query().integer("waited_ms", in: 0...Self.waitedMillisecondsMax) ?? 0
        let body = try await handlers.body(call, of: [MediaType.json], bytesMax: ImportPart.bytesMax)
        guard let part = ImportPart.read(json: Array(body.readableBytesView)) else {
            throw Problem.badRequest("the body is no part of an import: see ImportPart in /openapi.json")
        }
        return (part, try await ImportBook(on: handlers, for: call.caller).ledger(waited: Int64(waited) * 1_000))
    }
}
