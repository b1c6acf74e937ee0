/// A request target such as `/devices/a%2Fb?x=1`, split into path and query without decoding.
struct RequestTarget {
    let path: Substring
    let query: Substring

    init(_ target: String) {
        var rest = target[...]
        if !rest.utf8.starts(with: "/".utf8) { rest = Self.withoutAuthority(rest) }
        if let fragment = rest.utf8.firstIndex(of: 0x23) { rest = rest[..<fragment] }
        if let mark = rest.utf8.firstIndex(of: 0x3F) {
            path = rest[..<mark]
            query = rest[rest.utf8.index(after: mark)...]
        } else {
            path = rest
            query = ""
        }
    }

    /// Strips the scheme and host from the absolute form that proxies use, `http://host/path`.
    private static func withoutAuthority(_ target: Substring) -> Substring {
        let afterScheme = target.utf8.drop { (0x61...0x7A).contains($0 | 0x20) }
        guard afterScheme.starts(with: "://".utf8) else { return target }
        let rest = afterScheme.dropFirst(3).drop { !"/?#".utf8.contains($0) }
        return rest.first == 0x2F ? Substring(rest) : "/"
    }
}
