package import HTTPTypes
import NIOHTTP1

/// The headers of a request. One pass finds those that every `POST /data` needs; the others are searched on demand.
///
/// A header that occurs more than once reads as one comma-separated list (RFC 9110, 5.3).
package struct RequestHeaders: Sendable {
    private let all: HTTPHeaders
    package private(set) var contentType: String?
    private(set) var contentLength: Int?
    private(set) var requestID: String?
    package private(set) var authorization: String?
    /// `Origin` or `Sec-Fetch-Site` is present.
    private(set) var isFromBrowser = false
    /// `Expect`, `Upgrade`, `Content-Encoding` and `Transfer-Encoding` are all absent.
    private(set) var isPlain = true

    init(_ all: HTTPHeaders) {
        self.all = all
        for (name, value) in all {
            // Compares lengths first, because they distinguish nearly all headers.
            switch name.utf8.count {
            case 12 where Self.isSame(name, "content-type"): Self.add(value, to: &contentType)
            case 12 where Self.isSame(name, "x-request-id"): Self.add(value, to: &requestID)
            case 13 where Self.isSame(name, "authorization"): Self.add(value, to: &authorization)
            // The decoder lets only digits pass, so the conversion fails only by overflow.
            case 14 where Self.isSame(name, "content-length"): contentLength = Int(Self.trimmed(value)) ?? .max
            case 6 where Self.isSame(name, "origin"), 14 where Self.isSame(name, "sec-fetch-site"):
                isFromBrowser = true
            case 6 where Self.isSame(name, "expect"), 7 where Self.isSame(name, "upgrade"),
                16 where Self.isSame(name, "content-encoding"), 17 where Self.isSame(name, "transfer-encoding"):
                isPlain = false
            default: break
            }
        }
    }

    /// Whether a proxy says that it has passed the request on.
    package var isForwarded: Bool {
        ["forwarded", "x-forwarded-for", "x-forwarded-proto"].contains { all.contains(name: $0) }
    }

    package var host: String? { all.first(name: "host") }

    package subscript(name: HTTPField.Name) -> String? {
        let values = self[values: name]
        return values.isEmpty ? nil : values.joined(separator: ", ")
    }

    subscript(values name: HTTPField.Name) -> [String] { all[name.canonicalName].map(Self.trimmed) }

    private static func add(_ value: String, to field: inout String?) {
        field = field.map { $0 + ", " + trimmed(value) } ?? trimmed(value)
    }

    /// The decoder removes white space before a value, but not after it.
    private static func trimmed(_ value: String) -> String {
        guard let last = value.utf8.last, last <= 0x20 else { return value }
        return String(decoding: value.utf8.reversed().drop { $0 <= 0x20 }.reversed(), as: UTF8.self)
    }

    /// - Parameter lowercased: as long as `name`.
    private static func isSame(_ name: String, _ lowercased: StaticString) -> Bool {
        lowercased.withUTF8Buffer { wanted in
            name.utf8.elementsEqual(wanted) { $0 == $1 || ($0 | 0x20 == $1 && (0x41...0x5A).contains($0)) }
        }
    }
}
