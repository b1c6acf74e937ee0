import Foundation
import Harness
import Testing

@testable import ProgramKit

/// The program behind a real web proxy, which it knows only from its environment.
@Suite(.tags(.waits), .serialized, .timeLimit(.minutes(3)), .needs(.tinyproxy))
struct ProxyTests {
    private static func run(_ arguments: [String], _ environment: [String: String]) throws -> ChildProcess.Result {
        try ChildProcess.run(
            try Programs.starling(), arguments, environment: Programs.plainEnvironment().merging(environment) { $1 })
    }

    @Test func simulateAndImportReachANode() throws {
        let (folder, proxy) = (try TemporaryFolder(), try WebProxy())
        let node = try NodeProcess.ready(at: try Nodes.place(in: folder))
        let (url, environment) = ("http://127.0.0.1:\(node.port)", ["http_proxy": proxy.url, "no_proxy": ""])
        let simulated = try Self.run(
            ["simulate", "--server", url, "--devices", "2", "--interval", "0.1", "--count", "3"], environment)
        #expect(simulated.exit == .code(0), "\(simulated.errors)")
        let sent = proxy.requests
        #expect(Set(sent) == ["POST \(url)/data"])
        #expect(try node.waitForLedger { $0.pending == 0 }.stored == 12)

        let file = try folder.write("Time,Temp (°C)\n1700000000,4.5\n1700000060,5\n", to: "tank.csv")
        let imported = try Self.run(["import", "--device", "tank", "--url", url, file], environment)
        #expect(imported.exit == .code(0), "\(imported.errors)")
        #expect(Set(proxy.requests.dropFirst(sent.count).map { $0.prefix { $0 != " " } }) == ["GET", "POST", "PATCH"])
        #expect(try node.waitForLedger { $0.pending == 0 }.stored == 14)

        let count = proxy.requests.count
        #expect(try Self.run(["health", "--url", url], environment).exit == .code(0))
        #expect(proxy.requests.count == count, "a probe of this machine uses no proxy")
        try Nodes.stop(node)
    }

    @Test func simulateNamesAProxyThatRefusesItsLogin() throws {
        let (folder, proxy) = (try TemporaryFolder(), try WebProxy(login: ("anna", "right")))
        let environment = ["http_proxy": "http://anna:wrong@127.0.0.1:\(proxy.port)", "no_proxy": ""]
        let (url, output) = ("http://127.0.0.1:\(try LoopbackPort.free())", folder.file("output"))
        let simulator = try ChildProcess(
            try Programs.starling(), ["simulate", "--server", url, "--devices", "1", "--interval", "0.1"],
            output: output, environment: Programs.plainEnvironment().merging(environment) { $1 })
        defer { simulator.kill() }
        let deadline = Deadline(in: .seconds(60))
        while try !String(contentsOfFile: output, encoding: .utf8).contains("the proxy in http_proxy answered") {
            try #require(!deadline.isPast && simulator.isRunning)
            simulator.nap(20)
        }
        withExtendedLifetime(proxy) {}
    }

    @Test func aTestMessageUsesTheProxyOfTheSettingsFile() async throws {
        let (folder, proxy, receiver) = (try TemporaryFolder(), try WebProxy(), try await AlertReceiver())
        let file = try folder.write("STARLING_WEBHOOK=phone=\(receiver.url)\nhttp_proxy=\(proxy.url)\n", to: "node.env")
        let result = try Self.run(["alerts", "test", "phone", "--config", file], ["http_proxy": "", "no_proxy": ""])
        #expect(result.exit == .code(0), "\(result.errors)")
        #expect(proxy.requests == ["POST \(receiver.url)"] && receiver.requests.count == 1)
        await receiver.close()
    }

    @Test func aNodesAlarmReachesItsReceiver() async throws {
        let (folder, proxy, receiver) = (try TemporaryFolder(), try WebProxy(), try await AlertReceiver())
        var place = try Nodes.place(in: folder, ["--webhook", receiver.url])
        place.environment = ["http_proxy": proxy.url, "no_proxy": ""]
        let node = try NodeProcess.ready(at: place)
        let url = "http://127.0.0.1:\(node.port)"
        let limit = [
            "limits", "--set", "cold", "--type", "temperature", "--high=-100", "--priority", "high", "--url", url,
        ]
        #expect(try Self.run(limit, [:]).exit == .code(0))
        let deadline = Deadline(in: .seconds(120))
        while receiver.requests.isEmpty {
            try #require(!deadline.isPast, "no alert arrived")
            _ = try Self.run(["simulate", "--server", url, "--devices", "1", "--interval", "0.5", "--count", "2"], [:])
        }
        #expect(receiver.requests.first?.object["event"] as? String == "start")
        #expect(proxy.requests.first == "POST \(receiver.url)")
        try Nodes.stop(node)
        await receiver.close()
    }
}
