import Logging
import Telemetry

/// `starling node --check`: validates the settings without opening the store, listening or connecting.
enum NodeCheck {
    /// - Throws: The errors that would stop startup after the settings have been parsed.
    static func run(_ settings: NodeSettings, logger: Logger) throws {
        _ = try StoreAssembly.make(settings.store, logger)
        _ = try LeaseAssembly.scheduling(settings)
        _ = try WebhookAssembly.urls(settings)
        _ = try SettingSwitch(settings)
        _ = try SourceAssembly(settings)
        _ = try NeighbourhoodAssembly.keyRing(settings)
        _ = try HTTPAssembly.certificates(settings, logger: logger)
    }

    /// A table of all settings and their values, with secrets masked.
    static func text(_ settings: NodeSettings) -> ShownText {
        TextTable.text(["setting", "value"], settings.printed.map { [$0.flag, $0.value] })
            + "\n\nThe settings are good."
    }
}
