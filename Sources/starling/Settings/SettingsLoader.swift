import Ports

/// Joins flags, environment and file (in this order of precedence) into `NodeSettings`.
package struct SettingsLoader: Sendable {
    package let settings: NodeSettings
    /// The settings that were given, as written.
    package let texts: [Setting: Secret]
    /// Log messages about values that were chosen automatically.
    package let notes: [String]
    /// Log messages about problems that do not prevent startup.
    package let warnings: [String]

    /// - Parameters:
    ///   - flags: The given flags, as text.
    ///   - file: The `--config` file, if one was given.
    ///   - readFile: Reads the file named by a `…_FILE` variable.
    ///   - hostName: The default node name.
    ///   - isTerminal: Whether the log is written to a terminal.
    ///   - machine: Lists this machine's addresses. Called only if one must be chosen.
    package init(
        flags: [Setting: String], environment: [String: String], file: SettingsFile?,
        readFile: (String) throws -> [UInt8], hostName: String, isTerminal: Bool,
        machine: () -> [MachineAddress] = { [] }
    ) throws(SettingsError) {
        let outbound = environment.filter { name, _ in
            name == "SSL_CERT_FILE" || (name.lowercased().hasSuffix("_proxy") && !name.hasPrefix("STARLING_"))
        }
        let environment = try SettingsEnvironment(environment, readFile: readFile)
        func find(_ setting: Setting) -> (text: String, origin: String)? {
            if let text = flags[setting] { return (text, setting.flag) }
            if let value = environment.values[setting] { return (value.text, value.variable) }
            guard let file, let text = file.values[setting] else { return nil }
            return (text, "'\(setting.key)' in \(file.path)")
        }
        var given: [Setting: String] = [:]
        var texts: [Setting: Secret] = [:]
        var keyFaults: String?
        let keysPath = flags[Setting.table.apiKeys] == nil ? environment.apiKeysPath : nil
        var settings = NodeSettings(name: hostName)
        settings.outboundVariables = outbound.mapValues { Secret($0) }
        settings.logFormat = isTerminal ? .text : .json
        for setting in Setting.all {
            guard let (text, origin) = find(setting) else { continue }
            given[setting] = origin
            texts[setting] = Secret(text)
            if setting == Setting.table.apiKeys, let keysPath {
                let list = try Self.keys(in: text, of: "\(origin): \(keysPath)")
                settings.apiKeys = list.entries
                keyFaults = list.report.map { "\(keysPath): \($0)" }
                continue
            }
            do { try setting.apply(text, &settings) } catch {
                let shown = setting.isSecret ? "" : " '\(text)'"
                throw SettingsError("\(origin):\(shown) is not valid; expected \(error.expected)")
            }
        }
        if given[Setting.table.name] == nil { settings.name = try Self.name(hostName: hostName) }
        settings.apiKeysPath = keysPath
        if given[Setting.table.dataDirectory] == nil { settings.dataDirectory = "./data/" + settings.name }
        notes = Self.findPlace(of: &settings, machine)
        try SettingsCheck.consistency(of: settings, given: given)
        self.settings = settings
        self.texts = texts
        warnings =
            environment.unknown.map { "\($0) is not a node setting: ignored" }
            + [keyFaults].compactMap(\.self) + SettingsCheck.doubts(about: settings, given: given)
    }

    /// One valid key is enough to start. Invalid lines become warnings.
    private static func keys(in text: String, of origin: String) throws(SettingsError) -> KeyList {
        let list = KeyList(text)
        guard !list.entries.isEmpty else {
            throw SettingsError(
                "\(origin) holds no key; expected lines as 'starling keys new' prints them, SCOPE[@DEVICES]:KEY"
                    + (list.report.map { "; \($0)" } ?? ""))
        }
        return list
    }

    /// If gossip listens on a wildcard, picks one of the machine's addresses to advertise.
    private static func findPlace(of settings: inout NodeSettings, _ machine: () -> [MachineAddress]) -> [String] {
        guard settings.gossip.isWildcard, settings.advertise == nil,
            let found = MachineAddress.advertised(listeningAt: settings.gossip, among: machine())
        else { return [] }
        let address = HostPort(host: found.host, port: settings.gossip.port)
        settings.advertise = address
        return [
            "--gossip \(settings.gossip) is every address of this machine: other nodes find this one at "
                + "\(address) (\(found.interface)); use --advertise to change that"
        ]
    }

    private static func name(hostName: String) throws(SettingsError) -> String {
        do { return try SettingValues.name(hostName) } catch {
            throw SettingsError("the host name '\(hostName)' is not a valid node name; set one with --name")
        }
    }
}
