/// One row of `SettingTable`.
package struct Setting: Hashable, Sendable, CustomStringConvertible {
    /// The flag's name without the leading dashes, and the key in a `--config` file.
    package let key: String
    /// The setting's environment variables, in order of precedence.
    package let environment: [String]
    /// The placeholder in `--help`, or nil if the flag takes no value.
    package let valueName: String?
    /// Describes a default that depends on the machine or on another setting. It is shown instead of `defaultValue`.
    package let defaultNote: String?
    /// The description, with literal text in backticks.
    package let help: String
    /// Whether the value may contain a password or key. It is never printed and can be read from `VARIABLE_FILE`.
    package let isSecret: Bool
    /// Parses and sets one value. Interdependent settings (TLS, addresses) are validated later.
    let apply: @Sendable (String, inout NodeSettings) throws(ValueError) -> Void
    /// Formats the setting's current value, with secrets masked.
    let text: @Sendable (NodeSettings) -> String

    /// - Parameters:
    ///   - property: receives the parsed value. Its initial value is the setting's default.
    ///   - alias: a second environment variable, used when the `STARLING_…` one is unset.
    init<Value>(
        _ key: String, _ property: any WritableKeyPath<NodeSettings, Value> & Sendable, _ format: SettingFormat<Value>,
        alias: String? = nil, isSecret: Bool = false, defaultNote: String? = nil, help: String
    ) {
        let variable = "STARLING_" + String(key.uppercased().map { $0 == "-" ? "_" : $0 })
        self.key = key
        self.defaultNote = defaultNote
        self.help = help
        self.isSecret = isSecret
        environment = [variable, alias].compactMap(\.self)
        valueName = format.valueName
        apply = { text, settings throws(ValueError) in settings[keyPath: property] = try format.parse(text) }
        text = { format.text($0[keyPath: property]) }
    }

    package var flag: String { "--" + key }
    package var description: String { flag }
    package var defaultValue: String { text(Self.defaults) }

    /// `environment`, plus the `…_FILE` form of each variable if the setting is a secret.
    package var allVariables: [String] { environment.flatMap { isSecret ? [$0, $0 + "_FILE"] : [$0] } }

    package static func == (left: Setting, right: Setting) -> Bool { left.key == right.key }
    package func hash(into hasher: inout Hasher) { hasher.combine(key) }

    package static let table = SettingTable()
    private static let defaults = NodeSettings(name: "<name>")

    /// The table's rows in order. Reflection collects them, so there is no second list to maintain.
    package static let all = Mirror(reflecting: table).children.compactMap { $0.value as? Setting }

    /// `STARLING_…` variables that belong to scripts, tests and client commands rather than to a node.
    package static let otherVariables: Set<String> = [
        "STARLING_HTTP_BASE", "STARLING_GOSSIP_BASE", "STARLING_RUN_DIR", "STARLING_ONLY", "STARLING_BINARY",
        "STARLING_DATA", "STARLING_POSTGRES_BIN", "STARLING_API_KEY", "STARLING_API_KEY_FILE", "STARLING_CA_FILE",
        "STARLING_URL", "STARLING_SETTINGS_FILE",
    ]
}
