package import Ports

/// Checks the key that a client presents, over any protocol.
package struct Gatekeeper: Sendable {
    package enum Denial: Error, Hashable {
        case noKey, unknownKey
        case missingScope(Scope)
    }

    /// The valid API keys, or nil if the node requires none.
    private let keys: KeyRegistry?

    package init(keys: KeyRegistry?) {
        self.keys = keys
    }

    /// True if this node requires no key.
    package var isOpen: Bool { keys == nil }

    /// Identifies the client. Without a scope, any known key passes.
    package func caller(presenting shown: Substring?, for scope: Scope?) throws(Denial) -> Caller {
        guard let keys else { return .anonymous }
        guard let shown else { throw .noKey }
        guard let key = keys.find(shown) else { throw .unknownKey }
        if let scope, !key.allows(scope) { throw .missingScope(scope) }
        return .holder(key)
    }

    /// False once the caller's key is revoked. Long-lived connections check this periodically.
    package func isStillKnown(_ caller: Caller) -> Bool {
        guard case .holder(let key) = caller, let keys else { return true }
        return keys.holds(key)
    }
}
