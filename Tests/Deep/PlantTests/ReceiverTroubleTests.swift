import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// What happens around a receiver of the Set-up page must not silence it without a sign.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct ReceiverTroubleTests {
        private let folder: TemporaryFolder

        init() throws { folder = try TemporaryFolder() }

        private func run(_ arguments: [String] = [], _ body: (NodeProcess, SetupClient) throws -> Void) throws {
            let node = try NodeProcess.ready(at: Nodes.place(in: folder, arguments))
            try body(node, SetupClient(port: node.port))
            try Nodes.stop(node)
        }

        @Test(arguments: [
            (["--webhook", "phone=http://127.0.0.1:9/other"], "has the same name"),
            (["--webhook-rules", "only medium"], "contradict each other"),
        ])
        func laterSettingsThatShutItOutAreAFault(arguments: [String], reason: String) throws {
            let phone = #"{"address":"http://127.0.0.1:9/phone","rules":"only high"}"#
            try run { _, client throws in
                try client.must("PUT", "/receivers/phone", phone)
                #expect(try client.ask("PUT", "/receivers/sat", #"{"address":"http://127.0.0.1:9/"}"#).status == 400)
            }
            try run(arguments) { node, client in
                #expect(try client.ask("GET", "/receivers").text.contains(reason))
                try node.expect("an alarm") { try client.ask("GET", "/alarms").text.contains(reason) }
                try client.must("DELETE", "/receivers/phone")
                #expect(try !client.ask("GET", "/receivers").text.contains(reason))
            }
        }

        @Test func aPlaceThatNoDeviceHasIsPointedOut() throws {
            try run { node, client throws in
                try client.must("PATCH", "/devices/vat", #"{"place":"Barn/North"}"#)
                func warnings(_ rule: String) throws -> [String]? {
                    let body = #"{"address":"http://127.0.0.1:9/","rules":["\#(rule)","repeat 1h30m"]}"#
                    return try client.must("PUT", "/receivers/phone", body)["warnings"] as? [String]
                }
                #expect(try warnings("only place barn") == nil)
                #expect(try warnings("only place Barn|Dariy")?.first?.contains("no device has") == true)
            }
        }

        @Test func theLinksOfALostPhoneEndWithItsAddress() async throws {
            let phone = try await AlertReceiver()
            try run(["--public-url", "https://farm.example"]) { node, client throws in
                try client.must("PUT", "/receivers/phone", #"{"address":"\#(phone.url)"}"#)
                try client.must("PUT", "/limits/warm", #"{"type":"t","high":8,"for":"0s","priority":"high"}"#)
                try node.expect("a message") { try client.send(9, of: "tank") == 202 && !phone.requests.isEmpty }
                let link = try #require(phone.requests.first?.object["acknowledge_url"] as? String)
                let path = String(link.trimmingPrefix("https://farm.example"))
                #expect(try client.ask("GET", path).status == 200)
                try client.must("PUT", "/receivers/phone", #"{"address":"\#(phone.url)?new"}"#)
                #expect(try client.ask("POST", path).status == 404)
            }
            await phone.close()
        }

        @Test func aReceiverThatLeavesTheFlagsIsMissedAndGetsItsEnd() async throws {
            let phone = try await AlertReceiver()
            try run(["--webhook", phone.url]) { node, client throws in
                try client.must("PUT", "/limits/warm", #"{"type":"t","high":8,"for":"0s","priority":"high"}"#)
                // Many readings would teach the detector that 9 is usual.
                #expect(try client.send(9, of: "tank") == 202)
                try node.expect("a message") {
                    try client.ask("GET", "/alarms").text.contains(#""state":"sent""#)
                }
                #expect(try client.send(5, of: "young") == 202)
            }
            try run { node, client throws in
                try node.expect("the loss") { try client.ask("GET", "/alarms").text.contains("all alarms of young") }
                #expect(try client.send(5, of: "tank") == 202)
                try node.expect("the end", within: .seconds(120)) {
                    phone.requests.last?.object["event"] as? String == "end"
                }
            }
            await phone.close()
        }

        @Test func aKeyFileThatIsPutBackWorksAtOnce() throws {
            try run { try $1.must("PUT", "/receivers/phone", #"{"address":"http://127.0.0.1:9/phone"}"#) }
            let store = try Nodes.place(in: folder).database
            let file = URL(filePath: store).deletingLastPathComponent().appending(path: "starling.secret")
            let key = try Data(contentsOf: file)
            try FileManager.default.removeItem(at: file)
            try run { node, client in
                #expect(try client.ask("GET", "/receivers").text.contains("lacks the key"))
                try key.write(to: file)
                try node.expect("it is in use") { try client.ask("GET", "/receivers").text.contains(#""state":"ok""#) }
            }
        }

        @Test func aStoreThatBeganAnewGetsItBack() throws {
            try run { try $1.must("PUT", "/receivers/phone", #"{"address":"http://127.0.0.1:9/phone"}"#) }
            let place = try Nodes.place(in: folder)
            let copy = URL(filePath: place.dataFolder + "/plant")
            let old = try Data(contentsOf: copy)
            try FileManager.default.removeItem(at: copy)
            try Database(place.database).execute("DELETE FROM setup")
            try run { _ = try $1.invite("Anna", as: "viewer") }
            try old.write(to: copy)
            try run { _, client throws in
                #expect(try client.ask("GET", "/people").text.contains("Anna"))
                #expect(try client.ask("GET", "/receivers").text.contains(#""name":"phone""#))
            }
        }
    }
}
