import Foundation
import Gate
import HTTPServer
import HTTPTypes
import Ports
import Setup
import Telemetry

/// `/broker`: which MQTT broker the nodes read. No answer shows its password.
extension Handlers {
    func getBroker(_: Call) async throws -> Answer {
        let book = try await setUp { $0 }
        // Without the store, the copy is what the node goes by.
        let stored = ((try? await book.current()) ?? book.setup).broker
        let facts = book.broker.facts
        var json = JSONWriter()
        json.object { json in
            json.member("source", facts?.isFixed == true ? "settings" : stored == nil ? "none" : "store")
            json.key("is_stored")
            json.value(stored != nil)
            json.key("address")
            json.value(facts?.address)
            json.key("user")
            json.value(facts?.user)
            json.key("topics")
            json.array(facts?.topics ?? stored?.topics ?? []) { $0.value($1) }
            json.key("trouble")
            json.value(book.brokerTrouble)
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func putBroker(_ call: Call) async throws -> Answer {
        let body = try await setupBody(
            call, members: ["address", "topics"],
            example: #"{"address":"mqtt://user:password@host:1883","topics":["presets"]}"#)
        let address = try body.text("address")?.trimmingCharacters(in: .whitespacesAndNewlines)
        let topics = try body.texts("topics")
        try await setUp { book throws(SetupError) in
            try await book.putBroker(address: address, topics: topics, by: call.caller.name)
        }
        return try await getBroker(call)
    }

    func deleteBroker(_ call: Call) async throws -> Answer {
        try await setUp { book throws(SetupError) in try await book.removeBroker(by: call.caller.name) }
        return Answer(.noContent)
    }

    /// Answers 200 also if the broker refuses the login: the body tells.
    func postBrokerTest(_: Call) async throws -> Answer {
        let trouble = try await setUp { book throws(SetupError) in try await book.testBroker() }
        var json = JSONWriter()
        json.object { json in
            json.key("ok")
            json.value(trouble == nil)
            json.key("error")
            json.value(trouble)
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }
}
