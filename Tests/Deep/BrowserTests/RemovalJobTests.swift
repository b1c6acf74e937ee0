import Harness
import Testing

@testable import ProgramKit

extension Serial {
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct RemovalJobTests {
        private static let quick = ["--prune-every", "1s", "--inactive-after", "2s", "--delete-after", "4s"]
        private static let devices = ["barn-1", "barn-2", "barn-3"]

        @Test func aPersonRefusesOrApprovesRemovals() async throws {
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder(), Self.quick))
            // The devices report until the pruner has watched them, and then all fall silent.
            try wait(for: "/prune", at: node) { plan in
                let messages = Self.devices.map { #"{"device_id":"\#($0)","metrics":[{"type":"t","value":1}]}"# }
                _ = try HTTPConnection(port: node.port).ask(
                    "POST", "/data", headers: [("Content-Type", "application/x-ndjson")],
                    body: Array(messages.joined(separator: "\n").utf8))
                return plan.contains(/"watched_seconds":[1-9]/)
            }
            try await Shift.run(at: node) { shift in
                try await shift.job("refuse removals") {
                    try await shift.see("Remove 3 silent devices?")
                    #expect(try await shift.browser.texts(of: ".removals .where").sorted() == Self.devices)
                    try await shift.click(".removals button", saying: "Refuse")
                    try await shift.see("3 silent devices are kept")
                }
                try await shift.job("undo the refusal") {
                    try await shift.click("summary", saying: "3 silent devices are kept")
                    try await shift.click(".kept button", saying: "Stop keeping them")
                    try await shift.see("Remove 3 silent devices?")
                }
                try await shift.job("keep one device and approve the removal of the others") {
                    try await shift.click("[aria-label='Keep barn-2']")
                    try await shift.see("Remove 2 silent devices?")
                    try await shift.click(".removals button", saying: "Approve removal")
                    try await shift.see("deleted with its history after 4 seconds", in: "dialog")
                    try await shift.glimpse("The removal is approved.", in: ".note") {
                        try await shift.click("dialog button", saying: "Approve removal")
                    }
                }
            }
            try wait(for: "/devices", at: node) { list in Self.devices.filter { list.contains($0) } == ["barn-2"] }
            try Nodes.stop(node)
        }

        private func wait(for path: String, at node: NodeProcess, until isSo: (String) throws -> Bool) throws {
            let deadline = Deadline(in: .seconds(60))
            while try !isSo(node.get(path).text) {
                guard !deadline.isPast else { throw HarnessError("\(path) stays at \(try node.get(path).text)") }
                node.process.nap(100)
            }
        }
    }
}
