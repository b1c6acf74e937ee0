package import Ports
import Synchronization

/// The node's currently valid API keys. They can be replaced while requests are being served.
package final class KeyRegistry: Sendable {
    private let keys: Mutex<[AccessKey]>

    package init(_ entries: [KeyEntry]) {
        keys = Mutex(entries.map(AccessKey.init))
    }

    package func replace(with entries: [KeyEntry]) {
        let new = entries.map(AccessKey.init)
        keys.withLock { $0 = new }
    }

    var all: [AccessKey] { keys.withLock { $0 } }

    package func holds(_ key: AccessKey) -> Bool { keys.withLock { $0.contains(key) } }

    /// Looks up a presented key, returning nil if it is unknown.
    ///
    /// All keys are compared, in a time that depends only on their number. The first of duplicate entries wins.
    package func find(_ shown: some StringProtocol) -> AccessKey? {
        guard (1...KeyEntry.keyBytesMax).contains(shown.utf8.count) else { return nil }
        let digest = KeyDigest(of: String(shown))
        return keys.withLock { keys in
            var found = keys.count
            for place in keys.indices.reversed() where keys[place].digest.isEqual(to: digest) { found = place }
            return found < keys.count ? keys[found] : nil
        }
    }
}
