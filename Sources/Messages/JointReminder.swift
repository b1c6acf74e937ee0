import Formats
package import Telemetry

/// Makes one message of several reminders. It has each alarm's own sentence, and one link for the alarms that it names.
enum JointReminder {
    static let kind = "reminder"

    /// The sizes that a form does not cut: of all sentences, of the link, and of both together.
    struct Room {
        var textBytesMax = 1_800
        var linkBytesMax = 1_800
        var bytesMax = Int.max
    }

    /// The size of one sentence.
    private static let lineBytesMax = 400
    fileprivate static let shortBytesMax = 1_400
    /// What the title and the count of the other alarms may take.
    fileprivate static let frameBytesMax = 100

    /// - Parameter count: The number of all alarms, of which `messages` are the most urgent.
    static func body(of messages: [AlertMessage], count: Int, room: Room, at now: Instant) -> JSONTree {
        guard let first = messages.first else { return .null }
        var (lines, link) = ([first.sentence.cut(toBytes: lineBytesMax)], first.acknowledgeLink)
        for message in messages.dropFirst() {
            let line = message.sentence.cut(toBytes: lineBytesMax)
            let token = message.acknowledgeLink?.split { $0 == "/" || $0 == "=" }.last.map { "~\($0)" } ?? ""
            let textBytes = (lines + [line]).joined(separator: "\n").utf8.count
            let linkBytes = (link?.utf8.count ?? 0) + token.utf8.count
            guard textBytes <= room.textBytesMax, linkBytes <= room.linkBytesMax, textBytes + linkBytes <= room.bytesMax
            else { break }
            lines.append(line)
            link? += token
        }
        let say = first.say
        if count > lines.count { lines.append("…" + say(" and \(count - lines.count) more")) }
        let page = first.link.map { "\($0.prefix { $0 != "#" })#/" }
        return [
            "id": .text("*/" + kind), "kind": .text(kind), "occasion": .text(kind), "start": .text(now.description),
            "priority": .text(first.priority.name), "title": .text(say("\(count) alarms, still not seen")),
            "finding": ["text": .text(lines[0])], "lines": .array(lines.dropFirst().map(JSONTree.text)),
            "url": page.map(JSONTree.text), "acknowledge_url": link.map(JSONTree.text),
        ]
    }
}

extension ReceiverAddress.Form {
    /// Reads the body of a request: an alert, an array of alerts, or a joint reminder.
    package func messages(in body: [UInt8], clock: LocalClock, language: Language, at now: Instant) -> [AlertMessage] {
        func read(_ body: [UInt8]) -> [AlertMessage] { AlertMessage.all(in: body, clock: clock, language: language) }
        guard isRead, let tree = JSONTree(parsing: body[...]), let reminders = tree["reminders"],
            case .number(let number) = tree["count"], let count = Int(exactly: number)
        else { return read(body) }
        return read(JointReminder.body(of: read(reminders.bytes), count: count, room: room, at: now).bytes)
    }

    private var room: JointReminder.Room {
        let frame = JointReminder.frameBytesMax
        return switch self {
        case .twilio, .sms, .discord: .init(bytesMax: JointReminder.shortBytesMax)
        case .pushover:
            .init(textBytesMax: PushoverMessage.sentenceBytesMax - frame, linkBytesMax: PushoverMessage.urlBytesMax)
        case .call: .init(textBytesMax: VoiceCall.speechBytesMax - frame)
        default: .init()
        }
    }
}
