import HTTPTypes
import Ports

/// The cookie that stores the key a user signed in with, or the secret of a person's session.
///
/// Every node verifies it without asking the store. Scripts cannot read it
/// (`HttpOnly`), and under TLS it is never sent in clear text. Of the requests that another site causes, only a
/// followed link carries it (`SameSite=Lax`), and a `GET` changes nothing.
package enum SessionCookie {
    private static let name = "starling_key"
    /// The name under TLS. Browsers accept it only from this host and with `Secure` (RFC 6265bis, 4.1.3.2).
    private static let secureName = "__Host-starling_key"
    /// The cookie's lifetime, long enough that a wall display signs in only once a quarter.
    private static let secondsMax = 90 * 86_400

    /// - Parameter isSecure: The client uses TLS. A cookie planted over plain HTTP is then ignored.
    static func key(in cookies: [String], isSecure: Bool) -> String? {
        let start = (isSecure ? secureName : name) + "="
        for header in cookies {
            for pair in header.split(separator: ";") {
                let pair = pair.drop { $0 == " " }
                if pair.hasPrefix(start), let key = decoded(pair.dropFirst(start.count)) { return key }
            }
        }
        return nil
    }

    package static func setting(_ key: String, isSecure: Bool) -> String {
        // The key is hex-encoded because it may contain characters that a cookie does not allow.
        attributes(HexText.text(of: key.utf8), isSecure, seconds: secondsMax)
    }

    package static func removing(isSecure: Bool) -> String { attributes("", isSecure, seconds: 0) }

    private static func attributes(_ value: String, _ isSecure: Bool, seconds: Int) -> String {
        "\(isSecure ? secureName : name)=\(value); Path=/; HttpOnly; SameSite=Lax; Max-Age=\(seconds)"
            + (isSecure ? "; Secure" : "")
    }

    private static func decoded(_ text: Substring) -> String? {
        guard (2...KeyEntry.keyBytesMax * 2).contains(text.utf8.count), let bytes = HexText.bytes(of: text) else {
            return nil
        }
        return String(validating: bytes, as: UTF8.self)
    }
}
