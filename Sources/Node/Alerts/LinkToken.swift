import Foundation
import Platform
import Ports
import Telemetry

/// The end of a link that acknowledges one alarm. Dots part its content in base64url, the two numbers of `told`, and an HMAC
/// of all that in hexadecimal.
struct LinkToken: Hashable {
    let alarm: AlertID
    let priority: AlarmPriority
    /// The beginning of the target's id.
    let target: String
    /// Release 0.3 neither writes nor reads a token that has it.
    private var told: SeenLink.Told?

    private static let radix = 36
    private static let targetDigits = 4
    private static let signatureBytes = 12

    init(_ delivery: AlertDelivery, _ priority: AlarmPriority, hasOlderNodes: Bool) {
        let key = delivery.key
        (alarm, self.priority, target) = (key.alert, priority, String(key.target.prefix(Self.targetDigits)))
        if !hasOlderNodes { told = SeenLink.Told(at: delivery.created, devices: delivery.devices) }
    }

    /// Once release 0.3 has left, a token in its form counts as older than any further fault.
    func link(of receiver: String, hasOlderNodes: Bool) -> SeenLink {
        let presumed = hasOlderNodes ? nil : SeenLink.Told(at: .distantPast, devices: 0)
        return SeenLink(alarm: alarm, priority: priority, receiver: receiver, told: told ?? presumed)
    }

    func text(signedWith key: String) -> String {
        var content = Data([priority.rawValue] + "\(target) \(alarm)".utf8).base64EncodedString()
            .replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
        for number in told.map({ [$0.time.microseconds, Int64($0.devices)] }) ?? [] {
            content += "." + String(number, radix: Self.radix)
        }
        return content + "." + Self.signature(of: content, key)
    }

    /// - Returns: nil unless the text was signed with this key.
    init?(_ text: String, signedWith key: String) {
        var parts = text.split(separator: ".").map(String.init)
        // Comparing hashes takes a time that says nothing about the signature.
        guard let given = parts.popLast(), !parts.isEmpty,
            SHA256.hash(Array(given.utf8))
                == SHA256.hash(Array(Self.signature(of: parts.joined(separator: "."), key).utf8))
        else { return nil }
        let padding = String(repeating: "=", count: (4 - parts[0].utf8.count % 4) % 4)
        guard let bytes = Data(base64Encoded: parts[0].replacing("-", with: "+").replacing("_", with: "/") + padding),
            let priority = bytes.first.flatMap(AlarmPriority.init), let gap = bytes.firstIndex(of: UInt8(ascii: " "))
        else { return nil }
        self.priority = priority
        target = String(decoding: bytes[..<gap].dropFirst(), as: UTF8.self)
        alarm = AlertID(String(decoding: bytes[gap...].dropFirst(), as: UTF8.self))
        if parts.count >= 3, let time = Int64(parts[1], radix: Self.radix),
            let devices = Int(parts[2], radix: Self.radix)
        {
            told = SeenLink.Told(at: Instant(microseconds: time), devices: devices)
        }
    }

    private static func signature(of content: String, _ key: String) -> String {
        HexText.text(of: SHA256.hmac(Array(content.utf8), key: Array(key.utf8)).prefix(signatureBytes))
    }
}
