package import Ports
package import Telemetry

/// The sessions of people, and the keys that were made on the page.
package protocol Grants: Sendable {
    /// The key or session that a client has shown, while it is valid.
    func key(with digest: KeyDigest) -> AccessKey?
    /// What a person may do, whoever has signed them in.
    func key(ofPerson name: String) -> AccessKey?
    /// The keys, without the sessions.
    var senderKeys: [AccessKey] { get }
}

/// Checks the key that a client presents, over any protocol.
package struct Gatekeeper: Sendable {
    package enum Denial: Error, Hashable {
        case noKey, unknownKey, unknownPerson
        case missingScope(Scope)
    }

    /// The valid API keys, or nil if the node requires none.
    private let keys: KeyRegistry?
    private let grants: (any Grants)?

    package init(keys: KeyRegistry?, grants: (any Grants)?) {
        self.keys = keys
        self.grants = grants
    }

    /// True if this node requires no key.
    package var isOpen: Bool { keys == nil }

    package func find(_ shown: Substring) -> AccessKey? {
        if let key = keys?.find(shown) { return key }
        guard shown.utf8.count <= KeyEntry.keyBytesMax else { return nil }
        return grants?.key(with: KeyDigest(of: String(shown)))
    }

    /// Identifies the client. Without a scope, any known key passes. An open node takes an unknown key as none.
    package func caller(presenting shown: Substring?, for scope: Scope?) throws(Denial) -> Caller {
        guard let key = shown.flatMap(find) else {
            guard isOpen else { throw shown == nil ? .noKey : .unknownKey }
            return .anonymous
        }
        if let scope, !key.allows(scope) { throw .missingScope(scope) }
        return .holder(key)
    }

    /// Identifies a person for whom a trusted proxy vouches.
    package func caller(named name: String, for scope: Scope?) throws(Denial) -> Caller {
        guard let key = grants?.key(ofPerson: name) else { throw .unknownPerson }
        if let scope, !key.allows(scope) { throw .missingScope(scope) }
        return .holder(key)
    }

    /// Whether a key of the old sensor would refuse the new one, for which nobody has made another.
    package func needsKey(_ new: DeviceID, inPlaceOf old: DeviceID) -> Bool {
        let bound = ((keys?.all ?? []) + (grants?.senderKeys ?? [])).filter {
            $0.allows(.ingest) && $0.allows(old) != $0.allows(new)
        }
        return !bound.isEmpty && !bound.contains { $0.allows(new) }
    }

    /// False once the caller's key is revoked or has other scopes. Long-lived connections check this before they send.
    package func isStillKnown(_ caller: Caller) -> Bool {
        guard case .holder(let key) = caller else { return true }
        return keys?.holds(key) == true || grants?.key(with: key.digest) == key
            || grants?.key(ofPerson: key.name) == key
    }
}
