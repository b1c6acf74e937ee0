import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// `starling demo` on a node that has a real device and a real receiver.
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct DemoTests {
        @Test func itAlarmsTellsNobodyAndLeaves() async throws {
            let (receiver, folder) = (try await AlertReceiver(), try TemporaryFolder())
            let node = try NodeProcess.ready(at: Nodes.place(in: folder, ["--webhook", receiver.url]))
            let client = SetupClient(port: node.port)
            #expect(try client.send(4, of: "real") == 202)
            let demo = try ChildProcess(
                node.place.binary, ["demo", "--url", "http://127.0.0.1:\(node.port)"], output: folder.file("demo"))
            try node.expect("the first alarm") { try client.ask("GET", "/alarms").text.contains(#""what":"limit""#) }
            try await Shift.run(at: node) { shift in
                try await shift.job("see the alarm, and open the freezer") {
                    try await shift.see("This is a demo", in: ".demo-bar")
                    try await shift.see("Milk tank 3", in: ".alarm")
                    try await shift.see("because it belongs to the demo", in: ".alarm")
                    try await shift.click(".demo-bar button", saying: "Freezer")
                    try await shift.see("Freezer", in: ".alarm")
                    #expect(try await shift.browser.texts(of: ".alarm").count == 2)
                }
                for (width, height, isDark) in [
                    (390, 844, true), (390, 844, false), (1_440, 900, true), (1_440, 900, false),
                ] {
                    try await shift.browser.resize(width, height, isDark: isDark)
                    #expect(try await shift.browser.audit() == [])
                    Attachment.record(
                        try await shift.browser.screenshot(), named: "demo-\(width)-\(isDark ? "dark" : "light").png")
                }
                try await shift.click(".demo-bar button", saying: "Remove the demo")
                #expect(demo.wait(.seconds(60)) == .code(0))
            }
            try node.expect("nothing of it stays") {
                try ["/devices", "/limits", "/alarms", "/names", "/latest?all=true"].allSatisfy {
                    try !client.ask("GET", $0).text.contains("starling-demo")
                }
            }
            #expect(try client.ask("GET", "/devices/real").status == 200)
            #expect(receiver.requests.map(\.id) == [])
            try Nodes.stop(node)
            await receiver.close()
        }
    }
}
