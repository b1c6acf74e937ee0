import Formats
import Foundation
import Telemetry

/// One entry of `--webhook`: `[NAME=]ADDRESS`. The address's prefix chooses the form of the messages.
///
/// Most addresses are secrets, so descriptions and mirrors show only `label`.
package struct ReceiverAddress: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
    package enum Form: Hashable, Sendable {
        case webhook, slack, discord, teams
        case alertmanager(labels: [String: String])
        case ntfy(topic: String)
        case telegram(chat: String)
        case pagerduty(routingKey: String)
        case mail(to: Mailbox)
        case pushover(token: String, user: String)
        case twilio(to: String, from: String)
        case call(to: String, from: String)
        /// Without a template the request is a GET.
        case sms(SMSTemplate?)
    }

    /// The given name, or else that of the form.
    package let name: String
    /// The entry without its name and without `webhook+`. It identifies the receiver.
    package private(set) var text: String
    package private(set) var form = Form.webhook
    /// Where requests go, without user and password. Empty for mail.
    package private(set) var url = ""
    /// The `Authorization` header for the address's user and password.
    package private(set) var authorization: String?
    /// Scheme, host and port.
    package private(set) var label = ""
    package private(set) var secrets = ReceiverSecrets()
    /// Whether the button of ntfy posts to a `ReplyTopic`; nil unless the address says so.
    private(set) var replies: Bool?

    /// The labels of Alertmanager that identify an alarm. An address cannot set them.
    private static let ownLabels = ["alertname", "alarm", "device", "type"]
    /// The hosts of Teams' Workflows, and of the connectors before them.
    private static let teamsDomains = [
        "logic.azure.com", "powerplatform.com", "powerautomate.com", "flow.microsoft.com", "webhook.office.com",
    ]

    package init(_ entry: String) throws(AddressFault) {
        let given = entry.prefix { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-" || $0 == "_") }
        let isNamed = given.first?.isLetter == true && entry.dropFirst(given.count).first == "="
        let text = isNamed ? String(entry.dropFirst(given.count + 1)) : entry
        self.text = text
        let prefix = text.prefix { $0 != ":" && $0 != "+" }
        let (kind, rest) = (prefix.lowercased(), String(text.dropFirst(prefix.count + 1)))
        name = isNamed ? String(given) : ["http": "webhook", "https": "webhook", "mailto": "mail"][kind] ?? kind
        guard name != "night", name != "day" else { throw AddressFault("a name other than night and day") }
        switch kind {
        case "http", "https": try readWebhook(text)
        case "webhook":
            self.text = rest
            try aim(at: web(rest, like: "webhook+https://example.org/hook"))
        case "teams":
            form = .teams
            try aim(at: web(rest, like: "teams+https://…, with the address of a workflow"))
        case "twilio", "call": try readTwilio(rest, isCall: kind == "call")
        case "pushover": try readPushover(rest)
        case "sms": try readGateway(rest)
        case "alertmanager": try readAlertmanager(rest)
        case "ntfy": try readNtfy(rest)
        case "slack":
            form = .slack
            try aim(at: web(rest, like: "slack+https://hooks.slack.com/services/…"))
        case "discord": try readDiscord(rest)
        case "telegram": try readTelegram(rest)
        case "pagerduty": try readPagerDuty(rest)
        case "mailto":
            guard let mailbox = Mailbox(rest) else { throw AddressFault("one mailbox such as mailto:anna@example.org") }
            (form, label) = (.mail(to: mailbox), "mailto:" + mailbox.text)
        default:
            throw AddressFault(
                "comma-separated addresses that start with https://, alertmanager+http://, ntfy+https://, "
                    + "slack+https://, discord+https://, teams+https://, sms+https://, twilio:, call:, telegram:, "
                    + "pushover:, pagerduty: or mailto:")
        }
    }

    /// Workflows answers 202 to any body, and then drops what is not a card.
    private mutating func readWebhook(_ text: String) throws(AddressFault) {
        let url = try web(text, like: "https://example.org/hook")
        let host = "." + (url.host ?? "").lowercased().split(separator: ".").joined(separator: ".")
        let path = url.path.lowercased().split(separator: "/").drop { $0 != "workflows" }.drop { $0 != "triggers" }
        let isTrigger = zip(path, path.dropFirst()).contains { $0 == "paths" && $1 == "invoke" }
        guard !isTrigger, !Self.teamsDomains.contains(where: { host.hasSuffix("." + $0) }) else {
            throw AddressFault(
                "teams+https://… for an address of Microsoft Teams or Workflows, which accepts plain JSON but shows "
                    + "nothing; for a flow that reads the JSON itself, write webhook+https://…")
        }
        try aim(at: url)
    }

    private mutating func readAlertmanager(_ rest: String) throws(AddressFault) {
        var url = try web(rest, like: "alertmanager+http://host:9093")
        var labels: [String: String] = [:]
        for item in url.queryItems ?? [] {
            guard Self.consists(item.name, of: "_"), item.name.first?.isNumber == false, let value = item.value,
                !value.isEmpty, !Self.ownLabels.contains(item.name)
            else {
                throw AddressFault(
                    "labels such as ?severity=critical&team=dairy, other than \(Self.ownLabels.joined(separator: ", "))"
                )
            }
            labels[item.name] = value
        }
        url.query = nil
        Self.append("/api/v2/alerts", to: &url)
        form = .alertmanager(labels: labels)
        try aim(at: url)
    }

    /// ntfy takes JSON at its root, with the topic in the body.
    private mutating func readNtfy(_ rest: String) throws(AddressFault) {
        var url = try web(rest, like: "ntfy+https://ntfy.sh/TOPIC")
        var parts = url.percentEncodedPath.split(separator: "/")
        guard let topic = parts.popLast(), Self.consists(topic, of: "-_"), topic.count <= 64 else {
            throw AddressFault("ntfy+https://ntfy.sh/TOPIC, with a topic of up to 64 letters, digits, - and _")
        }
        url.percentEncodedPath = "/" + parts.map { $0 + "/" }.joined()
        if let items = url.percentEncodedQueryItems, let way = items.last(where: { $0.name == "seen" }) {
            replies = ["reply": true, "direct": false][way.value ?? ""]
            guard replies != nil else { throw AddressFault("seen=reply or seen=direct") }
            let rest = items.filter { $0.name != "seen" }
            url.percentEncodedQueryItems = rest.isEmpty ? nil : rest
        }
        form = .ntfy(topic: String(topic))
        try aim(at: url)
    }

    /// Without `wait`, Discord answers with success even if it does not keep the message.
    ///
    /// An address without a version means v6. Before v8, the delay after a 429 is in milliseconds.
    private mutating func readDiscord(_ rest: String) throws(AddressFault) {
        var url = try web(rest, like: "discord+https://discord.com/api/webhooks/ID/TOKEN")
        url.queryItems = (url.queryItems ?? []).filter { $0.name != "wait" } + [.init(name: "wait", value: "true")]
        for old in ["/api/webhooks/", "/api/v6/webhooks/", "/api/v7/webhooks/"] {
            url.percentEncodedPath = url.percentEncodedPath.replacingOccurrences(of: old, with: "/api/v10/webhooks/")
        }
        form = .discord
        try aim(at: url)
    }

    private mutating func readTelegram(_ rest: String) throws(AddressFault) {
        let example = "telegram:TOKEN@CHAT, such as telegram:123456:ABC-def@-1001234567"
        var (account, url) = try service(rest, at: "https://api.telegram.org", like: example)
        let parts = account.split(separator: "@")
        guard parts.count == 2, Self.consists(parts[0], of: ":-_"), Self.consists(parts[1], of: "-_") else {
            throw AddressFault(example)
        }
        for part in parts[0].split(separator: ":") { secrets.insert(part) }
        secrets.insert(parts[0])
        Self.append("/bot\(parts[0])/sendMessage", to: &url)
        form = .telegram(chat: (Int64(parts[1]) == nil ? "@" : "") + parts[1])
        try aim(at: url)
    }

    /// The address with the chat that Telegram's refusal names. A group gets a new id when it becomes a supergroup.
    package func moved(by answer: [UInt8]) -> ReceiverAddress? {
        guard case .telegram = form,
            case .number(let number) = JSONTree(parsing: answer[...])?[path: ["parameters", "migrate_to_chat_id"]],
            let chat = Int64(exactly: number)
        else { return nil }
        var moved = self
        moved.form = .telegram(chat: "\(chat)")
        return moved
    }

    private mutating func readPagerDuty(_ rest: String) throws(AddressFault) {
        let example = "pagerduty:ROUTING-KEY, with the integration key of an Events API v2 integration"
        var (key, url) = try service(rest, at: "https://events.pagerduty.com", like: example)
        guard Self.consists(key, of: "-_") else { throw AddressFault(example) }
        secrets.insert(key)
        Self.append("/v2/enqueue", to: &url)
        form = .pagerduty(routingKey: String(key))
        try aim(at: url)
    }

    private mutating func readPushover(_ rest: String) throws(AddressFault) {
        let example = "pushover:TOKEN@USER, with an application's API token and the key of a user or a group"
        var (account, url) = try service(rest, at: "https://api.pushover.net", like: example)
        let keys = account.split(separator: "@", omittingEmptySubsequences: false).map(String.init)
        guard keys.count == 2, keys.allSatisfy({ Self.consists($0, of: "") }) else { throw AddressFault(example) }
        for key in keys { secrets.insert(key) }
        Self.append("/1/messages.json", to: &url)
        form = .pushover(token: keys[0], user: keys[1])
        try aim(at: url)
    }

    /// Only an SMS can come from a name.
    private mutating func readTwilio(_ rest: String, isCall: Bool) throws(AddressFault) {
        let account = rest.prefix { $0 != "?" }
        let parts = account.split(separator: "@", omittingEmptySubsequences: false)
        let login = parts[0].split(separator: ":", omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 2, login.count == 2, login[0].hasPrefix("AC"),
            login.allSatisfy({ Self.consists($0, of: "-_") }), let to = parts[1].removingPercentEncoding,
            Self.isPhoneNumber(to),
            let given = AddressParameters(rest.dropFirst(account.count + 1), known: ["from", "url"]),
            let from = given["from"], Self.isPhoneNumber(from) || (!isCall && Self.consists(from, of: " -_"))
        else {
            let kind = isCall ? "call" : "twilio"
            throw AddressFault(
                "\(kind):ACCOUNT_SID:TOKEN@+TO?from=+FROM, such as \(kind):AC12…:34ab…@+15550100?from=+15550199")
        }
        var url = try web(given["url"] ?? "https://api.twilio.com", like: "&url=https://HOST")
        Self.append("/2010-04-01/Accounts/\(login[0])/\(isCall ? "Calls" : "Messages").json", to: &url)
        (url.user, url.password) = (login[0], login[1])
        secrets.insert(user: login[0], password: login[1])
        for number in [to, from] { secrets.insert(number) }
        form = isCall ? .call(to: to, from: from) : .twilio(to: to, from: from)
        try aim(at: url)
    }

    /// E.164: a plus and up to 15 digits.
    private static func isPhoneNumber(_ text: String) -> Bool {
        text.hasPrefix("+") && (2...16).contains(text.count)
            && text.dropFirst().allSatisfy { $0.isASCII && $0.isNumber }
    }

    private mutating func readGateway(_ rest: String) throws(AddressFault) {
        let example = "sms+https://HOST/PATH?to=NUMBER&text={text}"
        let address = rest.prefix { $0 != "#" }
        let url = try web(SMSTemplate.encoded(String(address)), like: example)
        let body = String(rest.dropFirst(address.count + 1))
        let template = body.isEmpty ? nil : SMSTemplate(body)
        guard body.isEmpty || template != nil else {
            throw AddressFault(##"valid JSON after the #, such as #{"to":"+15550100","text":"{text}"}"##)
        }
        let isInURL = (url.percentEncodedPath + "?" + (url.percentEncodedQuery ?? ""))
            .contains(SMSTemplate.encodedPlaceholder)
        guard isInURL || template?.hasPlaceholder == true, url.host?.contains(SMSTemplate.placeholder) == false else {
            throw AddressFault("{text} where the message goes, in the path, the query or the body, as in \(example)")
        }
        template?.keepValues(in: &secrets)
        form = .sms(template)
        try aim(at: url)
    }

    /// Splits `ACCOUNT?url=SERVER`, which names another server than the service's usual one.
    private mutating func service(
        _ text: String, at usual: String, like example: String
    ) throws(AddressFault) -> (account: Substring, url: URLComponents) {
        let account = text.prefix { $0 != "?" }
        let query = text.dropFirst(account.count)
        guard query.isEmpty || query.hasPrefix("?url=") else { throw AddressFault(example) }
        return (account, try web(query.isEmpty ? usual : String(query.dropFirst(5)), like: "?url=https://HOST"))
    }

    /// Parses a URL as it was given, and notes its secrets.
    private mutating func web(_ text: String, like example: String) throws(AddressFault) -> URLComponents {
        guard var url = URLComponents(string: text), let scheme = url.scheme?.lowercased(),
            scheme == "http" || scheme == "https", url.host?.isEmpty == false, (1...65_535).contains(url.port ?? 80)
        else { throw AddressFault("comma-separated URLs such as \(example)") }
        url.scheme = scheme
        secrets.insert(partsOf: url)
        return url
    }

    private static func append(_ path: String, to url: inout URLComponents) {
        let base = url.percentEncodedPath
        guard !base.hasSuffix(path) else { return }
        url.percentEncodedPath = (base.hasSuffix("/") ? String(base.dropLast()) : base) + path
    }

    private static func consists(_ text: some StringProtocol, of marks: String) -> Bool {
        !text.isEmpty && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || marks.contains($0)) }
    }

    private mutating func aim(at given: URLComponents) throws(AddressFault) {
        var target = given
        (target.user, target.password, target.fragment) = (nil, nil, nil)
        guard let text = target.string else { throw AddressFault("a valid URL") }
        url = text
        authorization = given.user.map { "Basic " + Data("\($0):\(given.password ?? "")".utf8).base64EncodedString() }
        label = "\(target.scheme ?? "")://\(target.host ?? "")\(target.port.map { ":\($0)" } ?? "")"
    }

    package var description: String { name == "webhook" ? label : "\(name) (\(label))" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}

/// What an address should have been. It never quotes the address.
package struct AddressFault: Error, Hashable, Sendable {
    package let expected: String

    init(_ expected: String) {
        self.expected = expected
    }
}
