import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests the commands with which people look after a plant, as they type them: by names and numbers.
    @Suite(.tags(.waits), .timeLimit(.minutes(3))) struct DailyCommandTests {
        private struct Dairy {
            let folder: TemporaryFolder
            let node: NodeProcess
            var environment = Programs.plainEnvironment()

            init(_ flags: [String] = []) throws {
                folder = try TemporaryFolder()
                node = try NodeProcess.ready(at: try Nodes.place(in: folder, flags))
                environment["STARLING_URL"] = "http://127.0.0.1:\(node.port)"
            }

            func result(_ arguments: [String]) throws -> ChildProcess.Result {
                try ChildProcess.run(node.place.binary, arguments, environment: environment)
            }

            @discardableResult func run(_ arguments: String...) throws -> String {
                let result = try result(arguments)
                try #require(result.exit == .code(0), "\(arguments): \(result.errors)")
                return result.output
            }

            func failure(_ arguments: String...) throws -> String {
                let result = try result(arguments)
                #expect(result.exit == .code(1) && result.output.isEmpty, "\(arguments): \(result.output)")
                return result.errors
            }

            func report(_ device: String, _ value: Double) throws {
                let body = #"{"device_id":"\#(device)","metrics":[{"type":"t","value":\#(value)}]}"#
                let answer = try HTTPConnection(port: node.port).ask(
                    "POST", "/data", headers: [("Content-Type", "application/json")], body: Array(body.utf8))
                try #require(answer.status == 202)
                _ = try node.waitForLedger { $0.pending == 0 }
            }

            func wait(_ what: String, _ isSo: () throws -> Bool) throws {
                let deadline = Deadline(in: .seconds(60))
                while try !isSo() {
                    guard !deadline.isPast else { throw HarnessError("not there: \(what)") }
                    node.process.nap(100)
                }
            }
        }

        @Test func anAlarmIsFoundByItsTanksNameAndAcknowledgedByItsNumber() async throws {
            let receiver = try await AlertReceiver()
            let dairy = try Dairy(["--webhook", "ntfy+" + receiver.url])
            let tank = "Milk tank 3"
            for device in ["t*3", "t-3"] { try dairy.report(device, 4) }
            try dairy.run("devices", "set", "t*3", "--name", tank, "--place", "Hall 1")
            try dairy.run(
                "limits", "set", "warm", "--type", "t", "--device", tank, "--high", "8", "--for", "0s", "--priority",
                "high")
            #expect(try dairy.node.get("/limits").text.contains(#""covers":1"#))
            #expect(try dairy.run("status").hasSuffix("All is well.\n"))
            try dairy.wait("the push") {
                try dairy.report("t*3", 9)
                return !receiver.requests.isEmpty
            }
            #expect(try dairy.run("alarms", "--device", tank).contains("above the limit"))
            #expect(try dairy.run("alarms", "list", "--device", "t-3") == "No alarm.\n")
            #expect(try dairy.failure("alarms", "--device", "Milk tank").contains("Did you mean t*3 (Milk tank 3"))
            #expect(try dairy.failure("alarms", "--place", "Hall 2").contains("no device matches"))
            let status = try dairy.result(["status"])
            #expect(status.exit == .code(1) && status.output.contains("1 open (Milk tank 3)"), "\(status.output)")

            let push = String(decoding: try #require(receiver.requests.first).body, as: UTF8.self)
            let number = String(try #require(push.firstMatch(of: /Alarm ([0-9a-f]{8}),/), "\(push)").1)
            #expect(try dairy.run("alarms", "acknowledge", number, "--by", "Anna").contains("acknowledged by Anna"))
            #expect(try dairy.run("alarms", "shelve", number, "--for", "1h30m").contains("shelved until"))
            #expect(try dairy.failure("alarms", "acknowledge", "00000000").contains("no alarm has the number"))
            #expect(try dairy.run("receivers").contains("ntfy"))
            await receiver.close()
        }

        @Test func everyCommandTakesADeviceByItsName() throws {
            let dairy = try Dairy()
            for device in ["..", "s1", "s2"] { try dairy.report(device, 4) }
            let sheet = "id,name,type,type_name\n..,Tank,t,Milk temperature\ns1,Silo\ns2,Silo\ntypo,Pump"
            try dairy.run("names", "import", try dairy.folder.write(sheet, to: "names.csv"))
            #expect(try dairy.run("devices").split(separator: "\n").count == 4)
            #expect(try dairy.run("devices", "show", "tank").contains("\n..  "))
            #expect(try dairy.run("names", "list", "--device", "Tank").split(separator: "\n").count == 2)
            #expect(try dairy.run("mutes", "add", "Tank", "--for", "1h30m").hasPrefix("Muted: device .. until"))
            #expect(try dairy.run("mute", "--device", "Tank", "--lift") == "Lifted.\n")
            #expect(try dairy.result(["mutes", "add", "Oven"]).errors.contains("no device has the id or name"))
            #expect(try dairy.run("mutes", "lift", "Oven") == "Lifted.\n")
            #expect(try dairy.failure("mutes", "add", "Silo").contains("s1 (Silo), s2 (Silo)"))
            #expect(try dairy.failure("prune", "refuse", "--device", "Oven").contains("'starling devices'"))
            #expect(try dairy.failure("export", "Pump").contains("no reading of it is stored"))
            #expect(try dairy.failure("alarms", "--device", "Pump").contains("no reading of it is stored"))
            try dairy.run("alarms", "--relearn", "Tank")

            let past = try dairy.folder.write("timestamp,t\n2024-01-01T10:00:00Z,3.5\n", to: "past.csv")
            try dairy.run("import", "--device", "Tank", past)
            _ = try dairy.node.waitForLedger { $0.pending == 0 }
            let rows = try dairy.run("export", "Tank", "--type", "milk temperature").split(separator: "\n")
            #expect(rows.count == 3 && rows[1].hasPrefix("2024-01-01T10:00:00.000Z,3.5,"), "\(rows)")
            #expect(try dairy.run("export", "Tank", "--last", "1h30m").split(separator: "\n").count == 2)
            #expect(try dairy.failure("export", "Tank", "--type", "level").contains("give one of t"))
        }

        @Test func aConfigurationMovesToAnotherNode() throws {
            let (first, second) = (try Dairy(), try Dairy())
            let text = #"""
                {"limits":[{"id":"warm","type":"t","place":"Hall 1","high":8.1,"for":"1h30m"},
                           {"id":"fault","type":"mode","is":["fault"]}],
                 "devices":[{"device_id":"a/b+c","name":"Kühlraum","place":"Hall 1","labels":{"line":"2"},"metrics":[
                    {"type":"t","unit":"°C","valid":{"low":-30}},{"type":"rssi","role":"watched"}]}],
                 "roles":[{"devices":"*","type":"rssi","role":"stored"}]}
                """#
            let empty = try first.run("config", "export")
            let bad = try first.folder.write(text.replacing("stored", with: "kept"), to: "bad.json")
            #expect(try first.failure("config", "apply", bad).contains("bad.json: roles[0].role: must be watched"))
            let file = try first.folder.write("\u{FEFF}" + text.replacing("\n", with: "\r\n"), to: "plant.json")
            #expect(try first.run("config", "apply", file, "--dry-run").contains("would make 6 changes"))
            #expect(try first.run("config", "export") == empty)
            #expect(try first.run("config", "apply", file).hasSuffix("Made 6 changes.\n"))
            #expect(try first.run("config", "apply", file) == "Nothing to change.\n")

            let copy = try first.folder.write(try first.run("config", "export"), to: "copy.json")
            #expect(try first.run("config", "apply", copy) == "Nothing to change.\n")
            try second.run("config", "apply", copy)
            for path in ["/limits", "/names", "/roles"] {
                #expect(try second.node.get(path).text == first.node.get(path).text)
            }
            let removal = #"""
                {"devices":[{"device_id":"a/b+c","name":null,"place":"","labels":{},"metrics":[
                    {"type":"t","unit":null,"valid":null},{"type":"rssi","role":null}]}]}
                """#
            try second.run("config", "apply", try second.folder.write(removal, to: "none.json"), "--remove-others")
            #expect(try second.run("config", "export") == empty)
        }

        @Test func aFileIsOneChangeAndFollowsARenamedPlace() throws {
            let dairy = try Dairy()
            let text = #"""
                {"limits":[{"id":"warm","type":"t","place":"Cellar","high":8}],
                 "devices":[{"device_id":"a","place":"Cellar","metrics":[{"type":"d","formula":{"of":["t"]}}]}]}
                """#
            let empty = try dairy.run("config", "export")
            let circular = try dairy.folder.write(text.replacing(#"["t"]"#, with: #"["d"]"#), to: "bad.json")
            #expect(try dairy.failure("config", "apply", circular).contains("Nothing was changed"))
            #expect(try dairy.run("config", "export") == empty)
            let file = try dairy.folder.write(text, to: "plant.json")
            try dairy.run("config", "apply", file)
            let id = String(try dairy.run("changes").prefix { $0.isNumber })
            #expect(try dairy.run("places", "rename", "cellar", "Vault") == "place Cellar → Vault\n")
            #expect(try dairy.run("config", "apply", file) == "Nothing to change.\n")
            try dairy.run("changes", "undo", id)
            #expect(try dairy.run("config", "export") == empty)
        }

        @Test func aReplacementShowsInLimitsAndOutlastsAnOlderFile() throws {
            let dairy = try Dairy()
            let client = SetupClient(port: dairy.node.port)
            for device in ["old", "spare"] { try dairy.report(device, -20) }
            let text = #"""
                {"limits":[{"id":"warm","type":"t","place":"Cellar","high":-15}],
                 "devices":[{"device_id":"old","place":"Cellar","metrics":[{"type":"t","unit":"°C"}]},
                            {"device_id":"spare","place":"Shelf","metrics":[{"type":"t","unit":"°F"}]}]}
                """#
            let file = try dairy.folder.write(text, to: "plant.json")
            try dairy.run("config", "apply", file)
            try client.must("POST", "/devices/old/replace", #"{"by":"spare"}"#)
            try dairy.report("spare", -4)
            let converted = #"{"type":"t","low":null,"high":5,"written_unit":"°C","scale":1.8,"offset":32}"#
            try dairy.wait("the limit in °F") { try dairy.node.get("/limits?device_id=spare").text.contains(converted) }
            #expect(try dairy.run("config", "apply", file) == "Nothing to change.\n")
        }

        @Test func aReplacementWarnsOfAKeyForTheOldID() throws {
            let dairy = try Dairy()
            try dairy.report("old", -20)
            try dairy.wait("the device") { try dairy.node.get("/devices/old").status == 200 }
            try SetupClient(port: dairy.node.port).must("POST", "/keys", #"{"name":"probe","devices":["old"]}"#)
            let keys = try dairy.node.get("/keys").text
            #expect(try dairy.run("devices", "replace", "old", "new", "--json").contains(#""needs_key":["new"]"#))
            #expect(try dairy.node.get("/keys").text == keys)
        }

        @Test func aRemovedFormulaIsAGapAndCanBeSetAgain() throws {
            let dairy = try Dairy()
            let client = SetupClient(port: dairy.node.port)
            let (path, formula) = ("/devices/vat/metrics/twice", #"{"formula":{"of":["t"],"scale":2}}"#)
            try dairy.report("vat", 1)
            try dairy.wait("the device") { try dairy.node.get("/devices/vat").status == 200 }
            try client.must("PATCH", path, formula)
            try client.must("PUT", "/limits/warm", #"{"type":"twice","high":9}"#)
            try dairy.wait("a result") {
                try dairy.report("vat", 2)
                return try dairy.node.get("/history?device_id=vat&type=twice").status == 200
            }
            try client.must("PATCH", path, #"{"formula":null}"#)
            #expect(try dairy.node.get("/protection").text.contains("idle_limit"))
            try client.must("PATCH", path, formula)
            #expect(try !dairy.node.get("/protection").text.contains("idle_limit"))
        }

        @Test func aRunningNodeRefusesARevokedKey() throws {
            let folder = try TemporaryFolder()
            let keys = [
                "anna=read:anna-0123456789abcdefghij", "# the night shift", "ben=operate:ben-0123456789abcdefghij",
            ]
            let file = try folder.write(keys.joined(separator: "\n") + "\n", to: "api-keys")
            try FileManager.default.setAttributes([.posixPermissions: 0o640], ofItemAtPath: file)
            var place = try Nodes.place(in: folder)
            place.environment["STARLING_API_KEYS_FILE"] = file
            let node = try NodeProcess.ready(at: place)
            func run(as name: String, _ arguments: String...) throws -> ChildProcess.Result {
                let own = [
                    "STARLING_URL": "127.0.0.1:\(node.port)", "STARLING_API_KEYS_FILE": file,
                    "STARLING_API_KEY": "\(name)-0123456789abcdefghij",
                ]
                return try ChildProcess.run(
                    place.binary, arguments, environment: Programs.plainEnvironment().merging(own) { $1 })
            }
            let set = try run(as: "ben", "limits", "set", "a", "--type", "t", "--devices", "d", "--high", "1")
            #expect(set.exit == .code(0), "a key that cannot read names still gives ids: \(set.errors)")
            let list = try run(as: "anna", "keys", "list").output
            #expect(list.contains("anna  read") && !list.contains("0123456789"), "\(list)")
            #expect(try run(as: "anna", "status").exit == .code(0))
            #expect(try run(as: "anna", "keys", "revoke", "anna").exit == .code(0))
            #expect(try FileManager.default.attributesOfItem(atPath: file)[.posixPermissions] as? Int == 0o640)
            let deadline = Deadline(in: .seconds(60))
            while try !run(as: "anna", "status").errors.contains("rejected the key") {
                try #require(!deadline.isPast)
                node.process.nap(250)
            }
            #expect(try run(as: "ben", "keys", "revoke", "ben").errors.contains("the last key"))
            try Nodes.stop(node)
        }
    }
}
