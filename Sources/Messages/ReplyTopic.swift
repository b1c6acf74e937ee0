import Formats
import Foundation
package import Telemetry

/// A second topic on a receiver's ntfy server. The button "Seen" posts its token there, and the alerting node fetches it, so
/// that a phone need not reach the node (docs/develop/decisions/0080).
package struct ReplyTopic: Hashable, Sendable {
    /// The topics that one request can read.
    package struct Server: Hashable, Sendable {
        /// It ends with a slash.
        fileprivate let root: String
        /// It may have a login.
        fileprivate let query: String?
        package let authorization: String?
        /// Scheme, host and port.
        package let label: String

        /// Asks for all that the server still has: by default the last twelve hours.
        package func request(reading topics: [ReplyTopic]) -> ReceiverRequest {
            let path = topics.map(\.name).joined(separator: ",") + "/json?poll=1&since=all"
            return ReceiverRequest(url: root + path + (query.map { "&" + $0 } ?? ""), contentType: nil, body: [])
        }
    }

    package struct Reply: Hashable, Sendable {
        package let id: String
        /// By the server's clock.
        package let time: Instant
        /// As in a link, with `~` between several.
        package let tokens: String
    }

    package let server: Server
    package let name: String

    private static let suffix = "-seen"
    private static let nameBytesMax = 64
    /// The endings of names that only a local network resolves.
    private static let localDomains = [
        "local", "localdomain", "localhost", "lan", "home", "home.arpa", "internal", "fritz.box",
    ]

    /// - Returns: nil for a receiver whose button posts to the node. Unless its address chooses, that is so if the node is no
    ///   harder to reach than the server, or if the server may want a login from the phone.
    package init?(of address: ReceiverAddress, publicURL: String?) {
        guard case .ntfy(let topic) = address.form, let url = URLComponents(string: address.url) else { return nil }
        let isOpen = url.host?.lowercased() == "ntfy.sh" || (address.authorization == nil && url.query == nil)
        let isHidden = Self.isLocal(publicURL.flatMap(URLComponents.init(string:))?.host ?? "")
        guard address.replies ?? (isOpen && isHidden && !Self.isLocal(url.host ?? "")) else { return nil }
        name = topic.prefix(Self.nameBytesMax - Self.suffix.count) + Self.suffix
        server = Server(
            root: String(address.url.prefix { $0 != "?" }), query: url.percentEncodedQuery,
            authorization: address.authorization, label: address.label)
    }

    /// A POST to it publishes the token. No phone waits for it, so it need not go to Firebase.
    package func link(with token: String) -> String { "\(server.root)\(name)?firebase=no&message=\(token)" }

    /// - Parameter answer: One message a line.
    package static func replies(in answer: [UInt8]) -> [Reply] {
        answer.split(separator: UInt8(ascii: "\n")).compactMap { line in
            guard let tree = JSONTree(parsing: line), tree["event"]?.text == "message", let id = tree["id"]?.text,
                case .number(let seconds) = tree["time"], let time = Instant(epoch: seconds),
                let text = tree["message"]?.text
            else { return nil }
            return Reply(id: id, time: time, tokens: text)
        }
    }

    /// Whether the internet has no way to this host.
    private static func isLocal(_ host: String) -> Bool {
        let host = host.lowercased().filter { $0 != "[" && $0 != "]" }
        // The global addresses of IPv6 are those of 2000::/3.
        if host.contains(":") { return !(0x2000..<0x4000).contains(Int(host.prefix { $0 != ":" }, radix: 16) ?? 0) }
        let parts = host.split(separator: ".")
        guard parts.count == 4, case let bytes = parts.compactMap({ UInt8($0) }), bytes.count == 4 else {
            return parts.count < 2 || localDomains.contains { host.hasSuffix("." + $0) }
        }
        return switch (bytes[0], bytes[1]) {
        case (0, _), (10, _), (127, _), (100, 64...127), (169, 254), (172, 16...31), (192, 168): true
        default: false
        }
    }
}
