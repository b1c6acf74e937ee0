import Telemetry

/// What the name of a value says about it, whoever sends it.
enum KeyWords {
    private static let identities = Set(
        """
        id name model version ver serial sn mac ip ssid bssid firmware fw eui deveui imei imsi iccid manufacturer vendor \
        hostname url passkey password token address
        """.words)
    private static let descriptions = Set("unit units time timestamp date uptime source class band stationtype".words)
    /// The quality of a link, a device's own running, and its settings.
    private static let diagnostics = Set(
        """
        linkquality lqi rssi snr wifi heap uptime runtime calibration precision sensitivity timeout behavior threshold \
        interval delay action
        """.words)
    private static let faults = Set("code err error errors errorcode fault faults alarm alarms".words)
    private static let times = Set("time timestamp ts date".words)
    /// The years 2001 to 2096 in seconds. No duration that a device measures is so long.
    private static let epochs = 1e9..<4e9
    /// A longer key is judged by its end.
    private static let charactersMax = 64

    /// Whether the key's text names a thing, even if it looks like a number.
    static func isIdentity(_ key: String) -> Bool { ends(key, in: identities) }

    static func isDescription(_ key: String) -> Bool { ends(key, in: descriptions) }

    /// Whether the key's texts are codes of faults, such as `E101` and `6A`.
    static func isFault(_ key: String) -> Bool { ends(key, in: faults) }

    /// Whether the number is a date in seconds or milliseconds, whose jumps mean nothing.
    static func isDate(_ value: Double, key: String) -> Bool {
        (epochs.contains(value) || epochs.contains(value / 1_000)) && ends(key, in: times)
    }

    /// The role of a value that says nothing about what the device watches.
    static func role(at path: [String]) -> SeriesRole? {
        path.contains { words(of: $0).contains(where: diagnostics.contains) } ? .stored : nil
    }

    private static func ends(_ key: String, in set: Set<String>) -> Bool {
        set.contains(key.suffix(charactersMax).lowercased()) || words(of: key).last.map(set.contains) == true
    }

    /// Splits `TempUnit`, `temp_unit` and `temp.unit`, in lower case.
    static func words(of key: String) -> [String] {
        var (text, wasLower) = ("", false)
        for character in key.suffix(charactersMax) {
            if character.isUppercase, wasLower { text += " " }
            text += character.isLetter ? character.lowercased() : " "
            wasLower = character.isLowercase
        }
        return text.words
    }
}
