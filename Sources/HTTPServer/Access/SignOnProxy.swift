import HTTPTypes
import Platform

/// A proxy that signs people on, and names them in a header. Grafana's `auth.proxy` works the same way.
package struct SignOnProxy: Sendable {
    private let addresses: Set<[UInt8]>
    private let header: HTTPField.Name

    /// - Returns: nil without addresses, or if the header's name is not valid.
    package init?(addresses: [String], header: String) {
        guard !addresses.isEmpty, let header = HTTPField.Name(header) else { return nil }
        (self.addresses, self.header) = (Set(addresses.compactMap(Self.bytes)), header)
    }

    /// A key that the request shows comes first, so devices can send through the same proxy.
    /// - Returns: nil unless the request comes from the proxy, and has the header once.
    package func name(in request: Request, from peer: String?) -> String? {
        guard request.shownKey == nil, let peer = peer.flatMap(Self.bytes), addresses.contains(peer) else { return nil }
        let names = request.headers[values: header]
        return names.count == 1 && !names[0].isEmpty ? names[0] : nil
    }

    /// A socket that listens on IPv6 shows an IPv4 peer with a prefix.
    private static func bytes(of address: String) -> [UInt8]? {
        let mapped: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF]
        return NumericAddress.bytes(of: address).map { $0.starts(with: mapped) ? Array($0.suffix(4)) : $0 }
    }
}
