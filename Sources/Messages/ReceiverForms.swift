import Formats
package import Telemetry

/// The request bodies of the services that take alerts over HTTP. The limits are those of each service's documentation.
extension ReceiverAddress.Form {
    package var name: String {
        switch self {
        case .webhook: "webhook"
        case .alertmanager: "alertmanager"
        case .pagerduty: "pagerduty"
        case .ntfy: "ntfy"
        case .slack: "slack"
        case .discord: "discord"
        case .telegram: "telegram"
        case .teams: "teams"
        case .mail: "mail"
        case .pushover: "pushover"
        case .twilio: "twilio"
        case .call: "call"
        case .sms: "sms"
        }
    }

    /// Whether people read the messages. Otherwise a program does.
    package var isRead: Bool {
        switch self {
        case .webhook, .alertmanager, .pagerduty: false
        case .ntfy, .slack, .discord, .telegram, .teams, .mail, .pushover, .twilio, .call, .sms: true
        }
    }

    /// The pause between two messages that keeps a sender within the service's rate, in microseconds.
    package var spacing: Int64 {
        switch self {
        case .webhook, .alertmanager: 0
        case .pagerduty, .discord, .mail: 500_000
        case .slack, .telegram, .ntfy, .teams, .twilio, .call, .sms: 1_000_000
        // Pushover asks for five seconds between a failed request and the next.
        case .pushover: 5_000_000
        }
    }

    /// Alertmanager keeps alerts in memory, and only until their `endsAt`.
    package var forgets: Bool { if case .alertmanager = self { true } else { false } }

    /// - Returns: nil without a message, and for the forms whose body the service does not prescribe.
    package func body(of messages: [AlertMessage], at now: Instant) -> [UInt8]? {
        guard let message = messages.first else { return nil }
        return switch self {
        case .webhook, .mail, .sms: nil
        case .alertmanager(let labels): JSONTree.array(messages.map { $0.alertmanager(labels: labels, at: now) }).bytes
        case .ntfy(let topic): message.ntfy(topic: topic).bytes
        case .slack: message.slack.bytes
        case .discord: message.discord.bytes
        case .teams: message.teams.bytes
        case .telegram(let chat): message.telegram(chat: chat).bytes
        case .pagerduty(let key): message.pagerDuty(routingKey: key).bytes
        case .twilio(let to, let from): message.twilio(to: to, from: from)
        case .call(let to, let from): VoiceCall(message: message).body(to: to, from: from)
        case .pushover(let token, let user): PushoverMessage(message: message).body(token: token, user: user)
        }
    }

    /// The delay in the body of a 429 from Discord or Telegram, in microseconds.
    package static func retryAfter(in body: [UInt8]) -> Int64? {
        guard let tree = JSONTree(parsing: body[...]),
            case .number(let seconds) = tree["retry_after"] ?? tree[path: ["parameters", "retry_after"]], seconds >= 0
        else { return nil }
        return Int64((min(seconds, Double(RetryAfter.longestSeconds)) * 1e6).rounded(.up))
    }
}

extension AlertMessage {
    /// How long Alertmanager keeps an alarm firing without a repetition, in microseconds. It outlasts the retries.
    private static let firingFor: Int64 = 3 * 86_400_000_000
    private static let noticeFiringFor: Int64 = 300_000_000

    /// The labels identify the alert, so everything that can change is an annotation.
    fileprivate func alertmanager(labels: [String: String], at now: Instant) -> JSONTree {
        let own = [
            "alertname": "Starling" + kind.prefix(1).uppercased() + kind.dropFirst(), "alarm": id,
            "device": self["device_id"] ?? "", "type": self["type"] ?? "",
        ]
        var annotations = ["summary": sentence, "description": details, "priority": priority.name]
        for key in ["device_name", "place", "type_name", "unit", "acknowledge_url"] { annotations[key] = self[key] }
        // A device's clock may be ahead, and Alertmanager resolves only at an end that has passed.
        let startsAt = min(start, now)
        let expiry = now.advanced(byMicroseconds: isNotice ? Self.noticeFiringFor : Self.firingFor)
        return [
            "labels": JSONTree(labels.merging(own) { $1 }), "annotations": JSONTree(annotations),
            "startsAt": .text(startsAt.description),
            "endsAt": .text((end.map { max(startsAt, min($0, now)) } ?? expiry).description),
            "generatorURL": link.map(JSONTree.text),
        ]
    }

