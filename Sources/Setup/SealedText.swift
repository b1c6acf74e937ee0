import Foundation
package import Platform

/// The keys with which a node seals and opens the secrets of the set-up. None of them is in the store.
package struct SetupKeys: Sendable {
    /// Whether keys are wanted to seal, so that one must be made if there is none, or only to open.
    package enum Use: Sendable { case sealing, opening }

    let keys: @Sendable (Use) throws -> [SecretKey]

    package init(_ keys: @escaping @Sendable (Use) throws -> [SecretKey]) { self.keys = keys }
}

/// A secret, encrypted with AES-GCM once for each key. During a rotation, a node with either key can open it.
struct SealedText: Hashable, Sendable, Codable {
    /// Each is a nonce, the ciphertext and its tag.
    private var boxes: [Data] = []

    private static let boxesMax = 16

    /// - Parameter owner: What the secret belongs to. A box that is moved to another owner does not open.
    init(_ text: String, of owner: String, keys: [SecretKey]) throws { try add(text, of: owner, keys: keys) }

    func open(of owner: String, keys: [SecretKey]) -> String? {
        for key in keys {
            for box in boxes.prefix(Self.boxesMax) {
                let nonce = Array(box.prefix(SecretKey.nonceBytesCount))
                let plain = box.dropFirst(nonce.count).withUnsafeBytes {
                    try? key.open($0, nonce: nonce, header: Array(owner.utf8))
                }
                if let plain { return String(validating: plain, as: UTF8.self) }
            }
        }
        return nil
    }

    /// Seals the secret for each of the keys that opens no box yet.
    mutating func add(_ text: String, of owner: String, keys: [SecretKey]) throws {
        for key in keys where open(of: owner, keys: [key]) == nil {
            let nonce = (0..<SecretKey.nonceBytesCount).map { _ in UInt8.random(in: .min ... .max) }
            let sealed = try Array(text.utf8).withUnsafeBytes {
                try key.seal($0, nonce: nonce, header: Array(owner.utf8))
            }
            boxes = (boxes + [Data(nonce + sealed)]).suffix(Self.boxesMax)
        }
    }
}
