/// The URL form of an id: `press-7:temperature:1795359845000000`.
///
/// Letters, digits, `-`, `.` and `_` are unchanged, a slash becomes a colon, and every other byte becomes `~` and two
/// hexadecimal digits. Clients and proxies do not rewrite any of these.
extension AlertID {
    private static let slash = UInt8(ascii: "/")
    private static let colon = UInt8(ascii: ":")
    private static let mark = UInt8(ascii: "~")

    package var address: String {
        var bytes: [UInt8] = []
        for byte in text.utf8 {
            switch byte {
            case Self.slash: bytes.append(Self.colon)
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "."), UInt8(ascii: "_"):
                bytes.append(byte)
            default:
                let digits = String(byte, radix: 16, uppercase: true)
                bytes.append(Self.mark)
                bytes += String(repeating: "0", count: 2 - digits.utf8.count).utf8
                bytes += digits.utf8
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Parses the URL form. An id with slashes is taken verbatim, so that previously issued ids stay valid.
    /// - Parameter address: the id, already percent-decoded.
    /// - Returns: nil if the id is malformed.
    package init?(address: String) {
        guard !address.isEmpty else { return nil }
        guard !address.utf8.contains(Self.slash) else {
            self.init(address)
            return
        }
        var bytes: [UInt8] = []
        var rest = address.utf8[...]
        while let byte = rest.popFirst() {
            switch byte {
            case Self.colon: bytes.append(Self.slash)
            case Self.mark:
                guard rest.count >= 2, let value = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16)
                else { return nil }
                bytes.append(value)
                rest = rest.dropFirst(2)
            default: bytes.append(byte)
            }
        }
        guard let text = String(validating: bytes, as: UTF8.self) else { return nil }
        self.init(text)
    }
}
