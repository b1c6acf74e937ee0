package import Telemetry

/// The request bodies of the services that take alerts over HTTP. The limits are those of each service's documentation.
extension ReceiverAddress.Form {
    /// The pause between two messages that keeps a sender within the service's rate, in microseconds.
    package var spacing: Int64 {
        switch self {
        case .webhook, .alertmanager: 0
        case .pagerduty, .discord, .mail: 500_000
        case .slack, .telegram, .ntfy: 1_000_000
        }
    }

    /// Alertmanager keeps alerts in memory, and only until their `endsAt`.
    package var forgets: Bool { if case .alertmanager = self { true } else { false } }

    /// - Returns: nil without a message, and for the forms that are no JSON made from words.
    package func body(of messages: [AlertMessage], at now: Instant) -> [UInt8]? {
        guard let message = messages.first else { return nil }
        let tree: JSONTree? =
            switch self {
            case .webhook, .mail: nil
            case .alertmanager(let labels): .array(messages.map { $0.alertmanager(labels: labels, at: now) })
            case .ntfy(let topic): message.ntfy(topic: topic)
            case .slack: message.slack
            case .discord: message.discord
            case .telegram(let chat): message.telegram(chat: chat)
            case .pagerduty(let key): message.pagerDuty(routingKey: key)
            }
        return tree?.bytes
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
    private static let testFiringFor: Int64 = 300_000_000

    /// The labels identify the alert, so everything that can change is an annotation.
    fileprivate func alertmanager(labels: [String: String], at now: Instant) -> JSONTree {
        let own = [
            "alertname": "Starling" + kind.prefix(1).uppercased() + kind.dropFirst(), "alarm": id,
            "device": self["device_id"] ?? "", "type": self["type"] ?? "",
        ]
        var annotations = ["summary": sentence, "description": details, "priority": priority.name]
        for key in ["device_name", "place", "type_name", "unit"] { annotations[key] = self[key] }
        // A device's clock may be ahead, and Alertmanager resolves only at an end that has passed.
        let startsAt = min(start, now)
        let expiry = now.advanced(byMicroseconds: kind == Self.testKind ? Self.testFiringFor : Self.firingFor)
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
        let title = title.split(separator: "=?", omittingEmptySubsequences: false).joined(separator: "= ?")
        return [
            "topic": .text(topic), "sequence_id": .text(digest), "title": .text(title.cut(toBytes: 250)),
            "message": .text(sentence.cut(toBytes: 3_000) + "\n" + details),
            "priority": .number(end != nil ? 2 : 3 + Double(priority.rawValue)),
            "tags": .array([.text(end != nil ? "white_check_mark" : priority == .high ? "rotating_light" : "warning")]),
            "click": link.map(JSONTree.text),
        ]
    }

    private var mark: String { end != nil ? "✅ " : priority == .high ? "🚨 " : "⚠️ " }
    private var footer: String { "\n" + details + (link.map { "\n" + $0 } ?? "") }

    /// Slack's mentions and links are in angle brackets. It reads a bare `@everyone` only with `link_names`.
    fileprivate var slack: JSONTree {
        let text = (mark + sentence.cut(toBytes: 3_000) + footer).unicodeScalars.map { scalar in
            ["&": "&amp;", "<": "&lt;", ">": "&gt;"][scalar] ?? String(scalar)
        }
        return ["text": .text(text.joined()), "mrkdwn": .boolean(false), "unfurl_links": .boolean(false)]
    }

    /// Discord has no plain text, but a backslash disarms any punctuation. Flag 4 suppresses previews of links.
    fileprivate var discord: JSONTree {
        let contentMax = 2_000
        let tail = footer.utf8.count > contentMax / 2 ? "\n" + details : footer
        let plain = Array(sentence.unicodeScalars)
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
        let head = mark + sentence.cut(toBytes: 2_000)
        var (entities, offset) = ([JSONTree](), 0)
        for word in head.utf16.split(separator: 0x20, omittingEmptySubsequences: false) {
            defer { offset += word.count + 1 }
            let text = String(decoding: word, as: UTF16.self)
            let isLive = text.utf8.contains { "@#".utf8.contains($0) } || text.hasPrefix("/") || text.contains("://")
            if isLive { entities.append(Self.code(from: offset, count: word.count)) }
        }
        if entities.count > entitiesMax { entities = [Self.code(from: 0, count: head.utf16.count)] }
        return [
            "chat_id": .text(chat), "text": .text(head + footer), "entities": .array(entities),
            "link_preview_options": ["is_disabled": .boolean(true)], "disable_notification": .boolean(end != nil),
        ]
    }

    private static func code(from offset: Int, count: Int) -> JSONTree {
        ["type": .text("code"), "offset": .number(Double(offset)), "length": .number(Double(count))]
    }

    fileprivate func pagerDuty(routingKey: String) -> JSONTree {
        let severity = priority == .high ? "critical" : priority == .medium ? "error" : "warning"
        let payload: JSONTree = [
            "summary": .text(sentence.cut(toBytes: 1_024)), "source": .text(kind == "fleet" ? "fleet" : device),
            "severity": .text(severity), "timestamp": .text(start.description),
            "component": self["type"].map(JSONTree.text), "group": self["place"].map(JSONTree.text),
            "class": .text(kind), "custom_details": ["alarm": .text(id), "details": .text(details)],
        ]
        return [
            "routing_key": .text(routingKey), "event_action": .text(end == nil ? "trigger" : "resolve"),
            "dedup_key": .text(id.utf8.count <= 255 ? id : digest), "payload": payload, "client": .text("Starling"),
            "links": link.map { .array([["href": .text($0), "text": .text("Open the alarm")]]) },
        ]
    }
}
