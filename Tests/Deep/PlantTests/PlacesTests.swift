import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// A person of one place beside the devices of another, and people whom a proxy signs on.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct PlacesTests {
        private let folder: TemporaryFolder
        private let node: NodeProcess
        private let root: SetupClient

        init() throws {
            folder = try TemporaryFolder()
            var place = try Nodes.place(
                in: folder, ["--auth-proxy", "127.0.0.1", "--auth-header", "Remote-User"])
            place.environment["STARLING_API_KEYS"] = "admin:\(SetupClient.rootKey)"
            node = try NodeProcess.ready(at: place)
            root = SetupClient.root(node)
        }

        private func person(_ json: String) throws -> SetupClient {
            let link = try #require(try root.must("POST", "/people", json)["invitation"] as? String)
            return try #require(try SetupClient(port: node.port).signIn(at: link, "password=correct+horse"))
        }

        /// Everything of the other place has "foreign" in its id or its names.
        private func warm(_ places: [String: String]) throws {
            try root.must("PUT", "/limits/all", #"{"type":"t","high":8,"for":"0s"}"#)
            for (device, place) in places {
                try root.must("PATCH", "/devices/\(device)", #"{"name":"\#(device) name","place":"\#(place)"}"#)
            }
            let all = places.keys.map { #"{"device_id":"\#($0)","metrics":[{"type":"t","value":9}]}"# }
            try node.expect("the alarms") {
                try root.must("POST", "/data", "[\(all.joined(separator: ","))]")
                let alarms = try root.ask("GET", "/alarms").text
                return try places.keys.allSatisfy(alarms.contains)
                    && root.ask("GET", "/devices").text.contains("foreign")
            }
        }

        @Test(.needs(.browser))
        func noRouteShowsOrChangesADeviceOfAnotherPlace() async throws {
            let anna = try person(#"{"name":"Anna","role":"operator","places":["barn"]}"#)
            let stream = try HTTPConnection(port: node.port)
            try stream.send(HTTPConnection.request("GET", "/stream", headers: anna.headers, body: []))
            try warm(["own": "Barn/North", "foreign": "Barn foreign", "foreign-nowhere": ""])
            try root.must("PUT", "/limits/of-foreign", #"{"type":"t","devices":"foreign","high":50}"#)
            try root.must("POST", "/mute", #"{"device_id":"foreign"}"#)
            try root.must(
                "PUT", "/receivers/phone",
                #"{"address":"http://127.0.0.1:\#(node.port)/health","rules":["only device foreign"]}"#)
            _ = try root.ask("POST", "/data", #"{"device_id":"foreign","metrics":[{"type":"t","value":"x"}]}"#)
            let paths = try #require(try root.must("GET", "/openapi.json")["paths"] as? [String: [String: Any]])
            var shown: Set<String> = []
            for (template, methods) in paths
            where methods["get"] != nil && !["/stream", "/openapi.json"].contains(template) {
                let path = template.replacing("{device_id}", with: "foreign").replacing("{type}", with: "t").replacing(
                    /[{}]/, with: "")
                for query in [
                    "", "?device_id=foreign&type=t", "?type=t&q=name", "?all=true&state=all",
                    "?device_id=foreign&type=t&every=1h",
                ] {
                    for accept in ["application/json", "text/csv"] {
                        let answer = try SetupClient(port: node.port, headers: anna.headers + [("Accept", accept)]).ask(
                            "GET", path + query)
                        #expect(
                            !answer.text.contains("foreign") && answer.status < 500,
                            "\(path + query): \(answer.text.prefix(300))")
                        if answer.text.contains("own name") { shown.insert(template) }
                    }
                }
            }
            #expect(shown.isSuperset(of: ["/latest", "/devices", "/alarms", "/anomalies", "/names", "/history"]))
            #expect(shown.contains("/protection"))
            #expect(try anna.ask("GET", "/history?device_id=foreign&type=t").status == 404)
            try changes(by: anna)
            try await Shift.run(at: node) { shift in
                try await shift.browser.open(shift.url)
                try await shift.browser.type("Anna", into: "#name")
                try await shift.browser.type("correct horse", into: "#key")
                try await shift.browser.pressEnter()
                try await shift.browser.wait(acrossPagesUntil: Browser.element(".device-link", saying: "own name"))
                #expect(try await !shift.browser.texts(of: "body").joined().contains("foreign"))
                #expect(try await shift.browser.texts(of: ".system-trouble, #notices *") == [])
                Attachment.record(try await shift.browser.screenshot(), named: "one-place.png")
            }
            try root.must("DELETE", "/people/Anna")
            let events = try stream.readAnswer().text
            #expect(events.contains(#""device_id":"own""#) && !events.contains("foreign"))
        }

        private func changes(by anna: SetupClient) throws {
            func alarm(of device: String) throws -> String {
                String(
                    try #require(
                        try root.ask("GET", "/alarms?device_id=\(device)").text.firstMatch(of: /"id":"([^"]+)"/)
                    ).1)
            }
            let tries: [(method: String, path: String, body: String, status: Int)] = [
                ("POST", "/alarms/\(try alarm(of: "foreign"))/acknowledge", "{}", 404),
                ("POST", "/alarms/\(try alarm(of: "own"))/acknowledge", "{}", 200),
                ("PATCH", "/devices/foreign", #"{"place":"Barn"}"#, 403),
                ("PATCH", "/devices/own", #"{"place":"Yard"}"#, 403),
                ("PATCH", "/devices/own", #"{"place":null}"#, 403),
                ("PATCH", "/devices/own", #"{"place":"Barn/South"}"#, 200),
                ("PATCH", "/devices/foreign/metrics/t", #"{"role":"dropped"}"#, 403),
                ("POST", "/devices/foreign/relearn", "{}", 404),
                ("PUT", "/limits/new", #"{"type":"t","high":5}"#, 403), ("DELETE", "/limits/all", "", 403),
                ("PUT", "/limits/of-foreign", #"{"type":"t","devices":"own","high":5}"#, 403),
                ("PUT", "/limits/mine", #"{"type":"t","place":"Barn","high":50}"#, 200),
                ("POST", "/prune/refuse", "{}", 403),
            ]
            for one in tries { #expect(try anna.ask(one.method, one.path, one.body).status == one.status, "\(one)") }
        }

        @Test func anIncidentNamesOnlyThePersonsDevices() throws {
            let anna = try person(#"{"name":"Anna","role":"operator","places":["Barn"]}"#)
            let berta = try person(#"{"name":"Berta","role":"viewer","places":["Cellar"]}"#)
            try root.must("PATCH", "/devices/cheese", #"{"place":"Cellar"}"#)
            let own = [("own-1", "Barn/East"), ("own-2", "Barn/West")]
            try warm(Dictionary(uniqueKeysWithValues: (1...7).map { ("foreign-\($0)", "Yard") } + own))
            try node.expect("two incidents") {
                try root.ask("GET", "/alarms").text.ranges(of: #""cause":"fleet""#).count == 2
            }
            let text = try anna.ask("GET", "/alarms").text
            #expect(text.contains("together: own-1, own-2") && !text.contains("foreign"), "\(text)")
            #expect(try berta.ask("GET", "/alarms").text == "[]")
            let id = try #require(text.firstMatch(of: /"id":"(fleet[^"]+)"/)).1
            #expect(try anna.ask("POST", "/alarms/\(id)/acknowledge", "{}").status == 200)
            #expect(try root.ask("GET", "/alarms?state=open").text.contains("foreign-1"))
            let carla = try person(#"{"name":"Carla","role":"operator","places":["Barn/East"]}"#)
            let part = try carla.ask("GET", "/alarms").text
            #expect(part.contains("together: own-1 and 1 more") && !part.contains("own-2"), "\(part)")
            #expect(try carla.ask("POST", "/alarms/\(id)/acknowledge", "{}").status == 409)
        }

        @Test func onlyTheNamedProxyIsTrusted() throws {
            _ = try root.invite("Anna", as: "viewer")
            func ask(_ node: NodeProcess, as names: String..., method: String = "GET", _ path: String = "/session")
                throws -> HTTPConnection.Answer
            {
                try SetupClient(port: node.port, headers: names.map { ("Remote-User", $0) }).ask(method, path)
            }
            #expect(try ask(node, as: "anna").text.contains(#""person":"Anna""#))
            #expect(try ask(node, as: "Anna", method: "DELETE", "/limits/x").status == 403)
            #expect(try ask(node, as: "Berta").status == 403 && ask(node, as: "Berta", "Anna").status == 401)
            var place = node.place
            try Nodes.stop(node)
            place.moreArguments = ["--auth-proxy", "127.0.0.2", "--auth-header", "Remote-User"]
            let other = try NodeProcess.ready(at: place)
            #expect(try ask(other, as: "Anna").status == 401)
            try Nodes.stop(other)
        }
    }
}
