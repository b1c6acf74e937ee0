import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// The people of a shop add their phones, and share its duty.
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct DutyJobTests {
        private let node: NodeProcess
        private let root: SetupClient
        private let ntfy: AlertReceiver

        init() async throws {
            var place = try Nodes.place(in: TemporaryFolder())
            place.environment["STARLING_API_KEYS"] = "admin:\(SetupClient.rootKey)"
            node = try NodeProcess.ready(at: place)
            root = SetupClient.root(node)
            ntfy = try await AlertReceiver()
            // Without a receiver of this kind, the phones would be on ntfy.sh.
            let office = #"{"address":"ntfy+http://127.0.0.1:\#(ntfy.port)/office","rules":["nothing"]}"#
            try root.must("PUT", "/receivers/office", office)
            try root.must("PATCH", "/devices/chiller", #"{"name":"Chiller","place":"North"}"#)
            try root.must("PUT", "/limits/cold", #"{"type":"t","high":8,"for":"0s","priority":"high"}"#)
        }

        private func invite(_ name: String, as role: String = "operator") throws -> String {
            let places = role == "administrator" ? "" : #","places":["North"]"#
            let answer = try root.must("POST", "/people", #"{"name":"\#(name)","role":"\#(role)"\#(places)}"#)
            return try #require(answer["invitation"] as? String)
        }

        @discardableResult
        private func enter(_ name: String, as role: String = "operator", _ shift: Shift) async throws -> Walk {
            let (walk, link) = (Walk(shift.browser), URLComponents(string: try invite(name, as: role)))
            try await shift.browser.open("about:blank")
            try await shift.browser.command("Network.clearBrowserCookies")
            try await walk.accept(shift.url + (try #require(link?.path)).dropFirst())
            return walk
        }

        @Test(.needs(.zbar)) func aManagerGetsFromTheInvitationToAWorkingPhone() async throws {
            func topics() -> [String] { ntfy.requests.compactMap { $0.object["topic"] as? String } }
            try await Shift.run(at: node) { shift in
                let walk = try await enter("Anna", shift)
                try await walk.click("#who", saying: "My phone")
                try await walk.click("button", saying: "Add my phone")
                try await walk.see("Send a test", in: "button")
                let first = try await walk.copy(in: ".phone-topic")
                try await walk.click("button", saying: "Send a test")
                try await walk.see("The test was sent", in: ".phone-result")
                #expect(walk.clicks <= 6 && topics().last == first)
                let link = "ntfy://127.0.0.1:\(ntfy.port)/\(first)?secure=false"
                #expect(try await walk.scan(".qr-code") == link)
                try await walk.see("Open in the app", in: "a[href='\(link)']")
                try await walk.look("my-phone")

                try await shift.browser.reload()
                try await walk.click("button", saying: "Take a new topic")
                try await walk.click("dialog button", saying: "Cancel")
                try await walk.click("button", saying: "Send a test")
                try await walk.see("The test was sent", in: ".phone-result")
                #expect(topics().count { $0 == first } == 2)
                try await walk.click("button", saying: "Take a new topic")
                try await walk.click("dialog button", saying: "Replace")
                let second = try await walk.copy(in: ".phone-topic")
                try await walk.click("button", saying: "Send a test")
                try await walk.see("The test was sent", in: ".phone-result")
                #expect(second != first && topics().last == second)

                try await enter("Vera", as: "viewer", shift)
                try await shift.see(exactly: ["Vera"], in: "#who:not([href])")
            }
            try Nodes.stop(node)
            await ntfy.close()
        }

        @Test func aShopSharesItsDuty() async throws {
            for name in ["Ben", "Carl"] {
                try #require(try root.signIn(at: try invite(name), "password=long+enough")).must("PUT", "/phone")
            }
            try await Shift.run(at: node) { shift in
                try await enter("Anna", shift)
                try await setTurns(shift)
                try await swap(shift)
                try await enter("Jo", as: "administrator", shift)
                try await whoWasTold(shift)
                try await giveAndTakePhones(shift)
                try await shift.job("what has changed") {
                    try await shift.click(".nav a", saying: "History")
                    try await shift.click(".tabs a", saying: "Changes")
                    for words in [
                        "North: the turn “All hours” was added, with Ben, Carl.",
                        "North: the turn “While open” with Ben, Carl was removed.",
                        "North: the next on duty is now told after 1 hour.", "2900, 08:00 with Carl was removed.",
                        "Receiver phone-ben of Ben was added.", "Receiver office · Belongs to: set to “Jo”.",
                    ] { try await shift.see(words) }
                }
            }
            try Nodes.stop(node)
            await ntfy.close()
        }

        private func save(_ shift: Shift) async throws { try await shift.click(".editor button", saying: "Save") }

        /// Ben is first in each turn, so he is on duty at any hour.
        private func setTurns(_ shift: Shift) async throws {
            try await shift.browser.open(shift.url + "#/place/North")
            try await shift.click(".tabs a", saying: "Duty")
            try await shift.see("This place has no rota", in: ".on-duty")
            try await shift.click("button", saying: "Add a turn")
            try await save(shift)
            try await shift.see("choose who is on duty", in: ".editor-error")
            try await shift.choose("Ben", in: "[name=who-0]")
            try await shift.choose("Ben", in: "[name=who-1]")
            try await save(shift)
            try await shift.see("Ben is in this turn twice", in: ".editor-error")
            try await shift.choose("Carl", in: "[name=who-1]")
            try await save(shift)
            try await shift.see(exactly: ["Ben then Carl, if unseen for 15 minutes"], in: ".on-duty p")

            try await shift.click("button", saying: "Add a turn")
            try await shift.choose("Ben", in: "[name=who-0]")
            try await shift.choose("Carl", in: "[name=who-1]")
            try await save(shift)
            try await shift.see("another turn has these hours", in: ".editor-error")
            try await shift.choose("open", in: "[name=hours-kind]")
            try await shift.choose("1h", in: "[name=next-after]")
            try await save(shift)
            try await shift.see("follows the opening hours, but this place has none", in: ".duty-warnings")
            try await shift.click("[aria-label='Change: While open']")
            try await shift.choose("typed", in: "[name=hours-kind]")
            try await Walk(shift.browser).look("turn")
            try await shift.submit(["hours": "Mon-Fri 07:00-18:00"])
            try await shift.see(exactly: ["Mon–Fri 07:00–18:00", "All other hours"], in: ".turns .setting-more")
        }

        private func swap(_ shift: Shift) async throws {
            try await shift.click("button", saying: "Add a swap")
            try await shift.choose("Carl", in: "[name=who-0]")
            try await shift.choose("2000-01-03T08:00", in: "[name=until]")
            try await save(shift)
            try await shift.see("the swap must end after it begins", in: ".editor-error")
            try await shift.choose("2900-01-03T08:00", in: "[name=until]")
            try await Walk(shift.browser).look("swap", at: ".editor:not([hidden])")
            try await save(shift)
            try await shift.see(exactly: ["Carl"], in: ".on-duty p")
            try await Walk(shift.browser).look("duty")
            try await shift.click(".swaps button", saying: "Change")
            try await shift.click(".editor button", saying: "Remove")
            try await shift.click("dialog button", saying: "Remove")
            try await shift.see(exactly: ["Ben then Carl, if unseen for 1 hour"], in: ".on-duty p")
        }

        private func whoWasTold(_ shift: Shift) async throws {
            _ = try root.send(12, of: "chiller")
            try await shift.see("sent to phone-ben", in: ".alarm-delivery")
            try await shift.see("phone-carl: next on duty in North (", in: ".alarm-delivery")
            try await Walk(shift.browser).look("next-on-duty")
            let id = try #require(try root.ask("GET", "/places").text.firstMatch(of: /"id":"([^"]+)"/)).1
            let swap = #"{"who":["Ben"],"from":"2001-01-01T00:00:00Z","until":"2900-01-01T00:00:00Z"}"#
            try root.must("PATCH", "/places/\(id)", #"{"rota":[{"who":["Carl"]},\#(swap)]}"#)
            try await shift.see("phone-carl: off duty in North until 1 Jan 2900", in: ".alarm-delivery")
        }

        private func giveAndTakePhones(_ shift: Shift) async throws {
            try await shift.job("whose receiver it is", clicks: 4) {
                try await shift.click(".nav a", saying: "Set-up")
                try await shift.click("[data-name=office] button", saying: "Change")
                try await shift.choose("Jo", in: "[name=person]")
                try await Walk(shift.browser).look("receiver-of-a-person")
                try await save(shift)
                try await shift.see("belongs to Jo", in: "[data-name=office]")
            }
            try root.must("DELETE", "/receivers/phone-carl?accept_losses=true")
            try await shift.browser.open(shift.url + "#/place/North?tab=duty")
            try await shift.see(
                exactly: ["Carl has no phone, so their turns pass to the next."], in: ".duty-warnings p")
        }
    }
}
