package import Telemetry

/// Reads payloads as devices write them.
extension JSONTree {
    /// A longer payload is no single value.
    private static let plainBytesMax = 256

    /// Reads JSON, or a bare number or word.
    /// - Returns: nil for broken JSON, binary data and long texts.
    package init?(payload: [UInt8]) {
        // Firmware in C often sends the string's terminator too.
        func isPadding(_ byte: UInt8) -> Bool { byte == 0 || " \t\r\n".utf8.contains(byte) }
        var bytes = payload.drop(while: isPadding)
        while bytes.last.map(isPadding) == true { bytes.removeLast() }
        if let first = bytes.first, first == 0xEF || "{[\"".utf8.contains(first) {
            self.init(parsing: bytes)
            return
        }
        guard bytes.count <= Self.plainBytesMax, let text = String(validating: bytes, as: UTF8.self) else { return nil }
        switch text.lowercased() {
        case "true": self = .boolean(true)
        case "false": self = .boolean(false)
        default: self = ValueText.isBlank(text) ? .null : Self.decimal(text).map(JSONTree.number) ?? .text(text)
        }
    }

    static func decimal(_ text: String) -> Double? {
        guard text.utf8.allSatisfy("0123456789+-.eE".utf8.contains), let number = Double(text) else { return nil }
        return number.isFinite ? number : nil
    }

    /// A number, also in quotes.
    package var number: Double? { if case .number(let number) = self { number } else { text.flatMap(Self.decimal) } }

    /// A scalar as a word in lower case, for comparing payloads with the words of a config.
    package var word: String? {
        switch self {
        case .boolean(let isOn): "\(isOn)"
        case .number(let number): "\(number)"
        case .text(let text): Self.decimal(text).map { "\($0)" } ?? text.lowercased()
        default: nil
        }
    }

    /// The number of scalars within the value.
    package var valuesCount: Int {
        switch self {
        case .object(let members): members.reduce(0) { $0 + $1.value.valuesCount }
        case .array(let items): items.reduce(0) { $0 + $1.valuesCount }
        default: 1
        }
    }

    /// A scalar as a person reads it in a list.
    var shown: String? {
        switch self {
        case .number(let number): AlarmLimit.short(number)
        case .boolean(let isOn): "\(isOn)"
        default: text
        }
    }
}

/// The time that a payload gives for its readings.
package enum PayloadTime: Hashable {
    case given(Instant)
    /// The payload has no time, or one without a zone.
    case missing
    /// `POST /data` would reject the time.
    case wrong

    package init(_ value: JSONTree?, receivedAt: Instant) {
        var instant: Instant?
        switch value {
        case nil, .null: self = .missing; return
        case .number(let number): instant = Instant(epoch: number)
        case .text(var text):
            if text.withUTF8(Instant.lacksOffset) { self = .missing; return }
            instant = Instant(iso8601: text) ?? text.withUTF8(Instant.epochNumber).flatMap(Instant.init(epoch:))
        default: break
        }
        let latest = receivedAt.advanced(byMicroseconds: ReadingParser.futureMicrosecondsMax)
        self = instant.flatMap { $0 >= ReadingParser.earliestTime && $0 <= latest ? .given($0) : nil } ?? .wrong
    }

    package var instant: Instant? { if case .given(let instant) = self { instant } else { nil } }
}
