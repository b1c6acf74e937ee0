import ArgumentParser
import Testing

@testable import starling

/// Checks every row of the table, from the command line of `starling node` to the loaded settings.
@Suite struct SettingTableTests {
    /// Valid values that differ from the defaults. A row without its own sample uses the one for its value name.
    private static let samples = [
        "name": "n7", "host:port": "127.0.0.2:9", "duration": "11m", "folder": "/d", "size": "2GiB", "number": "12",
        "zone": "Pacific/Chatham", "text": "s", "file": "x.pem", "level": "error", "format": "text", "list": "a*,b",
        "--join": "nodes:5", "--store": "sqlite:/x.db", "--lease": "file:/x", "--webhook": "http://127.0.0.1:9/",
        "--webhook-after": "low=1m", "--cluster-key": "MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=",
        "--api-keys": "read:first,ingest:second", "--cors": "https://example.org", "--auth-proxy": "10.0.0.5,::1",
        "--auth-header": "Remote-User", "--webhook-places": "Yard,Hall 1",
        "--mqtt": "mqtt://user:secret@broker", "--mqtt-topics": "plant/{device}", "--mqtt-readers": "2",
        "--mqtt-divide": "on",
        "--language": "de", "--mqtt-alarms": "off", "--webhook-rules": "night: only high", "--smtp": "smtp://mail",
        "url": "https://plant", "--copies": "2",
    ]

    /// The settings that `setting` requires, and a fixed `--advertise` and `--data-dir`, whose defaults follow others.
    private func context(of setting: Setting) -> [Setting: String] {
        var flags: [Setting: String] = [.advertise: "127.0.0.1:1", .dataDirectory: "/fixed"]
        if setting.key.hasPrefix("webhook-") { flags[.webhook] = "http://127.0.0.1:1/" }
        if setting.key.hasPrefix("heartbeat-") { flags[Setting.table.heartbeat] = "http://127.0.0.1:1/" }
        if setting.key.hasPrefix("mqtt-") { flags[Setting.table.mqtt] = "mqtt://broker" }
        if setting.key.hasPrefix("tls-") { flags.merge([.tlsCertificate: "c", .tlsKey: "k"]) { $1 } }
        if setting == .keyRate || setting.key == "auth-proxy" { flags[.apiKeys] = "read:key" }
        return flags
    }

    private func parse(_ arguments: [String]) throws -> [Setting: String] {
        try NodeCommand.parse(arguments).flags.given
    }

    private func load(
        _ flags: [Setting: String], environment: [String: String] = [:], file: SettingsFile? = nil, secret: String = ""
    ) throws -> NodeSettings {
        try SettingsLoader(
            flags: flags, environment: environment, file: file, readFile: { _ in Array(secret.utf8) }, hostName: "host",
            isTerminal: false
        ).settings
    }

    @Test(arguments: Setting.all)
    func theFlagTheVariablesAndTheFileKeyChangeThisSettingOnly(setting: Setting) throws {
        let value = try setting.valueName.map {
            try #require(Self.samples[setting.flag] ?? Self.samples[$0], "Add a sample value for \(setting.flag).")
        }
        let text = value ?? "true"
        let given = try parse([setting.flag, value].compactMap(\.self))
        #expect(given == [setting: text])

        let others = context(of: setting).filter { $0.key != setting }
        let before = try load(context(of: setting))
        let after = try load(others.merging(given) { $1 })
        let changed = zip(before.printed, after.printed).filter { $0.value != $1.value }.map(\.0.flag)
        #expect(changed == [setting.flag])

        let file = try SettingsFile(path: "f", bytes: Array(#"{"\#(setting.key)": "\#(text)"}"#.utf8))
        #expect(try load(others, file: file) == after)
        for variable in setting.allVariables {
            let isPath = !setting.environment.contains(variable)
            var loaded = try load(others, environment: [variable: isPath ? "/secret" : text], secret: text)
            loaded.apiKeysPath = nil
            #expect(loaded == after, "\(variable)")
        }
    }

    @Test func releasedVariablesHaveTheirNames() {
        #expect(Setting.leaseTTL.environment == ["STARLING_LEASE_TTL"])
        #expect(Setting.dataDirectory.environment == ["STARLING_DATA_DIR"])
        #expect(Setting.store.environment == ["STARLING_STORE", "DATABASE_URL"])
        #expect(Setting.lease.environment == ["STARLING_LEASE", "REDIS_URL"])
        #expect(Setting.logLevel.environment == ["STARLING_LOG_LEVEL", "LOG_LEVEL"])
        #expect(Setting.tlsCertificate.environment == ["STARLING_TLS_CERT"])
    }

    @Test func rowsShareNoKeyOrVariable() {
        let names = Setting.all.flatMap { [$0.key] + $0.allVariables } + Setting.otherVariables
        #expect(Set(names).count == names.count)
    }

    @Test func flagsFollowTheUsualSyntax() throws {
        #expect(try parse([]).isEmpty)
        #expect(try parse(["--name=a", "--check", "--name", "b"]) == [.name: "b"])
        for wrong in [["--name"], ["--nmae", "a"], ["--insecure-open=true"], ["--insecure-open", "true"]] {
            #expect(throws: (any Error).self, "\(wrong)") { try parse(wrong) }
        }
    }

    @Test func theHelpNamesEveryFlagAndVariable() {
        let words = Set(NodeCommand.helpMessage().split { " \n,()".contains($0) }.map(String.init))
        let names = Setting.all.flatMap { [$0.flag] + $0.allVariables }
        #expect(names.filter { !words.contains($0) } == [])
    }
}
