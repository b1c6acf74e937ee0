package import Alerting
import Foundation
import Messages

/// The parsers of the settings that say where alerts go.
extension SettingValues {
    package static let webhooksMax = 16
    package static let rulesMax = 256
    private static let publicURLBytesMax = 200

    /// Parses a comma-separated list. Commas within a URL must be percent-encoded.
    package static func webhooks(_ text: String) throws(ValueError) -> [Secret] {
        let entries = ReceiverAddress.entries(in: text)
        for entry in entries {
            do { _ = try ReceiverAddress(entry) } catch { throw ValueError(expected: error.expected) }
        }
        guard entries.count <= webhooksMax else { throw ValueError(expected: "at most \(webhooksMax) addresses") }
        return entries.map { Secret($0) }
    }

    static func heartbeat(_ text: String) throws(ValueError) -> Secret? {
        switch try? ReceiverAddress(text).form {
        case .webhook, .alertmanager: return Secret(text)
        default: throw ValueError(expected: "an address such as https://hc-ping.com/… or alertmanager+http://host:9093")
        }
    }

    package static func rules(_ text: String) throws(ValueError) -> [AlertRule] {
        guard text != "none" else { return [] }
        let entries = items(of: text)
        guard entries.count <= rulesMax else { throw ValueError(expected: "at most \(rulesMax) rules") }
        return try entries.map { entry throws(ValueError) in
            // A receiver may be named like a weekday.
            guard let rule = AlertRule(entry) ?? AlertRule(entry, receivers: [String(entry.prefix { $0 != ":" })])
            else {
                throw ValueError(
                    expected: """
                        a rule in place of '\(entry)', such as 'night: only high', 'only low|medium', 'digest at 08:00', \
                        'phone: only place Barn|Yard', 'only type temp*', 'phone: mon-fri 18:00-07:00: nothing', \
                        'phone: repeat 30m' or 'boss: unseen for 15m'
                        """)
            }
            return rule
        }
    }

    package static func mailServer(_ text: String) throws(ValueError) -> Secret? {
        do { _ = try MailServer(text) } catch { throw ValueError(expected: error.expected) }
        return Secret(text)
    }

    /// - Returns: The address without a slash at its end.
    package static func publicURL(_ text: String) throws(ValueError) -> String? {
        guard let url = URLComponents(string: text), ["http", "https"].contains(url.scheme), url.host?.isEmpty == false,
            url.user == nil, url.query == nil, url.fragment == nil, let address = url.string,
            address.utf8.count <= publicURLBytesMax
        else { throw ValueError(expected: "the address that people open, such as https://starling.example.org") }
        return address.hasSuffix("/") ? String(address.dropLast()) : address
    }

    private static func items(of text: String) -> [String] {
        text.split(separator: ",", omittingEmptySubsequences: false).map { $0.trimmingCharacters(in: .whitespaces) }
    }
}
