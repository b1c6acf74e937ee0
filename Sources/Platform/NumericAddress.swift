import Glibc

/// The bytes of IP addresses in text form.
package enum NumericAddress {
    package static func bytes(ofIPv4 text: String) -> [UInt8]? { bytes(of: text, AF_INET, count: 4) }
    package static func bytes(ofIPv6 text: String) -> [UInt8]? { bytes(of: text, AF_INET6, count: 16) }
    package static func bytes(of text: String) -> [UInt8]? { bytes(ofIPv4: text) ?? bytes(ofIPv6: text) }

    /// Whether only this machine can reach the host. The only such name is `localhost`; others may resolve to anything.
    /// - Parameter host: An IPv6 address may have its brackets.
    package static func isLoopback(_ host: String) -> Bool {
        if host.lowercased() == "localhost" { return true }
        if let address = bytes(ofIPv4: host) { return address[0] == 127 }
        guard let address = bytes(ofIPv6: host.filter { $0 != "[" && $0 != "]" }) else { return false }
        let mapped: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF]
        if address.starts(with: mapped) { return address[12] == 127 }
        return address.dropLast().allSatisfy { $0 == 0 } && address.last == 1
    }

    private static func bytes(of text: String, _ family: Int32, count: Int) -> [UInt8]? {
        var address = [UInt8](repeating: 0, count: count)
        return inet_pton(family, text, &address) == 1 ? address : nil
    }
}