    /// A later message with the same `sequence_id` replaces the earlier one on the phone.
    fileprivate func ntfy(topic: String) -> JSONTree {
        // ntfy decodes the encoded words of RFC 2047 in a title.
        let title = pushTitle.split(separator: "=?", omittingEmptySubsequences: false).joined(separator: "= ?")
        return [
            "topic": .text(topic), "sequence_id": .text(digest), "title": .text(title.cut(toBytes: 250)),
            "message": .text(sentence.cut(toBytes: 2_000) + "\n" + details),
            "priority": .number(end != nil || isBulletin ? 2 : 3 + Double(priority.rawValue)),
            "tags": .array([.text(sign.name)]),
            "click": link.map(JSONTree.text), "actions": acknowledgeLink.map { .array([ntfyButton(posting: $0)]) },
        ]
    }

    /// `clear` removes the notification once the request has succeeded.
    private func ntfyButton(posting url: String) -> JSONTree {
        [
            "action": .text("http"), "label": .text(say("Seen")), "url": .text(url), "method": .text("POST"),
            "clear": .boolean(true),
        ]
    }

    var isBulletin: Bool { self["title"] != nil && kind != JointReminder.kind }
    private var mark: String { sign.emoji + " " }

    private var sign: (emoji: String, name: String) {
        if isBulletin { return ("📋", "clipboard") }
        if end != nil { return endedBecause == .recovered ? ("✅", "white_check_mark") : ("ℹ️", "information_source") }
        return priority == .high ? ("🚨", "rotating_light") : ("⚠️", "warning")
    }

    /// The details and the links. If only one link fits, it is the one that acknowledges.
    private func footer(bytesMax: Int) -> String {
        let choices = [linkLines[...], linkLines.suffix(1), linkLines.prefix(1)]
        let texts = choices.map { "\n" + ([details] + $0).joined(separator: "\n") }
        return texts.first { $0.utf8.count <= bytesMax } ?? "\n" + details
    }

    /// Slack's mentions and links are in angle brackets. It reads a bare `@everyone` only with `link_names`.
    fileprivate var slack: JSONTree {
        let text = (mark + news.cut(toBytes: 2_000) + footer(bytesMax: 1_990)).unicodeScalars.map { scalar in
            ["&": "&amp;", "<": "&lt;", ">": "&gt;"][scalar] ?? String(scalar)
        }
        return [
            "text": .text(text.joined()), "mrkdwn": .boolean(false), "unfurl_links": .boolean(false),
            "unfurl_media": .boolean(false),
        ]
    }

    /// Discord has no plain text, but a backslash disarms any punctuation. Flag 4 suppresses previews of links.
    fileprivate var discord: JSONTree {
        let contentMax = 2_000
        let tail = footer(bytesMax: 1_500)
        let plain = Array(news.unicodeScalars)
        let escaped = plain.indices.map { index in
            let isScheme = plain[index] == ":" && plain[index...].starts(with: "://".unicodeScalars)
            return (isScheme || "\\*_~`|<>[]#@".unicodeScalars.contains(plain[index]) ? "\\" : "")
                + String(plain[index])
        }
        return [
            "content": .text((mark + escaped.joined()).cut(toBytes: contentMax - tail.utf8.count) + tail),
            "allowed_mentions": ["parse": .array([])], "flags": .number(4),
        ]
    }

