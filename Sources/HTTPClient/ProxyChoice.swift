import Foundation
import Platform

/// The proxy for a server, from the variables that curl reads (https://curl.se/libcurl/c/libcurl-env.html).
///
/// libcurl could read them itself, but before 8.7 it does not tell whether it used a proxy.
package struct ProxyChoice: Hashable, Sendable {
    /// The variable that named the proxy.
    package let variable: String
    package let address: String

    /// - Parameter host: An IPv6 address has no brackets.
    /// - Returns: nil for a direct connection.
    package init?(scheme: String, host: String, port: Int, environment: [String: String]) {
        func first(_ names: [String]) -> (name: String, value: String)? {
            names.lazy.map { ($0, environment[$0]?.trimmingCharacters(in: .whitespacesAndNewlines) ?? "") }
                .first { !$0.1.isEmpty }
        }
        // `HTTP_PROXY` is left out, because a client of a CGI program can set it.
        let own = scheme == "https" ? ["https_proxy", "HTTPS_PROXY"] : ["http_proxy"]
        guard let proxy = first(own + ["all_proxy", "ALL_PROXY"]) else { return nil }
        (variable, address) = proxy
        let exceptions = first(["no_proxy", "NO_PROXY"])?.value.lowercased().split { $0 == "," || $0.isWhitespace }
        if exceptions?.contains(where: { Self.exception($0, covers: host.lowercased(), port) }) == true { return nil }
        // A proxy on another machine would take this machine's loopback for its own.
        let proxyHost = URLComponents(string: address.contains("://") ? address : "http://" + address)?.host ?? ""
        if NumericAddress.isLoopback(host), !NumericAddress.isLoopback(proxyHost) { return nil }
    }

    /// An entry is `*`, a network such as `10.0.0.0/8`, or a host or domain with an optional port.
    private static func exception(_ entry: Substring, covers host: String, _ port: Int) -> Bool {
        let ported = ":\(port)"
        let hasPort = entry.hasSuffix("]" + ported) || (entry.hasSuffix(ported) && entry.count { $0 == ":" } == 1)
        let name = entry.dropLast(hasPort ? ported.count : 0).trimmingCharacters(in: ["*", ".", "[", "]"])
        guard let address = NumericAddress.bytes(of: host) else {
            let host = host.trimmingCharacters(in: ["."])
            return entry == "*" || host == name || host.hasSuffix("." + name)
        }
        let parts = name.split(separator: "/")
        guard let network = parts.first.flatMap({ NumericAddress.bytes(of: String($0)) }),
            network.count == address.count,
            let bits = parts.count == 2 ? Int(parts[1]) : 8 * address.count, (0...8 * address.count).contains(bits)
        else { return entry == "*" }
        return (0..<bits).allSatisfy { (network[$0 / 8] ^ address[$0 / 8]) & (0x80 >> ($0 % 8)) == 0 }
    }
}
