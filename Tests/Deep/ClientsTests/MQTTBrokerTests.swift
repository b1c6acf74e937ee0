import Foundation
import Harness
import Testing

@testable import ProgramKit

/// Brokers that refuse, and the words in which the node says so.
@Suite(.tags(.waits), .serialized, .timeLimit(.minutes(5)), .needs(.mosquitto))
struct MQTTBrokerTests {
    private func node(_ address: String, _ more: String...) throws -> NodeProcess {
        try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder(), ["--mqtt", address] + more))
    }

    /// mosquitto refuses a SUBSCRIBE only with its security plugin.
    private func guardedBroker(_ folder: TemporaryFolder) throws -> Broker {
        let file = folder.file("security.json")
        _ = try ChildProcess.run(try Broker.program("mosquitto_ctrl"), ["dynsec", "init", file, "admin", "p@ss"])
        let folders = try FileManager.default.contentsOfDirectory(atPath: "/usr/lib")
        let plugin = folders.map { "/usr/lib/\($0)/mosquitto_dynamic_security.so" }.first(
            where: FileManager.default.fileExists)
        return try Broker("plugin \(try #require(plugin))\nplugin_opt_config_file \(file)")
    }

    @Test(.needs(.browser))
    func aWrongPasswordAndARefusedFilterAreNamedOnThePage() async throws {
        let folder = try TemporaryFolder()
        let broker = try guardedBroker(folder)
        let login = ["-u", "admin", "-P", "p@ss"]
        for acl in [["subscribePattern", "#", "allow", "1"], ["subscribePattern", "secret/#", "deny", "2"]] {
            try broker.run("mosquitto_ctrl", login + ["dynsec", "addRoleACL", "admin"] + acl)
        }
        let stranger = try node("mqtt://admin:guess@127.0.0.1:\(broker.port)")
        let guest = try node("mqtt://admin:p%40ss@127.0.0.1:\(broker.port)", "--mqtt-topics", "secret/{device},tasmota")
        #expect(try guest.reader().filters.filter { $0.state == "refused" }.map(\.filter) == ["secret/+"])
        let causes = [
            (stranger, "is not connected", "refused the user name or password"),
            (guest, "needs attention", "secret/+ is not read, because the broker refused it (not authorized)"),
        ]
        for (node, notice, cause) in causes {
            try await Shift.run(at: node) { shift in
                try await shift.job("why readings do not arrive") {
                    try await shift.see(notice, in: ".system-trouble")
                    try await shift.click(".system-trouble a")
                    try await shift.see(cause, in: ".broker-trouble")
                }
            }
            #expect(node.log.ranges(of: cause).count == 1)
            #expect(try !(node.log + node.get("/mqtt").text).contains(/guess|p@ss|p%40ss/))
        }
    }

    @Test(.needs(.openssl))
    func tlsChecksTheBrokerAndShowsAClientCertificate() throws {
        let authority = try TestAuthority()
        let (server, client) = (try authority.issue(for: "DNS:localhost"), try authority.issue(for: "DNS:starling"))
        let broker = try Broker(
            """
            allow_anonymous true
            cafile \(authority.certificate)
            certfile \(server.certificate)
            keyfile \(server.key)
            require_certificate true
            """)
        let (address, roots) = ("mqtts://localhost:\(broker.port)", "?sslrootcert=\(authority.certificate)")
        let causes = [
            address: "not trusted", "mqtts://127.0.0.1:\(broker.port)\(roots)": "is not for 127.0.0.1",
            broker.address: "mqtts:// for TLS",
        ]
        for (address, cause) in causes { try node(address).reader { $0.trouble.contains { $0.contains(cause) } } }
        let node = try node(address + roots + "&sslcert=\(client.certificate)&sslkey=\(client.key)")
        try node.reader()
        let login = [
            "--cafile", authority.certificate, "--insecure", "--cert", client.certificate, "--key", client.key,
        ]
        try broker.run("mosquitto_pub", login + ["-q", "1", "-t", "a/sensor/n/state", "-m", "1"])
        #expect(try node.rows(afterStoring: 1) == 1)
    }
}
