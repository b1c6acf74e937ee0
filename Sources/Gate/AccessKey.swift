package import Ports
package import Telemetry

/// An API key as the node stores it, identified by its digest.
package struct AccessKey: Hashable, Sendable {
    /// The display name: the entry's name, or a prefix of the digest.
    package let name: String
    package let scopes: Set<Scope>
    /// The devices that the key may send readings for. Empty means all.
    package let devices: [GlobPattern]
    package let digest: KeyDigest

    package init(_ entry: KeyEntry) {
        scopes = entry.scopes
        devices = entry.devices
        let digest =
            switch entry.secret {
            case .digest(let bytes): KeyDigest(bytes)
            case .plain(let key): KeyDigest(of: key)
            }
        self.digest = digest
        name = entry.name ?? "key \(digest.text.prefix(Self.digitsShown))"
    }

    /// Digest digits shown for an unnamed key, enough to find its line with `grep`.
    private static let digitsShown = 8

    package func allows(_ scope: Scope) -> Bool { scopes.contains(.admin) || scopes.contains(scope) }

    package func allows(_ device: DeviceID) -> Bool {
        devices.isEmpty || devices.contains { $0.matches(device.text) }
    }
}
