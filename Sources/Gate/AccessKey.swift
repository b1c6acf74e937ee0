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
    /// Whether it stands for a person who has signed in, and the places that they are restricted to. Empty means all.
    package private(set) var isOfPerson = false
    package private(set) var places: [Place] = []

    /// - Parameter digest: That of the session's secret; none for a person whom a proxy has signed on.
    package init(ofPerson name: String, scope: Scope, places: [Place], digest: [UInt8]) {
        self.init(KeyEntry(name: name, scopes: [scope], secret: .digest(digest)))
        (isOfPerson, self.places) = (true, places)
    }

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

    package func allows(_ scope: Scope) -> Bool {
        scopes.contains(.admin) || scopes.contains(scope) || (scope == .read && scopes.contains(.operate))
    }

    package func allows(_ device: DeviceID) -> Bool {
        devices.isEmpty || Selector(devices: devices).covers(Selector.Subject(device))
    }
}
