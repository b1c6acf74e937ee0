import Gate
import HTTPServer
import HTTPTypes
import Ports
import Setup
import Telemetry

/// `/keys`: the keys for devices that administrators make on the page. Those of `--api-keys` are not among them.
extension Handlers {
    func getKeys(_ call: Call) async throws -> Answer {
        let keys = try await setUp { book throws(SetupError) in try await book.current().keys }
        var json = JSONWriter()
        json.array(keys) { json, key in
            json.object { json in
                json.member("name", key.name)
                json.key("devices")
                json.array(key.devices) { $0.value($1) }
                json.key("created")
                json.value(key.token.since)
            }
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func postKey(_ call: Call) async throws -> Answer {
        let body = try await setupBody(
            call, members: ["name", "devices"], example: #"{"name":"barn","devices":["tank-*"]}"#)
        let (name, devices) = (try body.required("name"), try body.texts("devices") ?? [])
        let key = try await setUp { book throws(SetupError) in
            try await book.addKey(name, devices: devices, by: call.caller.name)
        }
        return secret { $0.member("key", key) }
    }

    func deleteKey(_ call: Call) async throws -> Answer {
        let name = try call.name()
        try await setUp { book throws(SetupError) in try await book.removeKey(name, by: call.caller.name) }
        return Answer(.noContent)
    }
}