    /// Even in plain text Telegram finds mentions, commands and links, except within code. Offsets count UTF-16.
    fileprivate func telegram(chat: String) -> JSONTree {
        let entitiesMax = 50
        let head = mark + news.cut(toBytes: 2_000)
        var (entities, offset) = ([JSONTree](), 0)
        for word in head.utf16.split(omittingEmptySubsequences: false, whereSeparator: { $0 == 0x20 || $0 == 0x0A }) {
            defer { offset += word.count + 1 }
            let text = String(decoding: word, as: UTF16.self)
            let isLive = text.utf8.contains { "@#".utf8.contains($0) } || text.hasPrefix("/") || text.contains("://")
            if isLive { entities.append(Self.code(from: offset, count: word.count)) }
        }
        if entities.count > entitiesMax { entities = [Self.code(from: 0, count: head.utf16.count)] }
        return [
            "chat_id": .text(chat), "text": .text(head + footer(bytesMax: 2_000)), "entities": .array(entities),
            "link_preview_options": ["is_disabled": .boolean(true)], "disable_notification": .boolean(end != nil),
        ]
    }

    private static func code(from offset: Int, count: Int) -> JSONTree {
        ["type": .text("code"), "offset": .number(Double(offset)), "length": .number(Double(count))]
    }

    fileprivate func pagerDuty(routingKey: String) -> JSONTree {
        let severity = isBulletin ? "info" : priority == .high ? "critical" : priority == .medium ? "error" : "warning"
        let payload: JSONTree = [
            "summary": .text(sentence.cut(toBytes: 1_024)), "source": .text(kind == "fleet" ? "fleet" : device),
            "severity": .text(severity), "timestamp": .text(start.description),
            "component": self["type"].map(JSONTree.text), "group": self["place"].map(JSONTree.text),
            "class": .text(kind), "custom_details": ["alarm": .text(id), "details": .text(details)],
        ]
        return [
            "routing_key": .text(routingKey), "event_action": .text(end == nil ? "trigger" : "resolve"),
            "dedup_key": .text(id.utf8.count <= 255 ? id : digest), "payload": payload, "client": .text("Starling"),
            "links": buttons.isEmpty ? nil : .array(buttons.map { ["href": .text($0.url), "text": .text($0.label)] }),
        ]
    }

    var buttons: [(label: String, url: String)] {
        [(isBulletin ? say("Open") : say("Open the alarm"), link), (say("Acknowledge"), acknowledgeLink)].compactMap {
            label, url in url.map { (label, $0) }
        }
    }

    /// A `TextBlock` would read names as Markdown, which a `RichTextBlock` of version 1.2 does not.
    fileprivate var teams: JSONTree {
        func block(_ text: String, weight: String = "Default", color: String = "Default") -> JSONTree {
            // Cards expand `{{DATE(…)}}` and `{{TIME(…)}}`.
            let plain = text.cut(toBytes: 3_000).split(separator: "{{", omittingEmptySubsequences: false)
            let run: JSONTree = [
                "type": .text("TextRun"), "text": .text(plain.joined(separator: "{ { ")), "weight": .text(weight),
                "color": .text(color),
            ]
            return ["type": .text("RichTextBlock"), "inlines": .array([run])]
        }
        let color =
            end != nil ? (endedBecause == .recovered ? "Good" : "Default") : priority == .high ? "Attention" : "Warning"
        let card: JSONTree = [
            "$schema": .text("http://adaptivecards.io/schemas/adaptive-card.json"), "type": .text("AdaptiveCard"),
            "version": .text("1.2"),
            "body": .array([block(title, weight: "Bolder", color: color), block(sentence), block(details)]),
            "actions": .array(
                buttons.map { ["type": .text("Action.OpenUrl"), "title": .text($0.label), "url": .text($0.url)] }),
        ]
        let attachment: JSONTree = [
            "contentType": .text("application/vnd.microsoft.card.adaptive"), "contentUrl": .null, "content": card,
        ]
        return ["type": .text("message"), "attachments": .array([attachment])]
    }

    /// The id of a messaging service is `MG` and hexadecimal digits. Any other word is a sender's name.
    fileprivate func twilio(to: String, from: String) -> [UInt8] {
        let isService = from.hasPrefix("MG") && from.count > 2 && from.dropFirst(2).allSatisfy(\.isHexDigit)
        let fields = [("To", to), (isService ? "MessagingServiceSid" : "From", from), ("Body", sms)]
        return ReceiverRequest.body(ofForm: fields)
    }
}
