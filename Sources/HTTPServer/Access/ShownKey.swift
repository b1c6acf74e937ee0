import Foundation

extension Request {
    /// The key in the first form that the request has. Starling's own routes take only `Bearer`, so that no key
    /// reaches a browser's history or password cache.
    var shownKey: Substring? {
        if let key = credentials(ofScheme: "bearer") { return key }
        guard dialect != .starling || route?.senders == .webhooks else { return nil }
        // Clients of InfluxDB 2 send `Token USER:PASSWORD` to InfluxDB 1.8.
        if let token = credentials(ofScheme: "token") { return Self.password(in: token) ?? token }
        if let encoded = credentials(ofScheme: "basic"), let pair = Data(base64Encoded: String(encoded)),
            let key = Self.password(in: Substring(decoding: pair, as: UTF8.self))
        {
            return key
        }
        guard let key = try? query().text("p"), !key.isEmpty else { return nil }
        return key[...]
    }

    /// RFC 9110, 11.4: `Authorization: SCHEME CREDENTIALS`, the scheme in any letter case.
    private func credentials(ofScheme scheme: String) -> Substring? {
        guard let header = headers.authorization, header.prefix(scheme.count).lowercased() == scheme else { return nil }
        let rest = header.dropFirst(scheme.count)
        guard rest.first == " " else { return nil }
        let credentials = rest.drop { $0 == " " }
        return credentials.isEmpty ? nil : credentials
    }

    private static func password(in pair: Substring) -> Substring? {
        let password = pair.drop { $0 != ":" }.dropFirst()
        return password.isEmpty ? nil : password
    }
}
