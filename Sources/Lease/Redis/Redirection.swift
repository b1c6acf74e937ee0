/// A Redis Cluster redirection to the node that has the key: `MOVED 3999 127.0.0.1:6381`, or `ASK` while the key's slot
/// is migrating (https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/).
struct Redirection: Hashable {
    enum Kind: String { case moved = "MOVED", ask = "ASK" }

    let kind: Kind
    /// Nil means the same host that received the command.
    let host: String?
    let port: UInt16

    /// - Returns: nil if the error is not a redirection.
    init?(_ error: String) {
        let words = error.split(separator: " ")
        guard words.count >= 3, let kind = Kind(rawValue: String(words[0])), let colon = words[2].lastIndex(of: ":"),
            let port = UInt16(words[2][words[2].index(after: colon)...]), port > 0
        else { return nil }
        let host = String(words[2][..<colon])
        self.kind = kind
        // A Redis node without a configured host name sends ? or an empty host.
        self.host = host.isEmpty || host == "?" ? nil : host
        self.port = port
    }
}

extension RedisURL {
    /// The URL of another node of the same Redis Cluster, with the same credentials.
    func redirected(_ way: Redirection) -> RedisURL {
        var other = self
        other.host = way.host ?? host
        other.port = way.port
        return other
    }
}
