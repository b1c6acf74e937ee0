import Glibc
import Telemetry

/// A user-facing error for an invalid `redis://…` URL. It never contains the password.
package struct RedisURLError: Error, Hashable, Sendable, CustomStringConvertible {
    package let description: String
}

/// A connection URL: `redis://user:password@host:port/database`, or with TLS
/// `rediss://user:password@host:port/database?sslrootcert=/path/ca.pem`.
///
/// User, password and database are optional, and `redis://:password@host` selects the default user. Percent-encoding is
/// supported. `rediss://` always verifies the host name. `sslrootcert`, named as in PostgreSQL URLs, replaces the
/// system's CAs. Descriptions and mirrors omit the password.
package struct RedisURL: Hashable, Sendable, CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
    private static let form = "write it as redis://user:password@host:6379/0, or with TLS as \(rootsForm)"
    static let rootsForm = "rediss://user:password@host:6380/0?sslrootcert=/path/ca.pem"

    /// Whether the connection uses TLS.
    package let isEncrypted: Bool
    /// The file of trusted CAs, or nil for the system's.
    package let rootsPath: String?
    package internal(set) var host: String
    package internal(set) var port: UInt16
    package let database: Int
    package let user: String?
    let password: String?

    package init(_ text: String) throws(RedisURLError) {
        func fail(_ why: String) -> RedisURLError { RedisURLError(description: "\(why); \(Self.form)") }
        guard text.utf8.count <= RedisLimits.textBytesMax, !text.utf8.contains(0),
            let scheme = ["redis://", "rediss://"].first(where: { text.hasPrefix($0) })
        else { throw fail("this is not a Redis address") }
        isEncrypted = scheme == "rediss://"
        let whole = text.dropFirst(scheme.count)
        let mark = whole.firstIndex(of: "?") ?? whole.endIndex
        let rest = whole[..<mark]
        guard !whole.contains("#") else { throw fail("a # in user or password is written %23") }
        rootsPath =
            mark == whole.endIndex
            ? nil : try Self.rootsPath(whole[mark...].dropFirst(), isEncrypted: isEncrypted, fail)
        let slash = rest.firstIndex(of: "/") ?? rest.endIndex
        let authority = rest[..<slash]
        let at = authority.lastIndex(of: "@")
        let place = authority[(at.map { authority.index(after: $0) } ?? authority.startIndex)...]
        (host, port) = try Self.place(place, fail)
        database = try Self.database(rest[slash...].dropFirst(), fail)
        guard let at else {
            user = nil
            password = nil
            return
        }
        let parts = authority[..<at].split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        guard let name = Self.decoded(parts[0]), let secret = Self.decoded(parts.count > 1 ? parts[1] : "") else {
            throw fail("a % must be followed by two hexadecimal digits, not 00 (a % itself is %25)")
        }
        guard !secret.isEmpty else { throw fail("a user needs a password") }
        user = name.isEmpty ? nil : name
        password = secret
    }

    private static func place(
        _ text: Substring, _ fail: (String) -> RedisURLError
    ) throws(RedisURLError) -> (String, UInt16) {
        var host = text
        var port: Substring?
        if text.hasPrefix("[") {
            guard let end = text.firstIndex(of: "]") else { throw fail("an IPv6 address ends with ]") }
            host = text[text.index(after: text.startIndex)..<end]
            let after = text[text.index(after: end)...]
            guard after.isEmpty || after.hasPrefix(":") else { throw fail("only :port may follow ]") }
            if !after.isEmpty { port = after.dropFirst() }
        } else if let colon = text.firstIndex(of: ":") {
            host = text[..<colon]
            port = text[text.index(after: colon)...]
        }
        guard !host.isEmpty, !host.utf8.contains(0) else { throw fail("it names no host") }
        guard let port else { return (String(host), RedisLimits.defaultPort) }
        guard let number = UInt16(port), number > 0 else {
            throw fail("a port is a number from 1 to 65535 (write an IPv6 address in [ ])")
        }
        return (String(host), number)
    }

    /// - Parameter query: the text after the question mark. Errors omit it, because it may be part of a password.
    private static func rootsPath(
        _ query: Substring, isEncrypted: Bool, _ fail: (String) -> RedisURLError
    ) throws(RedisURLError) -> String {
        let name = AddressParameters.authorities
        guard isEncrypted else {
            throw fail("redis:// has no parameters (a ? in user or password is written %3F)")
        }
        guard let given = AddressParameters(query, known: [name]), given.count == 1, let path = given[name] else {
            throw fail(
                "the only parameter, allowed once, is \(name)= with the path of a file; the certificate is always "
                    + "checked (a ? in user or password is written %3F, a & or % in a path %26 or %25)")
        }
        return path
    }

    private static func database(
        _ text: Substring, _ fail: (String) -> RedisURLError
    ) throws(RedisURLError) -> Int {
        guard !text.isEmpty else { return 0 }
        guard let number = Int(text), (0...RedisLimits.databaseMax).contains(number) else {
            throw fail("a database is a number (a / in user or password is written %2F)")
        }
        return number
    }

    private static func decoded(_ text: Substring) -> String? {
        PercentCoding.decode(text, plusIsSpace: false).flatMap { $0.utf8.contains(0) ? nil : $0 }
    }

    /// Whether the host is an IP address, which certificates list separately from DNS names.
    var isNumeric: Bool {
        var address = in6_addr()
        let withoutZone = String(host.prefix { $0 != "%" })
        return inet_pton(AF_INET, host, &address) == 1 || inet_pton(AF_INET6, withoutZone, &address) == 1
    }

    package var description: String {
        let place = host.contains(":") ? "[\(host)]" : host
        return "\(isEncrypted ? "rediss" : "redis")://\(user.map { $0 + "@" } ?? "")\(place):\(port)/\(database)"
    }

    package var debugDescription: String { description }
    package var customMirror: Mirror { Mirror(self, children: ["address": description]) }
}
