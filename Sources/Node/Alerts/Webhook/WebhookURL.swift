package import Messages
import Platform
package import Ports

/// A receiver's address with its identity. It may be a secret, so only its name, scheme, host and port are printed.
package struct WebhookURL: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
    let address: ReceiverAddress
    package let target: AlertTarget

    private static let idBytes = 8

    package init(_ address: ReceiverAddress) {
        self.address = address
        // Hash the whole address: hooks on one host need distinct ids, and a stored id must not reveal the address.
        let digest = SHA256.hash(Array(address.text.utf8)).prefix(Self.idBytes)
        target = AlertTarget(
            id: digest.map { byte in String(byte >> 4, radix: 16) + String(byte & 15, radix: 16) }.joined(),
            label: address.description, name: address.name, form: address.form.name,
            spacing: address.form.spacing, forgets: address.form.forgets, isRead: address.form.isRead)
    }

    /// - Returns: nil unless the text is a `ReceiverAddress`.
    package init?(_ text: String) {
        guard let address = try? ReceiverAddress(text) else { return nil }
        self.init(address)
    }

    package var description: String { target.label }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
