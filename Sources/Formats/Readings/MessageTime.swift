import CSimdjson
import Telemetry

/// The parsed timestamp of a message.
enum MessageTime {
    case given(Instant)
    /// Omitted or null, as sent by devices without a clock. The time of receipt is used.
    case missing
    /// Why the message is refused.
    case bad(TimeFault)

    init(_ value: starling_json_value, receivedAt: Instant) {
        switch value.kind {
        case .absent, .null:
            self = .missing
        case .number:
            self.init(epoch: value.number, receivedAt: receivedAt)
        case .text:
            let text = UnsafeBufferPointer(start: value.text, count: Int(value.text_count))
            if let instant = Instant(rfc3339: text) {
                self.init(checking: instant, receivedAt: receivedAt)
            } else {
                self.init(unusual: text, receivedAt: receivedAt)
            }
        case .infinite:
            self = .bad(.ahead)
        case .boolean, .broken_text, .array, .object, .not_finite:
            self = .bad(.kind)
        }
    }

    /// The slow path for rare formats, kept out of line so that the common case stays cheap.
    @inline(never)
    private init(unusual text: UnsafeBufferPointer<UInt8>, receivedAt: Instant) {
        if let instant = Instant(iso8601: text) {
            self.init(checking: instant, receivedAt: receivedAt)
        } else if let number = Instant.epochNumber(text) {
            self.init(epoch: number, receivedAt: receivedAt)
        } else {
            self = .bad(Instant.lacksOffset(text) ? .withoutOffset : .unreadable)
        }
    }

    private init(epoch number: Double, receivedAt: Instant) {
        if let instant = Instant(epoch: number) {
            self.init(checking: instant, receivedAt: receivedAt)
        } else {
            self = .bad(number < 0 ? .early : .ahead)
        }
    }

    init(checking instant: Instant, receivedAt: Instant) {
        if instant < ReadingParser.earliestTime {
            self = .bad(.early)
        } else if instant > receivedAt.advanced(byMicroseconds: ReadingParser.futureMicrosecondsMax) {
            self = .bad(.ahead)
        } else {
            self = .given(instant)
        }
    }
}

/// Remembers the last timestamp of a body, because a gateway gives one to all the messages of a poll.
struct RepeatedTime {
    private static let wordsCount = 4
    private static let bytes = 8...8 * wordsCount

    private var text = SIMD4<UInt64>.zero
    private var count = 0
    private var time = MessageTime.missing

    mutating func time(of value: starling_json_value, receivedAt: Instant) -> MessageTime {
        let count = Int(value.text_count)
        guard value.kind == .text, Self.bytes.contains(count), let start = UnsafeRawPointer(value.text) else {
            return MessageTime(value, receivedAt: receivedAt)
        }
        var text = SIMD4<UInt64>.zero
        for word in 0..<Self.wordsCount {
            text[word] = start.loadUnaligned(fromByteOffset: min(8 * word, count - 8), as: UInt64.self)
        }
        if text != self.text || count != self.count {
            (self.text, self.count, time) = (text, count, MessageTime(value, receivedAt: receivedAt))
        }
        return time
    }
}

/// Why a time is refused.
enum TimeFault {
    case unreadable
    /// The timestamp has no UTC offset, so its time zone is unknown.
    case withoutOffset
    /// The timestamp is neither a string nor a number.
    case kind
    case early
    case ahead

    /// The error text, built only when the fault is reported.
    func reason(of value: starling_json_value) -> String {
        switch self {
        case .unreadable:
            "must be RFC 3339 like 2026-11-22T15:04:05Z, or a number of seconds since 1970"
        case .withoutOffset:
            "has no time zone: end it with Z if it is UTC, else with an offset like +01:00 (RFC 3339)"
        case .kind:
            "must be a string in RFC 3339 or a number, not \(value.kind.noun)"
        case .early:
            "is before 2000\(Self.number(value)): set the device's clock, or leave the timestamp out to get the time of receipt"
        case .ahead:
            "is more than 5 minutes ahead of this node's clock\(Self.number(value)): set the device's clock, or leave the "
                + "timestamp out"
        }
    }

    /// Explains how a number was interpreted, because a misdetected unit looks like a wrong clock.
    private static func number(_ value: starling_json_value) -> String {
        let text = UnsafeBufferPointer(start: value.text, count: Int(value.text_count))
        guard let number = value.kind == .number ? value.number : Instant.epochNumber(text) else { return "" }
        return ", read as \(EpochUnit(of: number)) since 1970" + (Instant(epoch: number).map { " (\($0))" } ?? "")
    }
}

extension starling_json_kind {
    /// The kind's name in errors such as "must be a string, not …".
    var noun: String {
        switch self {
        case .absent: "nothing"
        case .null: "null"
        case .boolean: "a boolean"
        case .number, .infinite: "a number"
        case .not_finite: "'nan' or 'inf'"
        case .text, .broken_text: "a string"
        case .array: "an array"
        case .object: "an object"
        }
    }
}
