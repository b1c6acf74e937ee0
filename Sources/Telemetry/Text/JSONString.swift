/// Writes text as a JSON string (RFC 8259, section 7).
package enum JSONString {
    /// Appends the text in quotes. Runs of bytes that need no escape are copied whole.
    package static func append(_ text: String, to bytes: inout [UInt8]) {
        bytes.append(quote)
        var text = text
        text.withUTF8 { plain in
            var start = 0
            for index in plain.indices where needsEscape(UInt32(plain[index])) {
                bytes.append(contentsOf: UnsafeBufferPointer(rebasing: plain[start..<index]))
                bytes += escape(UInt32(plain[index])).utf8
                start = index + 1
            }
            bytes.append(contentsOf: UnsafeBufferPointer(rebasing: plain[start...]))
        }
        bytes.append(quote)
    }

    /// Like `append`, but also escapes DEL, the C1 controls and the two Unicode line separators, which terminals and
    /// line-based log readers would act on.
    package static func appendForTerminals(_ text: String, to bytes: inout [UInt8]) {
        bytes.append(quote)
        for scalar in text.unicodeScalars {
            let code = scalar.value
            if needsEscape(code) || (0x7F...0x9F).contains(code) || code == 0x2028 || code == 0x2029 {
                bytes += escape(code).utf8
            } else {
                bytes += scalar.utf8
            }
        }
        bytes.append(quote)
    }

    private static let quote: UInt8 = 0x22

    private static func needsEscape(_ code: UInt32) -> Bool { code < 0x20 || code == 0x22 || code == 0x5C }

    private static func escape(_ code: UInt32) -> String {
        switch code {
        case 0x22: return "\\\""
        case 0x5C: return "\\\\"
        case 0x0A: return "\\n"
        case 0x0D: return "\\r"
        case 0x09: return "\\t"
        default:
            let digits = String(code, radix: 16)
            return "\\u" + String(repeating: "0", count: 4 - digits.utf8.count) + digits
        }
    }
}
