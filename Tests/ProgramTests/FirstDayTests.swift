import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// The walk of docs/getting-started.md: from the package's settings to an alarm that a colleague has seen.
    @Suite(.timeLimit(.minutes(6))) struct FirstDayTests {
        private static let clicksMax = 15

        /// The package's settings file, with its folders and ports moved.
        private final class Machine {
            let folder: TemporaryFolder
            let (binary, config, port): (String, String, UInt16)

            init() throws {
                (folder, binary, port) = (try TemporaryFolder(), try Programs.starling(), try LoopbackPort.free())
                let packaged = Inputs.repository.appending(path: "cluster/packaging/starling.env")
                let text = try String(contentsOf: packaged, encoding: .utf8).replacing(
                    "/var/lib/starling", with: folder.path)
                let ports =
                    "STARLING_HTTP=127.0.0.1:\(port)\nSTARLING_GOSSIP=127.0.0.1:\(try LoopbackPort.freeForBoth())\n"
                config = try folder.write(text + ports, to: "starling.env")
            }

            /// Runs `starling setup`, and starts the node in systemd's place if the command asks for that.
            func setUp(_ arguments: String...) throws -> (link: String, said: String, node: ChildProcess?) {
                for name in ["link", "said"] { _ = try folder.write("", to: name) }
                let setup = try ChildProcess(
                    binary, ["setup", "--config", config] + arguments, output: folder.file("link"),
                    errors: folder.file("said"))
                func text(_ name: String) -> String {
                    (try? String(contentsOfFile: folder.file(name), encoding: .utf8)) ?? ""
                }
                var node: ChildProcess?
                let deadline = Deadline(in: .seconds(130))
                while setup.wait(.milliseconds(100)) == nil, !deadline.isPast {
                    guard node == nil, text("said").contains("restart starling now") else { continue }
                    node = try ChildProcess(binary, ["node", "--config", config], output: folder.file("printed"))
                }
                try #require(setup.wait(.zero) == .code(0), "\(text("said")) \(text("printed"))")
                return (text("link").trimmingCharacters(in: .newlines), text("said"), node)
            }
        }

        @Test(.needs(.browser, .curl, .zbar))
        func fromThePackageToAnAlarmOnAPhone() async throws {
            let (machine, ntfy) = (try Machine(), try await AlertReceiver())
            let (link, said, node) = try machine.setUp("--name", "Jo", "--no-network", "--no-broker")
            #expect(said.contains("Only this machine can connect"))
            let settings = try String(contentsOfFile: machine.config, encoding: .utf8)
            try await Browser.run { browser in
                let walk = Walk(browser)
                try await walk.accept(link, as: "invitation")
                try await walk.see("Jo", in: "#who")
                try await walk.click("[data-act=first-line]")
                let line = try await walk.copy(in: ".first-steps")
                try await walk.look("first-steps")
                #expect(try ChildProcess.run("/bin/sh", ["-c", line]).output.contains(#""accepted":1"#))
                try await setLimit(walk)
                let invitation = try await addPhoneAndColleague(walk, ntfy)
                let deadline = Deadline(in: .seconds(150))
                while !ntfy.requests.contains(where: {
                    "\($0.object["message"] ?? "")".contains("above the limit of 6")
                }) {
                    try #require(!deadline.isPast, "no push")
                    _ = try ChildProcess.run("/bin/sh", ["-c", line.replacing("4.2", with: "9.1")])
                    node?.nap(1_000)
                }
                try await browser.open("about:blank")
                try await browser.command("Network.clearBrowserCookies")
                try await browser.resize(390, 844, isDark: false)
                try await walk.accept(invitation)
                #expect(try await !browser.texts(of: ".nav a").contains("Set-up"))
                try await walk.click(".alarm button", saying: "Seen")
                try await walk.see("Anna", in: ".alarm")
                try await walk.look("seen")
                #expect(walk.clicks <= Self.clicksMax)
            }
            #expect(try String(contentsOfFile: machine.config, encoding: .utf8) == settings && node?.isRunning == true)
            let reset = try machine.setUp("--name", "jo")
            #expect(reset.node == nil, "a new link needs no restart")
            #expect(try SetupClient(port: machine.port).signIn(at: reset.link, "password=another+password") != nil)
            await ntfy.close()
        }

        private func setLimit(_ walk: Walk) async throws {
            try await walk.click(".device-link", saying: "tank-1")
            try await walk.click("button", saying: "limit")
            try await walk.see("No phone will ring", in: ".editor")
            try await walk.see("is repeated every 30 minutes until somebody has seen it", in: ".editor")
            try await walk.browser.type("6", into: ".editor [name=high]")
            try await walk.click(".editor button", saying: "Save")
            try await walk.see("Saved", in: "#notices")
            try await walk.see("high priority", in: ".limit-key")
        }

        /// - Returns: The colleague's link.
        private func addPhoneAndColleague(_ walk: Walk, _ ntfy: AlertReceiver) async throws -> String {
            try await walk.click(".nav a", saying: "Set-up")
            try await walk.click(".setup-receivers button", saying: "Add a receiver")
            try await walk.browser.type("ntfy+http://127.0.0.1:\(ntfy.port)/dairy-x7k2", into: ".editor [name=address]")
            try await walk.look("receiver")
            try await walk.click(".editor button", saying: "Add")
            try await walk.click("[data-name=phone] button", saying: "Send a test")
            try await walk.see("phone took the test message", in: "#notices")
            #expect(ntfy.requests.first?.object["topic"] as? String == "dairy-x7k2")
            try await walk.click(".setup-people button", saying: "Invite a person")
            try await walk.browser.type("Anna", into: ".setup-people [name=name]")
            try await walk.click(".editor button", saying: "Invite")
            try await walk.see("invited", in: "[data-name=Anna]")
            try await walk.look("set-up")
            let link = try await walk.copy(in: ".setup-people")
            #expect(try await walk.scan(".qr-code") == link)
            return link
        }

        @Test(.needs(.openssl, .curl)) func afterSetupWithTLSTheCommandsAndCurlGetIn() throws {
            let machine = try Machine()
            let (certificate, key) = (machine.folder.file("node.pem"), machine.folder.file("node-key.pem"))
            let made = try ChildProcess.run(
                "/usr/bin/openssl",
                [
                    "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=x", "-out", certificate, "-keyout",
                    key,
                ])
            try #require(made.exit == .code(0))
            let settings = try String(contentsOfFile: machine.config, encoding: .utf8)
            _ = try machine.folder.write(
                settings + "STARLING_TLS_CERT=\(certificate)\nSTARLING_TLS_KEY=\(key)\n", to: "starling.env")
            let node = try machine.setUp("--name", "Jo", "--no-network", "--no-broker").node
            let environment = Programs.plainEnvironment().merging(["STARLING_SETTINGS_FILE": machine.config]) { $1 }
            func starling(_ words: String...) throws -> String {
                let result = try ChildProcess.run(machine.binary, words, environment: environment)
                return result.output + result.errors
            }
            #expect(try starling("devices").contains("No device has reported yet"))
            #expect(try starling("devices", "--url", "https://localhost:\(machine.port)").contains("no answer"))

            let root = try String(contentsOfFile: machine.folder.file("root-key"), encoding: .utf8).dropLast()
            func curl(_ path: String, _ words: String...) throws -> String {
                let call = ["-sk", "-H", "Authorization: Bearer \(root)", "https://127.0.0.1:\(machine.port)\(path)"]
                return try ChildProcess.run("/usr/bin/curl", call + words).output
            }
            let pin = String(try #require(curl("/session").firstMatch(of: /"certificate_pin":"(.*?)"/)).1)
            let sender = try curl("/keys", "--pinnedpubkey", pin, "--json", #"{"name":"station"}"#)
            let path = "/ingest/ecowitt?device=garden&p=" + (try #require(sender.firstMatch(of: /starling_[\w-]+/)).0)
            #expect(path.count <= 64 && node?.isRunning == true)
        }

        @Test(.needs(.openssl, .mosquitto))
        func setupMakesACertificateAndABroker() throws {
            let machine = try Machine()
            let broker = machine.folder.file("mosquitto")
            try FileManager.default.createDirectory(atPath: broker + "/conf.d", withIntermediateDirectories: true)
            // The command asks for a restart once it has written all files. No node may listen beyond loopback here.
            let setup = try ChildProcess(
                machine.binary,
                [
                    "setup", "--config", machine.config, "--network", "--certificate", "--broker", "--broker-folder",
                    broker,
                ],
                output: machine.folder.file("said"))
            func text(_ path: String) -> String { (try? String(contentsOfFile: path, encoding: .utf8)) ?? "" }
            let deadline = Deadline(in: .seconds(60))
            while !text(machine.folder.file("said")).contains("restart starling now") {
                try #require(
                    setup.wait(.milliseconds(100)) == nil && !deadline.isPast, "\(text(machine.folder.file("said")))")
            }
            setup.kill()
            let check = try ChildProcess.run(machine.binary, ["node", "--config", machine.config, "--check"])
            #expect(check.exit == .code(0), "\(check.errors)")
            for part in ["0.0.0.0:\(machine.port)", "node.pem", "https://"] { #expect(check.output.contains(part)) }
            let password = try #require(text(machine.config).firstMatch(of: /mqtt:\/\/starling:(\w+)@/)).1
            let hashes = text(broker + "/starling.passwords")
            #expect(hashes.contains("starling:$") && hashes.contains("devices:$") && !hashes.contains(password))
            #expect(text(broker + "/conf.d/starling.conf").contains("allow_anonymous false"))
        }
    }
}
