import Formats
package import Telemetry

/// What one attempt sends to a receiver over HTTP.
package struct ReceiverRequest: Sendable {
    package let url: String
    /// Nil for a GET, which has no body.
    package let contentType: String?
    package let body: [UInt8]

    fileprivate static let json = "application/json"
    fileprivate static let form = "application/x-www-form-urlencoded"

    static func body(ofForm fields: [(String, String)]) -> [UInt8] {
        Array(fields.map { "\($0)=\($1.percentEncoded)" }.joined(separator: "&").utf8)
    }
}

extension ReceiverAddress {
    /// The stored JSON as it is.
    package func request(posting body: [UInt8]) -> ReceiverRequest {
        ReceiverRequest(url: url, contentType: ReceiverRequest.json, body: body)
    }

    /// A GET, or for Alertmanager an alert that fires until `expiry`.
    package func heartbeat(until expiry: Instant) -> ReceiverRequest {
        guard case .alertmanager(let labels) = form else {
            return ReceiverRequest(url: url, contentType: nil, body: [])
        }
        let alert: JSONTree = [
            "labels": JSONTree(labels.merging(["alertname": "StarlingHeartbeat"]) { $1 }),
            "annotations": JSONTree(["summary": "Starling accepts, judges and stores readings."]),
            "endsAt": .text(expiry.description),
        ]
        return request(posting: JSONTree.array([alert]).bytes)
    }

    /// - Returns: nil without a message, and for webhooks and mail.
    package func request(telling messages: [AlertMessage], at now: Instant) -> ReceiverRequest? {
        guard case .sms(let template) = form else {
            guard let body = form.body(of: messages, at: now) else { return nil }
            return switch form {
            case .twilio, .call, .pushover: ReceiverRequest(url: url, contentType: ReceiverRequest.form, body: body)
            default: request(posting: body)
            }
        }
        guard let text = messages.first?.sms else { return nil }
        let contentType: String? =
            switch template {
            case .json: ReceiverRequest.json
            case .form: ReceiverRequest.form
            case nil: nil
            }
        return ReceiverRequest(
            url: SMSTemplate.filled(url, with: text), contentType: contentType, body: template?.body(with: text) ?? [])
    }

    /// Splits a list at its commas, except those within the JSON template of an SMS gateway.
    package static func entries(in list: String) -> [String] {
        var entries = [""]
        var (depth, isQuoted, isEscaped) = (0, false, false)
        for character in list {
            if depth == 0, character == "," {
                entries.append("")
                continue
            }
            if isQuoted {
                (isQuoted, isEscaped) = (isEscaped || character != "\"", !isEscaped && character == "\\")
            } else if depth > 0 {
                isQuoted = character == "\""
                depth += character == "{" ? 1 : character == "}" ? -1 : 0
            } else if character == "{", entries.last?.last == "#" {
                depth = 1
            }
            entries[entries.count - 1].append(character)
        }
        return entries.map { entry in
            String(entry.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
        }
    }
}
