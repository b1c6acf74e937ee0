import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// A chain of shops, as its owner and the manager of one shop see it.
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct ChainJobTests {
        private let node: NodeProcess
        private let root: SetupClient

        init() throws {
            var place = try Nodes.place(in: TemporaryFolder())
            place.environment["STARLING_API_KEYS"] = "admin:\(SetupClient.rootKey)"
            node = try NodeProcess.ready(at: place)
            root = SetupClient.root(node)
        }

        @Test func theOwnerSeesShopsAndAManagerOnlyTheirOwn() async throws {
            let phone = try await AlertReceiver()
            try openShops(phone)
            try await Shift.run(at: node) { shift in
                try await signIn(#"{"name":"Jo","role":"administrator"}"#, shift)
                try await sitesAndWhoWasTold(shift)
                try await search(shift)
                try await aShopAndItsLimits(shift)
                try await calibrations(shift)
                try await oldAddresses(shift)
                try await aManager(shift)
            }
            try Nodes.stop(node)
            await phone.close()
        }

        private func signIn(_ person: String, _ shift: Shift) async throws {
            let link = try root.must("POST", "/people", person)["invitation"] as? String
            let path = try #require(URLComponents(string: link ?? "")?.path)
            try await shift.browser.open("about:blank")
            try await shift.browser.command("Network.clearBrowserCookies")
            try await Walk(shift.browser).accept(shift.url + path.dropFirst())
        }

        /// Six shops of 15 chillers, of which the last has no phone. A chiller is warm in shops 2 and 6.
        private func openShops(_ phone: AlertReceiver) throws {
            let ids = (1...6).flatMap { shop in (1...15).map { "s\(shop)-u\($0)" } }
            let sheet = ids.enumerated().map { "\($1),Chiller \($0 % 15 + 1),Shop \($0 / 15 + 1),chiller,t,°C\n" }
            let named = try HTTPConnection(port: node.port).ask(
                "POST", "/names", headers: root.headers + [("Content-Type", "text/csv")],
                body: Array("device_id,device_name,place,kind,type,unit\n\(sheet.joined())".utf8))
            try #require(named.status == 200, "\(named.text)")
            for shop in 1...5 {
                let body = #"{"address":"\#(phone.url)?\#(shop)","rules":["only place Shop \#(shop)"]}"#
                try root.must("PUT", "/receivers/phone-\(shop)", body)
            }
            try root.must("PUT", "/limits/all", #"{"type":"t","kind":"chiller","high":8,"for":"0s","priority":"high"}"#)
            try root.must("PUT", "/limits/own", #"{"type":"t","devices":"s2-u1","high":12,"instead_of":"all"}"#)
            try root.must("PUT", "/limits/other", #"{"type":"t","place":"Shop 3","low":-5}"#)
            try root.must("PUT", "/limits/pattern", #"{"type":"t","devices":"s4-*","low":-6}"#)
            let messages = ids.map {
                #"{"device_id":"\#($0)","metrics":[{"type":"t","value":\#(["s2-u9", "s6-u3"].contains($0) ? 11 : 4)}]}"#
            }
            // A second message would teach the node an interval, after which the chillers would fall silent.
            try root.must("POST", "/data", "[\(messages.joined(separator: ","))]")
            try node.expect("two alarms, of which one is sent") {
                let alarms = try root.ask("GET", "/alarms").text
                return ["s2-u9", "s6-u3", #""sent""#].allSatisfy(alarms.contains)
            }
        }

        private func sitesAndWhoWasTold(_ shift: Shift) async throws {
            let (told, untold) = (".alarm[data-of=s2-u9]", ".alarm[data-of=s6-u3]")
            try await shift.job("which shop needs me, and who knows") {
                try await shift.see(exactly: [2, 6, 1, 3, 4, 5].map { "Shop \($0)" }, in: ".site-name")
                try await shift.see("Shop 6 1 alarm Chiller 3: 11 °C", in: ".site[data-tone=high]")
                try await shift.see("Chiller 9 (Shop 2), 11 °C", in: ".sentence")
                try await shift.see("the high alarm of Chiller 3 (Shop 6)", in: "#banner")
                try await shift.see("sent to phone-2", in: told)
                try await shift.see(exactly: ["Nobody was told not for 5 receivers"], in: "\(untold) .alarm-delivery")
                #expect(try await shift.browser.texts(of: "\(told) [data-delivery]").count == 1)
                try await Walk(shift.browser).look("chain")
                try await shift.click("\(untold) summary")
                try await shift.see("phone-5: held by the rule", in: "\(untold) li")
            }
        }

        private func search(_ shift: Shift) async throws {
            try await shift.job("find a chiller") {
                try await shift.browser.type("Chiller 4", into: "#search")
                try await shift.browser.wait(until: "document.querySelector('.count b').textContent === '6'")
                #expect(try await shift.browser.texts(of: ".site, .alarm") == [])
                try await shift.see("Show 2 alarms outside this filter")
                try await Walk(shift.browser).look("search")
                try await shift.browser.type("shop 5 chiller 4", into: "#search")
                try await shift.see(exactly: ["Shop 5", "Chiller 4"], in: ".row-link")
            }
        }

        private func aShopAndItsLimits(_ shift: Shift) async throws {
            try await shift.job("how is shop 2, and what guards it") {
                try await shift.click(".site a", saying: "Shop 2")
                try await shift.see("1 alarm, for", in: ".sentence")
                try await shift.see(exactly: ["Chiller 9"], in: ".alarm .where")
                try await shift.see(exactly: ["Chiller 9"], in: ".row[aria-rowindex='2'] .row-link")
                try await Walk(shift.browser).look("shop")
                try await shift.click(".tabs a", saying: "Limits")
                try await shift.see(exactly: ["t of all “chiller” devices", "t of Chiller 1"], in: ".limit-list b")
                try await shift.see(exactly: ["Change"], in: "[data-limit=all] .button")
                try await shift.see(exactly: ["Change", "Remove"], in: "[data-limit=own] .button")
                try await Walk(shift.browser).look("shop-limits")
                try await shift.click("[data-limit=all] a", saying: "Change")
                try await shift.browser.wait(until: "document.querySelector('.editor [name=high]')?.value === '8'")
            }
            try await shift.job("the gaps and the log of shop 6") {
                try await shift.click(".site a", saying: "Shop 6")
                try await shift.click(".tabs a", saying: "Limits")
                try await shift.see("Shop 6 Its alarm would reach nobody", in: "[data-gap=nobody]")
                try await shift.click(".tabs a", saying: "Monthly log")
                try await shift.see("Open", in: "[data-act=open-log][href*='place=Shop+6']")
            }
            try await shift.job("all limits") {
                try await shift.click(".nav a", saying: "Limits")
                try await shift.see("covers 15 series", in: "[data-limit=pattern]")
                try await shift.see("t of Chiller 1 Shop 2", in: "[data-limit=own]")
                try await Walk(shift.browser).look("limits")
                try await shift.choose("Shop 4", in: ".page-head select")
                try await shift.see(exactly: ["t of all “chiller” devices", "t of all s4-*"], in: ".limit-list b")
            }
        }

        private func calibrations(_ shift: Shift) async throws {
            try await shift.job("the calibration of a shop's sensors", clicks: 8) {
                try await shift.click(".site a", saying: "Shop 4")
                try await shift.see(exactly: ["Shop 4"], in: "h1")
                try await shift.click("button", saying: "Select")
                try await shift.click("button", saying: "Select all 15 shown")
                try await shift.click(".editor summary", saying: "Calibration")
                try await shift.choose("2020-03-05", in: "[name=calibration_due]")
                try await shift.click(".editor button", saying: "Save")
                try await shift.see("Saved for 15 devices", in: "#notices")
                try await shift.see("was due on 2020-03-05, like that of 14 other sensors", in: ".alarm")
                try await shift.see(exactly: ["Seen"], in: ".alarm-actions .button")
                #expect(try await shift.browser.texts(of: ".alarm-present").joined() == "")
                try await shift.click(".tabs a", saying: "Due")
                try await shift.see("Calibration: due on 5 Mar 2020", in: "[data-of=s4-u1]")
                try await shift.see(exactly: Array(repeating: "overdue", count: 15), in: ".due .priority")
            }
            try await shift.job("one sensor was calibrated", clicks: 6) {
                try await shift.click(".nav a", saying: "Limits")
                try await shift.click(".tabs a", saying: "Due")
                try await shift.click("[data-of=s4-u1] button", saying: "New dates")
                try await shift.choose("2021-01-04", in: "[name=calibrated]")
                try await shift.choose("2090-01-04", in: "[name=calibration_due]")
                try await Walk(shift.browser).look("due")
                try await shift.click(".editor button", saying: "Save")
                try await shift.see("last calibrated 4 Jan 2021", in: "[data-of=s4-u1]:last-child")
            }
            try await shift.browser.open(shift.url + "#/device/s4-u1")
            try await shift.see("Calibration: due on 4 Jan 2090", in: ".device-page .due")
            try await shift.click("[data-act=more-device]")
            try await shift.click(".device-acts button", saying: "Calibration")
            try await shift.click(".editor button", saying: "Remove")
            try await shift.see(exactly: [], in: ".due")
        }

        private func oldAddresses(_ shift: Shift) async throws {
            let places = try root.ask("GET", "/places").text
            let id = try #require(places.firstMatch(of: /"id":"([^"]+)","path":"Shop 1"/)).1
            try root.must("PATCH", "/places/\(id)?accept_losses=true", #"{"path":"North/Mill & Co? 100%"}"#)
            for (address, title, text) in [
                ("#/?place=shop+3&state=online", "shop 3", "No alarms. 15 devices are reporting"),
                ("#/?place=Shop+1", "Mill & Co? 100%", "No alarms. 15 devices are reporting"),
                ("#/place/Nowhere", "Nowhere", "There is no such place"),
                ("#/protection?place=Shop+3", "Limits", "in Shop 3"), ("#/log", "Monthly log", "Export CSV"),
                ("#/models", "Models", "State"),
            ] {
                try await shift.browser.open("about:blank")
                try await shift.browser.open(shift.url + address)
                try await shift.see(exactly: [title], in: "h1")
                try await shift.see(text, in: "main")
            }
        }

        private func aManager(_ shift: Shift) async throws {
            try await signIn(#"{"name":"Anna","role":"operator","places":["Shop 2"]}"#, shift)
            func expectNoOtherShop() async throws {
                let text = try await shift.browser.value(of: "document.querySelector('main').textContent") as? String
                #expect(text?.contains(/Shop [^2]|phone-[^2]|North/) == false, "\(text ?? "")")
            }
            try await shift.job("a manager sets the hours of their shop", clicks: 4) {
                try await shift.see(exactly: ["Plant 1", "Limits", "History", "Explore", "Names"], in: ".nav a")
                try await shift.see("sent to phone-2", in: ".alarm")
                try await expectNoOtherShop()
                try await shift.click(".place-head a", saying: "Shop 2")
                try await shift.click(".tabs a", saying: "Limits")
                try await shift.see("shared with other places", in: "[data-limit=all]")
                try await expectNoOtherShop()
                try await shift.click(".tabs a", saying: "Calendar")
                try await shift.click("button", saying: "Set the hours")
                try await shift.submit(["open": "Mon-Sat 08:00-20:00"])
                try await shift.see("Mon–Sat 08:00–20:00", in: ".opening-hours")
            }
            try await shift.browser.open(shift.url + "#/place/Shop%206")
            try await shift.see("There is no such place, or you may not see it.")
            #expect(try await shift.browser.texts(of: ".alarm, .row") == [])
        }
    }
}
