import Formats
import Foundation
import Telemetry

/// The body of the POST to an SMS gateway, with a placeholder for the message.
package enum SMSTemplate: Hashable, Sendable {
    /// Percent-encoded, including the placeholder.
    case form(String)
    case json(String)

    static let placeholder = "{text}"
    static let encodedPlaceholder = placeholder.percentEncoded

    /// - Returns: nil for JSON that is not valid, which includes a placeholder outside of a string.
    init?(_ given: String) {
        let decoded = given.removingPercentEncoding ?? given
        guard decoded.hasPrefix("{"), !decoded.hasPrefix(Self.placeholder) else {
            self = .form(Self.encoded(given))
            return
        }
        guard JSONTree(parsing: Array(decoded.utf8)[...]) != nil else { return nil }
        self = .json(decoded)
    }

    /// Encodes what cannot stand in a URL or a form, and the plus of a phone number, which would arrive as a space.
    static func encoded(_ given: String) -> String {
        given.percentEncoded(keeping: ":/?[]@!$&'()*+,;=%").replacingOccurrences(of: "=+", with: "=%2B")
    }

    /// Puts the message into a URL or a form.
    static func filled(_ encoded: String, with text: String) -> String {
        encoded.replacingOccurrences(of: encodedPlaceholder, with: text.percentEncoded)
    }

    var hasPlaceholder: Bool {
        switch self {
        case .form(let template): template.contains(Self.encodedPlaceholder)
        case .json(let template): template.contains(Self.placeholder)
        }
    }

    func body(with text: String) -> [UInt8] {
        switch self {
        case .form(let template): return Array(Self.filled(template, with: text).utf8)
        case .json(let template):
            let escaped = String(decoding: JSONTree.text(text).bytes.dropFirst().dropLast(), as: UTF8.self)
            return Array(template.replacingOccurrences(of: Self.placeholder, with: escaped).utf8)
        }
    }

    /// Any value may be the gateway's key.
    func keepValues(in secrets: inout ReceiverSecrets) {
        func keep(_ tree: JSONTree?) {
            switch tree {
            case .text(let text): secrets.insert(text)
            case .number(let number): if let whole = Int64(exactly: number) { secrets.insert("\(whole)") }
            case .array(let elements): elements.forEach(keep)
            case .object(let members): for member in members { keep(member.value) }
            default: break
            }
        }
        switch self {
        case .form(let template): secrets.insert(valuesOf: template)
        case .json(let template): keep(JSONTree(parsing: Array(template.utf8)[...]))
        }
    }
}

extension AlertMessage {
    private static let smsSentenceBytesMax = 240
    /// Twilio refuses a longer message.
    private static let smsBytesMax = 1_600
    /// One character outside the GSM alphabet shrinks each paid part of a message from 153 characters to 67.
    private static let gsmSpellings: [Character: String] = [
        "°": "", "…": "...", "²": "2", "³": "3", "₂": "2", "µ": "u", "μ": "u", "×": "x", "±": "+/-", "−": "-", "–": "-",
        "—": "-", "’": "'", "“": "\"", "”": "\"", "·": ".", "\u{A0}": " ", "\u{202F}": " ",
    ]

    /// Only the alarm and the link that acknowledges it.
    var sms: String {
        let text = isNotice || end != nil ? sentence : "\(heading): \(sentence)"
        let head = (kind == JointReminder.kind ? "\(title):\n\(text)" : text.cut(toBytes: Self.smsSentenceBytesMax))
            .map { Self.gsmSpellings[$0] ?? String($0) }.joined()
        let whole = head + (acknowledgeLink.map { "\n" + say("Seen") + ": " + $0 } ?? "")
        return whole.utf8.count <= Self.smsBytesMax ? whole : head
    }
}

extension String {
    /// Safe in any part of a URL, and as a value of a form.
    var percentEncoded: String { percentEncoded(keeping: "") }

    fileprivate func percentEncoded(keeping marks: String) -> String {
        utf8.map { byte in
            let plain = Character(Unicode.Scalar(byte))
            let isKept = plain.isASCII && (plain.isLetter || plain.isNumber || ("-._~" + marks).contains(plain))
            return isKept ? String(plain) : (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
        }.joined()
    }
}
