import Platform

/// A `host:port` pair. IPv6 addresses are written in brackets: `[::1]:8080`.
package struct HostPort: Hashable, Sendable, CustomStringConvertible {
    /// The host name or IP address, without brackets.
    package let host: String
    /// 0 lets the system choose.
    package let port: Int

    package static let hostBytesMax = 253

    package init(host: String, port: Int) {
        self.host = host
        self.port = port
    }

    package static func parse(_ text: String) throws(ValueError) -> HostPort {
        let mistake = ValueError(expected: "host:port such as 127.0.0.1:8080 or [::1]:8080, port 0 to 65535")
        guard let colon = text.lastIndex(of: ":") else { throw mistake }
        var host = String(text[..<colon])
        let digits = text[text.index(after: colon)...]
        guard
            (1...5).contains(digits.count), digits.allSatisfy({ ("0"..."9").contains($0) }), let port = Int(digits),
            port <= 65535
        else { throw mistake }
        if host.hasPrefix("["), host.hasSuffix("]") {
            host = String(host.dropFirst().dropLast())
            guard NumericAddress.bytes(ofIPv6: host) != nil else { throw mistake }
        } else if !isName(host) {
            throw mistake
        }
        return HostPort(host: host, port: port)
    }

    /// Parses a non-empty, comma-separated list.
    package static func parseList(_ text: String) throws(ValueError) -> [HostPort] {
        var list: [HostPort] = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let trimmed = part.drop { $0 == " " }
            list.append(try parse(String(trimmed)))
        }
        return list
    }

    package var isLoopback: Bool { NumericAddress.isLoopback(host) }

    /// Whether the host is the wildcard address, which can be listened on but not advertised.
    package var isWildcard: Bool {
        NumericAddress.bytes(of: host)?.allSatisfy { $0 == 0 } ?? false
    }

    /// Whether the host is a routable unicast address: not loopback, link-local or multicast.
    var isRoutable: Bool {
        guard !isLoopback, !isWildcard else { return false }
        if let address = NumericAddress.bytes(ofIPv4: host) {
            let isOfLink = address[0] == 169 && address[1] == 254
            return address[0] != 0 && address[0] < 224 && !isOfLink
        }
        guard let address = NumericAddress.bytes(ofIPv6: host) else { return false }
        let isOfLink = address[0] == 0xFE && address[1] & 0xC0 == 0x80
        return address[0] != 0xFF && address[0] != 0 && !isOfLink
    }

    /// Whether the host is an IP address and needs no DNS lookup.
    package var isNumeric: Bool { NumericAddress.bytes(of: host) != nil }

    package var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }

    private static func isName(_ host: String) -> Bool {
        (1...hostBytesMax).contains(host.utf8.count)
            && host.utf8.allSatisfy { byte in
                (97...122).contains(byte) || (65...90).contains(byte) || (48...57).contains(byte)
                    || byte == UInt8(ascii: ".") || byte == UInt8(ascii: "-") || byte == UInt8(ascii: "_")
            }
    }
}
