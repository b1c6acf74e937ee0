import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// On a phone: who was told of an alarm, why somebody was not, and the link in a message.
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct DeliveryJobTests {
        private static let key = "starling_of-the-person-with-the-phone"
        private let row = ".alarm[data-of=freezer]"

        @Test func aNodeWithoutAReceiverSaysSoOnEveryPage() async throws {
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder()))
            try await onAPhone(at: node) { shift in
                try await shift.job("why is the phone quiet") {
                    try await shift.see("No receiver is set up", in: "#banner")
                    try await shift.click(".nav a", saying: "History")
                    try await shift.click("#banner a", saying: "No receiver is set up")
                    try await shift.see("No receiver is set up", in: ".health[data-level=warn]")
                    try await shift.see("--webhook", in: ".receivers")
                }
            }
            try Nodes.stop(node)
        }

        @Test func aPersonSeesWhoWasToldAndAnswersByTheLink() async throws {
            let receiver = try await AlertReceiver(Array(repeating: .status(404), count: 10_000))
            let folder = try TemporaryFolder()
            var place = try Nodes.place(in: folder)
            let port = try LoopbackPort.free()
            place.httpPort = port
            place.environment["STARLING_API_KEYS"] = "admin:\(Self.key)"
            place.moreArguments = [
                "--webhook", "phone=\(receiver.url)", "--webhook-rules", "phone: only high", "--public-url",
                "http://127.0.0.1:\(port)",
            ]
            let node = try NodeProcess.ready(at: place)
            try await onAPhone(at: node) { shift in
                try await signIn(shift)
                try breakLimit(of: "freezer", priority: "high", at: node)
                try await failing(shift)
                receiver.behave([])
                try await sentAndHeld(shift, node)
                try await muted(shift, node)
                try await seenByTheLink(shift, node, receiver)
            }
            try Nodes.stop(node)
            await receiver.close()
        }

        private func signIn(_ shift: Shift) async throws {
            try await shift.browser.open(shift.url)
            try await shift.browser.type(Self.key, into: "#key")
            try await shift.browser.pressEnter()
            try await shift.browser.wait(acrossPagesUntil: "document.querySelector('.sentence')")
        }

        private func failing(_ shift: Shift) async throws {
            try await shift.job("a receiver fails") {
                try await shift.see("phone: failing: ", in: row)
                try await shift.see("Nobody has got the latest message", in: row)
                try await shift.see("404", in: "\(row) .alarm-delivery")
                try await shift.see("Receiver phone is failing, 1 message waiting", in: "#banner")
                #expect(try await shift.browser.audit() == [])
                try await shift.click("#banner a", saying: "404")
                try await shift.see("Receiver phone is failing", in: ".health[data-level=bad]")
                try await shift.see("404", in: "[data-receiver=phone]")
                try await shift.click(".nav a", saying: "Limits")
                try await shift.see("covers 1 series", in: "[data-limit=freezer]")
            }
        }

        private func sentAndHeld(_ shift: Shift, _ node: NodeProcess) async throws {
            try await shift.job("the receiver is mended") {
                try await shift.see("sent to phone", in: row)
                let line = try await shift.browser.texts(of: "\(row) .alarm-delivery").joined()
                #expect(line.contains(/^sent to phone (yesterday )?\d\d:\d\d$/), "\(line)")
                try await shift.see(exactly: [], in: "#banner")
            }
            try breakLimit(of: "cellar", priority: "low", at: node)
            try await shift.job("a rule holds an alarm back") {
                try await shift.see(#"phone: held by the rule "phone: only high""#, in: ".alarm[data-of=cellar]")
                try await shift.click(".alarm[data-of=cellar] a", saying: "Change the limit")
                try await shift.see("can hold back a low alarm from phone", in: ".editor")
            }
        }

        private func muted(_ shift: Shift, _ node: NodeProcess) async throws {
            try ask(node, "POST", "/mute", #"{"device_id":"vat","for":"1h","reason":"cleaning"}"#)
            try breakLimit(of: "vat", priority: "high", at: node)
            try await shift.job("a mute is in force") {
                try await shift.see("muted until", in: ".alarm[data-of=vat] .alarm-delivery")
                try await shift.click("#banner a", saying: "Alarms of vat are muted until")
                try await shift.see("cleaning", in: ".receivers")
                try await shift.see("cleaning", in: "[data-decision=mute]")
            }
        }

        private func seenByTheLink(_ shift: Shift, _ node: NodeProcess, _ receiver: AlertReceiver) async throws {
            let start = receiver.requests.map(\.object).last { $0["device_id"] as? String == "freezer" }
            let link = try #require(start?["acknowledge_url"] as? String)
            try #require(link.hasPrefix(shift.url + "seen/"))
            func isSeen() throws -> Bool {
                try ask(node, "GET", "/alarms?device_id=freezer").contains(#""state":"acknowledged""#)
            }
            try await shift.browser.open("about:blank")
            try await shift.browser.command("Network.clearBrowserCookies")
            try await shift.browser.open(link)
            try await shift.see("freezer")
            try await shift.see("above the limit of -15")
            try await shift.see(exactly: ["Seen"], in: "button")
            #expect(try await shift.browser.audit() == [])
            #expect(try !isSeen(), "opening the link changes nothing")
            try await shift.click("button", saying: "Seen")
            try await shift.browser.wait(acrossPagesUntil: "document.body?.innerText.includes('Marked as seen')")
            #expect(try isSeen())
            try await signIn(shift)
            try await shift.job("the others learn of it") { try await shift.see("Undo seen", in: row) }
        }

        private func onAPhone(at node: NodeProcess, _ body: (Shift) async throws -> Void) async throws {
            try await Shift.run(at: node) { shift in
                try await shift.browser.resize(390, 844, isDark: false)
                try await body(shift)
            }
        }

        /// Sends a reading above a new limit, again and again until the node knows the limit and raises the alarm.
        private func breakLimit(of device: String, priority: String, at node: NodeProcess) throws {
            let limit = #"{"type":"\#(device)-t","high":-15,"for":"0s","priority":"\#(priority)"}"#
            try ask(node, "PUT", "/limits/\(device)", limit)
            let deadline = Deadline(in: .seconds(60))
            while try !ask(node, "GET", "/alarms?device_id=\(device)").contains(#""what":"limit""#) {
                try #require(!deadline.isPast, "no alarm of \(device)")
                try ask(
                    node, "POST", "/data", #"{"device_id":"\#(device)","metrics":[{"type":"\#(device)-t","value":4}]}"#)
                node.process.nap(2_000)
            }
        }

        @discardableResult
        private func ask(_ node: NodeProcess, _ method: String, _ path: String, _ body: String = "") throws -> String {
            let answer = try HTTPConnection(port: node.port).ask(
                method, path, headers: [("Content-Type", "application/json"), ("Authorization", "Bearer \(Self.key)")],
                body: Array(body.utf8))
            try #require(answer.status < 300, "\(path): \(answer.text)")
            return answer.text
        }
    }
}
