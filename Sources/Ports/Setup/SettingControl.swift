/// A setting of all nodes that an administrator can also make on the page. Raw values are stored and in the API.
package enum PageSetting: String, CaseIterable, Sendable {
    case language, smtp, heartbeat
    case publicURL = "public_url"
    case backupDirectory = "backup_dir"

    package var isSecret: Bool { self == .smtp || self == .heartbeat }
}

/// The part of a node that has those settings, as the set-up sees it.
package protocol SettingControl: Sendable {
    /// Whether the node's flags or files make it. Those win.
    func isFixed(_ setting: PageSetting) -> Bool

    /// The value in force, without its secret parts.
    func shown(_ setting: PageSetting) -> String?

    /// Refuses a value that could not work on this node.
    func check(_ text: String, as setting: PageSetting) throws(SetupError)

    /// Puts these values in force, in place of the former ones.
    /// - Returns: Why some cannot be used.
    func use(_ texts: [PageSetting: String]) -> [PageSetting: String]
}

/// For a node that takes no settings from the page.
package struct FixedSettings: SettingControl {
    package init() {}

    package func isFixed(_: PageSetting) -> Bool { true }
    package func shown(_: PageSetting) -> String? { nil }
    package func check(_: String, as _: PageSetting) {}
    package func use(_: [PageSetting: String]) -> [PageSetting: String] { [:] }
}
