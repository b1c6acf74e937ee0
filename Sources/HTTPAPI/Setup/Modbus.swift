import Gate
import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import Setup
import Telemetry

/// `/modbus`: the state of the Modbus links, the maps of the Set-up page, and live values for its form.
extension Handlers {
    func getModbus(_: Call) async throws -> Answer { answer(await settings.modbus?.overview() ?? #"{"links":[]}"#) }

    func getModbusLinks(_: Call) async throws -> Answer {
        let book = try await setUp { $0 }
        var json = JSONWriter()
        // Without the store, the copy is what the node goes by.
        json.array(((try? await book.current()) ?? book.setup).modbusLinks) { json, entry in
            json.object { json in
                json.member("id", entry.id)
                json.key("map")
                json.value(json: Array(entry.map.utf8))
            }
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func postModbusLinks(_ call: Call) async throws -> Answer {
        let body = try await body(call, of: [MediaType.json] + Self.sheetTypes, bytesMax: SetupBook.mapsBytesMax)
        let modbus = try modbus()
        try await setUp { book throws(SetupError) in
            try await book.putLinks(Array(body.readableBytesView), checkedBy: modbus, by: call.caller.name)
        }
        return try await getModbusLinks(call)
    }

    func deleteModbusLink(_ call: Call) async throws -> Answer {
        guard let id = try call.query().text("id") else {
            throw Problem.badRequest("id is missing: /modbus/links lists them")
        }
        try await setUp { book throws(SetupError) in try await book.removeLink(id, by: call.caller.name) }
        return Answer(.noContent)
    }

    /// Answers 200 also if the device does not: the body tells.
    func postModbusProbe(_ call: Call) async throws -> Answer {
        let (body, modbus) = (try await jsonBody(call, bytesMax: HTTPLimits.probeBodyBytesMax), try modbus())
        return answer(try await setUp { _ throws(SetupError) in try await modbus.probe(Array(body.readableBytesView)) })
    }

    private func modbus() throws(Problem) -> any ModbusControl {
        guard let modbus = settings.modbus else { throw .notFound("this node reads no Modbus") }
        return modbus
    }

    private func answer(_ text: String) -> Answer {
        var json = JSONWriter()
        json.value(json: Array(text.utf8))
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }
}
