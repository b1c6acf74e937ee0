import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// People, keys and receivers that are set up through one node of a flock.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct PeopleTests {
        private static let password = "password=correct+horse"

        private func flock(_ count: Int, _ arguments: [String] = []) throws -> FlockProcess {
            let flock = try FlockProcess(count, folder: TemporaryFolder(), moreArguments: arguments)
            for index in 0..<count {
                flock.configure(index) { $0.environment["STARLING_API_KEYS"] = "admin:\(SetupClient.rootKey)" }
            }
            for index in 0..<count { try flock.begin(index) }
            for node in flock.running { try #require(try node.waitUntilReady()) }
            return flock
        }

        @Test func aPersonIsInAndOutOnAllNodes() throws {
            let flock = try flock(3)
            let (nodes, root) = (flock.running, SetupClient.root(flock.running[0]))
            let link = try root.invite("Anna", as: "operator")
            #expect(try root.ask("POST", "/people", #"{"name":"anna ","role":"viewer"}"#).status == 409)
            #expect(try root.at(nodes[1]).signIn(at: link, "password=short") == nil)
            #expect(try root.ask("POST", "/people", #"{"name":"Anna\u200b","role":"viewer"}"#).status == 409)
            let anna = try #require(try root.at(nodes[1]).signIn(at: link, Self.password))
            #expect(try root.at(nodes[2]).signIn(at: link, Self.password) == nil, "a link works once")
            func all(_ client: SetupClient, get path: String, _ status: Int) throws {
                try nodes[0].expect("\(status) for \(path)") {
                    try nodes.allSatisfy { try client.at($0).ask("GET", path).status == status }
                }
            }
            try all(anna, get: "/latest", 200)
            try all(anna, get: "/people", 403)
            try anna.must("PUT", "/limits/warm", #"{"type":"t","high":8}"#)
            #expect(try root.ask("GET", "/audit").text.contains(#""reason":"Anna: "#))
            try root.must("DELETE", "/people/Anna/sessions")
            try all(anna, get: "/latest", 401)
            let again = try #require(try anna.signIn(at: "/session", "name=anna&key=correct+horse"))
            let stream = try HTTPConnection(port: nodes[2].port)
            try all(again, get: "/latest", 200)
            try stream.send(HTTPConnection.request("GET", "/stream", headers: again.headers, body: []))
            try #require(stream.isReadable(within: 10_000))
            try root.must("DELETE", "/people/Anna")
            try all(again, get: "/latest", 401)
            #expect(try root.send(4, of: "after-the-removal") == 202)
            #expect(
                try !stream.readAnswer().text.contains("after-the-removal"), "the stream ends, and tells nothing more")
            #expect(try anna.signIn(at: "/session", "name=anna&key=correct+horse") == nil)
        }

        @Test func theOnlyAdministratorCannotStepDown() throws {
            let flock = try flock(1)
            let root = SetupClient.root(flock.running[0])
            let jo = try #require(try root.signIn(at: root.invite("Jo", as: "administrator"), Self.password))
            #expect(try jo.ask("PATCH", "/people/Jo", #"{"role":"viewer"}"#).status == 409)
            #expect(try jo.ask("DELETE", "/people/Jo").status == 409)
            _ = try jo.invite("Anna", as: "administrator")
            try jo.must("DELETE", "/people/Jo")
        }

        @Test func aKeySendsForItsDevicesUntilItIsRevoked() throws {
            let flock = try flock(2)
            let (node, root) = (flock.running[1], SetupClient.root(flock.running[0]))
            let key = try #require(
                try root.must("POST", "/keys", #"{"name":"barn","devices":["vat|tank-*"]}"#)["key"] as? String)
            let sender = SetupClient.holding(key, node)
            try node.expect("the key works") { try sender.send(4, of: "tank-1") == 202 }
            #expect(try sender.send(4, of: "freezer") == 403)
            #expect(try !root.ask("GET", "/keys").text.contains(key))
            try root.must("DELETE", "/keys/barn")
            try timed("a revocation reaches another node") {
                try node.expect("the key is revoked") { try sender.send(4, of: "tank-1") == 401 }
            }
        }

        @Test func aNewReceiverHearsOfTheActiveAlarmFromAnyNode() async throws {
            let (fixed, phone) = (try await AlertReceiver(), try await AlertReceiver())
            let flock = try flock(2, ["--webhook", "office=\(fixed.url)"])
            let (node, root) = (flock.running[0], SetupClient.root(flock.running[0]))
            func heard(_ receiver: AlertReceiver, of device: String) -> Int {
                receiver.requests.count {
                    $0.object["device_id"] as? String == device && $0.object["event"] as? String == "start"
                }
            }
            try root.must("PUT", "/limits/warm", #"{"type":"t","high":8,"for":"0s","priority":"high"}"#)
            try node.expect("the first alarm") { try root.send(9, of: "tank") == 202 && heard(fixed, of: "tank") > 0 }
            let address = #"{"address":"\#(phone.url)?token=SECRET","rules":["only high"]}"#
            #expect(try root.ask("PUT", "/receivers/office", address).status == 409, "the settings win")
            for bad in [
                #"{"address":"ftp://x"}"#, #"{"address":"mailto:a@example.org"}"#,
                #"{"address":"\#(phone.url)","rules":["only hgih"]}"#,
            ] {
                #expect(try root.ask("PUT", "/receivers/phone", bad).status == 400, "\(bad)")
            }
            #expect(try root.must("PUT", "/receivers/phone", address)["source"] as? String == "store")
            #expect(try root.at(flock.running[1]).must("POST", "/receivers/phone/test")["ok"] as? Bool == true)
            try node.expect("the new receiver") { heard(phone, of: "tank") > 0 }
            #expect(heard(fixed, of: "tank") == 1)
            let files = [
                flock.places[0].database, flock.places[0].database + "-wal", flock.places[0].dataFolder + "/plant",
            ]
            for path in files {
                #expect(try Data(contentsOf: URL(filePath: path)).range(of: Data("SECRET".utf8)) == nil)
            }
            #expect(
                try !(root.ask("GET", "/receivers").text + root.ask("GET", "/audit").text + node.log).contains("SECRET")
            )
            // Whichever node sent so far, the other must be able to.
            for index in 0..<2 {
                flock.kill(index)
                let left = SetupClient.root(flock.running[0])
                try flock.running[0].expect("node \(1 - index) sends") {
                    try left.send(9, of: "vat-\(index)") == 202 && heard(phone, of: "vat-\(index)") > 0
                }
                try flock.begin(index)
                try #require(try flock.running[index].waitUntilReady())
            }
            try SetupClient.root(flock.running[0]).must("DELETE", "/receivers/phone")
            #expect(try SetupClient.root(flock.running[0]).ask("POST", "/receivers/phone/test").status == 404)
            for receiver in [fixed, phone] { await receiver.close() }
        }

        @Test func theSetupOutlastsALostStoreAndNewKeys() async throws {
            let (phone, folder) = (try await AlertReceiver(), try TemporaryFolder())
            var place = try Nodes.place(in: folder)
            func run(keys: [Character], _ body: (NodeProcess, SetupClient) throws -> Void) throws {
                let list = keys.map { Data(String(repeating: $0, count: 32).utf8).base64EncodedString() }
                place.environment["STARLING_CLUSTER_KEY"] = keys.isEmpty ? nil : list.joined(separator: ",")
                let node = try NodeProcess.ready(at: place)
                try body(node, SetupClient(port: node.port))
                try Nodes.stop(node)
            }
            func works(_ node: NodeProcess, _ client: SetupClient) throws {
                #expect(try client.must("POST", "/receivers/phone/test")["ok"] as? Bool == true)
            }
            func revision() throws -> Int { try Database(place.database).int("SELECT max(revision) FROM setup") }
            try run(keys: []) { try $1.must("PUT", "/receivers/phone", #"{"address":"\#(phone.url)"}"#) }
            try Database(place.database).execute("DELETE FROM setup")
            try run(keys: []) { node, client in
                try node.expect("the store gets it back") { try client.ask("GET", "/audit").text.contains("set again") }
                try works(node, client)
            }
            for keys in [["a"], ["a", "b"]] as [[Character]] {
                let before = try revision()
                try run(keys: keys) { node, _ in try node.expect("sealed for the new key") { try revision() > before } }
            }
            try FileManager.default.removeItem(
                at: URL(filePath: place.database).deletingLastPathComponent().appending(path: "starling.secret"))
            try run(keys: ["b"], works)
            try run(keys: ["c"]) { node, client in
                #expect(try client.ask("GET", "/receivers").text.contains("lacks the key"))
                try node.expect("an alarm tells of it") {
                    try client.ask("GET", "/alarms").text.contains("phone does not get its alarms")
                }
                try client.must("PUT", "/receivers/phone", #"{"address":"\#(phone.url)"}"#)
                try works(node, client)
            }
            await phone.close()
        }

        @Test func aConfigurationFileSetsTheRulesOfAReceiver() throws {
            let folder = try TemporaryFolder()
            let node = try NodeProcess.ready(at: Nodes.place(in: folder))
            let (client, url) = (SetupClient(port: node.port), "http://127.0.0.1:\(node.port)")
            try client.must("PUT", "/receivers/phone", #"{"address":"\#(url)/health","rules":"only high"}"#)
            let exported = try ChildProcess.run(node.place.binary, ["config", "export", "--url", url]).output
            let file = try folder.write(
                exported.replacing(#""only high""#, with: #""repeat 30m, night: only high""#), to: "plant.json")
            #expect(try ChildProcess.run(node.place.binary, ["config", "apply", file, "--url", url]).exit == .code(0))
            #expect(
                try client.ask("GET", "/receivers").text.contains(#"["phone: repeat 30m","phone: night: only high"]"#))
            try Nodes.stop(node)
        }
    }
}
