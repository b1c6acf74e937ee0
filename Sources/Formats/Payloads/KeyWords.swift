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
    /// A longer key is judged by its end.
    private static let charactersMax = 64

    /// Whether the key's text names a thing, even if it looks like a number.
    static func isIdentity(_ key: String) -> Bool { ends(key, in: identities) }

    static func isDescription(_ key: String) -> Bool { ends(key, in: descriptions) }

    /// The role of a value that says nothing about what the device watches.
    static func role(at path: [String]) -> SeriesRole? {
        path.contains { words(of: $0).contains(where: diagnostics.contains) } ? .stored : nil
    }

    private static func ends(_ key: String, in set: Set<String>) -> Bool {
        set.contains(key.suffix(charactersMax).lowercased()) || words(of: key).last.map(set.contains) == true
    }

    /// Splits `TempUnit`, `temp_unit` and `temp.unit`, in lower case.
    private static func words(of key: String) -> [String] {
        var (text, wasLower) = ("", false)
        for character in key.suffix(charactersMax) {
            if character.isUppercase, wasLower { text += " " }
            text += character.isLetter ? character.lowercased() : " "
            wasLower = character.isLowercase
        }
        return text.words
    }
}
