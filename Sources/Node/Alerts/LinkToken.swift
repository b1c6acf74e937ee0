import Foundation
import Platform
import Ports
import Telemetry

/// The end of a link that acknowledges one alarm: its content in base64url, a dot, and an HMAC of that in hexadecimal.
struct LinkToken: Hashable {
    let alarm: AlertID
    let priority: AlarmPriority
    /// The beginning of the target's id.
    let target: String

    private static let targetDigits = 4
    private static let signatureBytes = 12

    init(_ key: AlertDelivery.Key, _ priority: AlarmPriority) {
        (alarm, self.priority, target) = (key.alert, priority, String(key.target.prefix(Self.targetDigits)))
    }

    func text(signedWith key: String) -> String {
        let content = Data([priority.rawValue] + "\(target) \(alarm)".utf8).base64EncodedString()
            .replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
        return content + "." + Self.signature(of: content, key)
    }

    /// - Returns: nil unless the text was signed with this key.
    init?(_ text: String, signedWith key: String) {
        let parts = text.split(separator: ".").map(String.init)
        // Comparing hashes takes a time that says nothing about the signature.
        guard parts.count == 2,
            SHA256.hash(Array(parts[1].utf8)) == SHA256.hash(Array(Self.signature(of: parts[0], key).utf8))
        else { return nil }
        let padding = String(repeating: "=", count: (4 - parts[0].utf8.count % 4) % 4)
        guard let bytes = Data(base64Encoded: parts[0].replacing("-", with: "+").replacing("_", with: "/") + padding),
            let priority = bytes.first.flatMap(AlarmPriority.init), let gap = bytes.firstIndex(of: UInt8(ascii: " "))
        else { return nil }
        self.priority = priority
        target = String(decoding: bytes[..<gap].dropFirst(), as: UTF8.self)
        alarm = AlertID(String(decoding: bytes[gap...].dropFirst(), as: UTF8.self))
    }

    private static func signature(of content: String, _ key: String) -> String {
        HexText.text(of: SHA256.hmac(Array(content.utf8), key: Array(key.utf8)).prefix(signatureBytes))
    }
}
