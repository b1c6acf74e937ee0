import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// A broker that is set up on the page, with a real mosquitto.
    @Suite(.tags(.waits), .timeLimit(.minutes(5)), .needs(.mosquitto))
    struct BrokerSetupTests {
        private static let password = "p@ss/w#rd %1"
        private let folder: TemporaryFolder

        init() throws { folder = try TemporaryFolder() }

        private func guardedBroker() throws -> Broker {
            let file = try folder.write("anna:\(Self.password)\n", to: "passwords")
            _ = try ChildProcess.run(try Broker.program("mosquitto_passwd"), ["-U", file])
            return try Broker("password_file \(file)")
        }

        @Test(.needs(.browser))
        func anAdministratorConnectsItInTheBrowser() async throws {
            let (broker, node) = (try guardedBroker(), try NodeProcess.ready(at: Nodes.place(in: folder)))
            try await Browser.run { browser in
                let walk = Walk(browser)
                try await browser.open("http://127.0.0.1:\(node.port)/")
                try await walk.click(".first-steps a", saying: "Connect a broker")
                for (name, text) in [("address", "127.0.0.1:\(broker.port)"), ("user", "anna"), ("password", "wrong")] {
                    try await browser.type(text, into: ".setup-broker [name=\(name)]")
                }
                try await walk.look("broker-form", at: ".setup-broker")
                try await walk.click(".editor button", saying: "Connect")
                try await walk.see("The test failed: the broker refused the user name", in: ".setup-broker")
                try await walk.click(".setup-broker button", saying: "Change")
                try await browser.type(Self.password, into: ".setup-broker [name=password]")
                try await walk.click(".editor button", saying: "Save")
                try await walk.see("accepted the login", in: ".setup-broker")
                try node.reader()
                try broker.publish("starling/vat/data", Numbered().lines(0..<1)[0], "-u", "anna", "-P", Self.password)
                try await walk.see("connected, 1 reading so far", in: ".setup-broker")
                try await walk.look("broker", at: ".setup-broker")
            }
            let files = [node.place.database, node.place.database + "-wal", node.place.dataFolder + "/plant"]
            let texts = try files.map { String(decoding: try Data(contentsOf: URL(filePath: $0)), as: UTF8.self) }
            for text in try texts + ["/broker", "/mqtt", "/audit"].map({ try node.get($0).text }) + [node.log] {
                #expect(!text.contains("p@ss") && !text.contains("p%40ss"))
            }
        }

        @Test func aChangeLosesNoMessageAndReachesAllNodes() throws {
            let (broker, other) = (try Broker(), try Broker())
            let flock = try FlockProcess(2, folder: folder)
            try flock.startAll()
            let (node, client) = (flock.running[1], SetupClient(port: flock.running[0].port))
            for bad in [#"{"address":"http://x"}"#, #"{"address":"\#(broker.address)","topics":"a/#/b"}"#] {
                #expect(try client.ask("PUT", "/broker", bad).status == 400, "\(bad)")
            }
            let secure = "mqtts://127.0.0.1:9?sslrootcert=/etc/ssl/certs/ca-certificates.crt"
            let shown = try client.must("PUT", "/broker", #"{"address":"\#(secure)"}"#)
            #expect(shown["address"] as? String == secure, "a form that is saved again keeps the authority")
            try client.must("PUT", "/broker", #"{"address":"\#(broker.address)"}"#)
            try node.reader()
            let numbered = Numbered()
            for round in 0..<3 {
                let publisher = try broker.beginPublishing(
                    numbered.lines(round * 2_000..<(round + 1) * 2_000), to: Numbered.topic)
                try client.must("PUT", "/broker", #"{"topics":["starling","plant\#(round)/{device}/{type}"]}"#)
                try Broker.finish(publisher)
                try node.reader { $0.isSubscribed && $0.filters.contains { $0.filter == "plant\(round)/+/+" } }
            }
            #expect(try node.rows(afterStoring: 6_000) == 6_000)
            try client.must("PUT", "/broker", #"{"address":"\#(other.address)"}"#)
            try node.expect("the other broker") {
                try node.get("/mqtt").text.contains(#"\#(other.port)","connected":true"#)
            }
            try node.reader()
            try other.publish("plant2/vat/level", "7")
            try node.wait(for: "level", at: "/latest?device_id=vat")
            try client.must("DELETE", "/broker")
            try node.wait(for: #""enabled":false"#, at: "/mqtt")
            #expect(try client.ask("POST", "/broker/test").status == 404)
        }

        @Test func theSettingsWinAndALostKeyIsAnAlarm() throws {
            let broker = try Broker()
            var node = try NodeProcess.ready(at: Nodes.place(in: folder))
            try SetupClient(port: node.port).must("PUT", "/broker", #"{"address":"mqtt://127.0.0.1:9"}"#)
            #expect(try SetupClient(port: node.port).must("POST", "/broker/test")["ok"] as? Bool == false)
            try Nodes.stop(node)
            node = try NodeProcess.ready(at: Nodes.place(in: folder, ["--mqtt", broker.address]))
            let shown = try SetupClient(port: node.port).must("GET", "/broker")
            #expect(shown["source"] as? String == "settings" && shown["address"] as? String == broker.address)
            #expect(try SetupClient(port: node.port).ask("PUT", "/broker", #"{"topics":"ttn"}"#).status == 409)
            try node.reader()
            try Nodes.stop(node)
            let store = URL(filePath: node.place.database)
            try FileManager.default.removeItem(at: store.deletingLastPathComponent().appending(path: "starling.secret"))
            node = try NodeProcess.ready(at: Nodes.place(in: folder))
            try node.wait(for: "The MQTT broker is not read", at: "/alarms")
        }

        @Test(.needs(.browser), arguments: [false, true])
        func aSilentDeviceIsRetiredOnItsPage(returnsAtStart: Bool) async throws {
            let broker = try Broker()
            var node = try NodeProcess.ready(at: Nodes.place(in: folder, ["--mqtt", broker.address]))
            let client = SetupClient(port: node.port)
            func report(_ value: Int) throws {
                try broker.publish("tele/hall/SENSOR", #"{"AM":{"Humidity":\#(value)}}"#)
            }
            try node.reader()
            try report(40)
            try broker.publish("tele/hall/SENSOR", #"{"DS":{"Temperature":4}}"#)
            try node.wait(for: "Temperature[DS]", at: "/devices")
            #expect(try client.ask("POST", "/devices/hall/retire").status == 409, "it still reports")
            #expect(try client.ask("POST", "/devices/nobody/retire").status == 404)
            try broker.publish("tele/hall/LWT", "Offline")
            try node.wait(for: "reported offline", at: "/alarms?device_id=hall")
            try await Browser.run { [port = node.port] browser in
                try await browser.open("http://127.0.0.1:\(port)/#/device/hall")
                try await browser.click("[data-act=retire]")
                try await browser.click("dialog button", saying: "Retire")
                try await Walk(browser).see("is retired", in: "#notices")
            }
            for path in ["/devices", "/latest?all=true", "/alarms?state=open"] {
                try node.expect("it leaves \(path)") { try !node.get(path).text.contains("hall") }
            }
            #expect(try node.get("/history?device_id=hall&type=Humidity[AM]").text.contains(#""value":40"#))
            if returnsAtStart {
                try Nodes.stop(node)
                node = try NodeProcess.ready(at: Nodes.place(in: folder))
                let message = #"{"device_id":"hall","metrics":[{"type":"Humidity[AM]","value":41}]}"#
                try SetupClient(port: node.port).must("POST", "/data", message)
            } else {
                try report(41)
            }
            for path in ["/devices", "/latest"] { try node.wait(for: "hall", at: path) }
            try node.wait(for: "Temperature[DS]", at: "/latest")
        }
    }
}
