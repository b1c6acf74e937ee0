import ArgumentParser
import Foundation
import Telemetry

/// `starling setup`.
struct SetupCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "setup",
        abstract: "Prepares this machine's node, and prints a link for its first administrator.",
        discussion: """
            It asks a few questions, writes the answers to the node's settings file, and restarts the node. From then \
            on the node asks everybody to sign in, and devices need a key. Everything else is set up on the page.

            Run it again with a person's name if no administrator can sign in. That person then gets a new link, and \
            the role of an administrator. It asks nothing that the settings answer already.

            Examples:
              sudo starling setup
              sudo starling setup --name Anna --network --no-certificate --no-broker
            """)

    @Option(help: .init("The node's settings file, whose name ends in .env.", valueName: "file"))
    var config = EnvironmentFile.installed

    @Option(help: "The administrator's name.")
    var name: String?

    @Flag(inversion: .prefixedNo, help: "Let phones and devices on other machines connect.")
    var network: Bool?

    @Flag(inversion: .prefixedNo, help: "Encrypt those connections with a self-signed certificate.")
    var certificate: Bool?

    @Flag(inversion: .prefixedNo, help: "Set up mosquitto as the MQTT broker.")
    var broker: Bool?

    @Option(help: .init("The folder of mosquitto's settings.", valueName: "folder"))
    var brokerFolder = Mosquitto.installed

    @Flag(help: "Only bring the broker of an earlier run up to date. The package does so when it is upgraded.")
    var upgrade = false

    func run() async throws {
        let mosquitto = Mosquitto(folder: brokerFolder)
        if upgrade {
            guard name == nil, network == nil, certificate == nil, broker == nil else {
                throw UsageError.told("--upgrade sets nothing else up; leave it out to do both", command: "setup")
            }
            return try mosquitto.upgrade()
        }
        let files = try SetupFiles(config)
        let old = try settings()
        let isNetworked =
            !old.http.isLoopback || Question.yes("May phones and devices on other machines connect?", network)
        let isCertified =
            isNetworked && old.tls == nil
            && Question.yes(
                "Encrypt their connections with a certificate made here? Each browser warns of it once.", certificate)
        let hasBroker = old.mqtt == nil && Question.yes("Do devices send by MQTT, and need a broker here?", broker)
        let name = name ?? Question.text("What is the administrator's name?", usual: "admin")

        let wildcard = HostPort(host: "0.0.0.0", port: old.http.port)
        let address = MachineAddress.advertised(listeningAt: wildcard, among: MachineAddress.all())?.host
        let host = isNetworked ? address ?? HostName.short : "127.0.0.1"
        var values: [String: String] = [:]
        let key = try files.addKey(beside: old, to: &values)
        if isNetworked, old.http.isLoopback { values["STARLING_HTTP"] = "\(wildcard)" }
        if isCertified { try files.addCertificate(for: host, to: &values) }
        if isNetworked, old.publicURL == nil || (isCertified && old.publicURL == "http://\(host):\(old.http.port)") {
            values["STARLING_PUBLIC_URL"] =
                "\(isCertified || old.tls != nil ? "https" : "http")://\(host):\(old.http.port)"
        }
        if hasBroker {
            values["STARLING_MQTT"] = try mosquitto.setUp(at: host, isNetworked: isNetworked)
        } else if old.mqtt != nil {
            try mosquitto.upgrade()
            if isNetworked {
                let answer = broker == false ? false : old.http.isLoopback ? true : network
                try mosquitto.open(at: host) { Question.yes("May other machines connect to the broker too?", answer) }
            }
        }
        if isNetworked, network == false {
            StandardError.put("Other machines can still connect. To end that, change STARLING_HTTP in \(config).")
        }
        if !values.isEmpty {
            try files.set(values)
            try Services.restart("starling", isInstalled: config == EnvironmentFile.installed)
        }
        let new = try settings()
        let link = try await FirstAdministrator(node: MachineNode(new, key: key)).invite(name)
        for note in Self.notes(old: old, new: new) { StandardError.put("\n\(note)") }
        StandardError.put("\nOpen this link within a week to choose the password of \(name). It works once:\n")
        StandardOutput.put("\(link)")
    }

    private func settings() throws -> NodeSettings {
        do { return try SettingsLoader(flags: [:], config: config).settings } catch let error as SettingsError {
            throw UsageError.told(error.message, command: "setup")
        }
    }

    private static func notes(old: NodeSettings, new: NodeSettings) -> [String] {
        var notes: [String] = []
        if old.apiKeys.isEmpty {
            notes.append("Devices that send by HTTP need a key from now on. Make one on the Set-up page.")
        }
        if old.apiKeys.isEmpty { notes.append("Commands such as 'starling status' need sudo from now on.") }
        if new.http.isLoopback {
            notes.append("Only this machine can connect. To change that, run this command again.")
        } else if new.tls == nil {
            notes.append(
                "Not encrypted: passwords, keys and readings cross your network in the clear. Anybody on that network can "
                    + "read them. Do not open the port to the internet.")
        } else if old.tls == nil, let tls = new.tls {
            notes.append(
                "Browsers warn once of the new certificate. Devices must be told to trust \(tls.certificatePath).")
        }
        if let url = new.publicURL, url != old.publicURL {
            notes.append("Links in messages lead to \(url). Let the router keep that address for this machine.")
        }
        return notes
    }
}

/// Asks the person at the terminal. Without a terminal, or without an answer, the usual one counts.
private enum Question {
    private static let triesMax = 5

    static func text(_ question: String, usual: String) -> String {
        guard isatty(STDIN_FILENO) == 1 else { return usual }
        FileHandle.standardError.write(Data("\(question) [\(usual)] ".utf8))
        let answer = readLine()?.trimmingCharacters(in: .whitespaces) ?? ""
        return answer.isEmpty ? usual : answer
    }

    /// - Parameter given: The answer of a flag.
    static func yes(_ question: String, _ given: Bool?) -> Bool {
        if let given { return given }
        for _ in 0..<triesMax {
            switch text(question + " (yes or no)", usual: "no").lowercased() {
            case "y", "yes": return true
            case "n", "no": return false
            default: continue
            }
        }
        return false
    }
}

/// The machine's services under systemd.
enum Services {
    /// - Parameter isInstalled: Whether the changed files are those that the package's service reads.
    static func restart(_ name: String, isInstalled: Bool) throws {
        try tell(name, to: "restart", saying: "Restarting", isInstalled: isInstalled)
    }

    /// A service that is stopped stays so.
    static func reload(_ name: String, isInstalled: Bool) throws {
        try tell(name, to: "try-reload-or-restart", saying: "Reloading", isInstalled: isInstalled)
    }

    private static func tell(_ name: String, to command: String, saying verb: String, isInstalled: Bool) throws {
        guard isInstalled, FileManager.default.fileExists(atPath: "/run/systemd/system") else {
            return StandardError.put("Start or restart \(name) now, so that it reads its new settings.")
        }
        StandardError.put("\(verb) \(name).")
        try Program.run("systemctl", [command, name + ".service"], of: "systemd")
    }

    /// The group of a service, if this process may give files to it.
    static func group(_ name: String) -> gid_t? { geteuid() == 0 ? getgrnam(name)?.pointee.gr_gid : nil }
}
