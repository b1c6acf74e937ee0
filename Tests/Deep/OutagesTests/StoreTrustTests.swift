import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests `postgres://…?sslmode=verify-full` as documented.
    @Suite(.tags(.waits), .timeLimit(.minutes(2)), .needs(.postgres, .openssl))
    struct StoreTrustTests {
        /// The test supplies the system's CAs through OpenSSL's `SSL_CERT_FILE`.
        @Test(arguments: [
            ("verify-full", true), ("verify-full&sslrootcert=system", true), ("verify-ca", true), ("verify-ca", false),
        ]) func theCAsOfTheSystemVouchForTheServerOfThatName(mode: String, hasItsName: Bool) throws {
            let authority = try TestAuthority()
            let identity = try authority.issue(for: hasItsName ? "IP:127.0.0.1" : "IP:127.0.0.9")
            let files = try TemporaryFolder("starling-pg-tls", in: "/tmp")
            let certificate = try files.write(
                try String(contentsOfFile: identity.certificate, encoding: .utf8), to: "c")
            let key = try files.write(try String(contentsOfFile: identity.key, encoding: .utf8), to: "k")
            chmod(key, 0o600)
            PostgresServer.handOver([files.path, certificate, key])
            let server = try PostgresServer(
                try #require(PostgresPrograms.found),
                settings: ["ssl": "on", "ssl_cert_file": certificate, "ssl_key_file": key])
            let address = server.address(try server.database()).replacing(
                "sslmode=disable", with: "sslmode=" + mode)
            for (roots, isTrusted) in [(authority.certificate, hasItsName), ("", false)] {
                let folder = try TemporaryFolder()
                var place = try Nodes.place(in: folder)
                place.store = address
                place.environment = ["SSL_CERT_FILE": roots, "HOME": folder.path]
                let node = try NodeProcess.ready(at: place)
                let deadline = Deadline(in: .seconds(30))
                func isSettled() throws -> Bool {
                    try isTrusted
                        ? node.get("/cluster").text.contains(#""reachable":true"#)
                        : node.log.contains(roots.isEmpty ? "certificate verify failed" : "does not match host name")
                }
                while try !isSettled() {
                    try #require(!deadline.isPast, "\(node.log.suffix(2_000))")
                    node.process.nap(20)
                }
                try Nodes.stop(node)
            }
        }
    }
}
