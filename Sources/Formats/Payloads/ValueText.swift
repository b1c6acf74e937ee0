package import Telemetry

/// What a value that arrives as text means.
package enum ValueText: Hashable, Sendable {
    case number(Double, unit: String?)
    case word(String)
    /// The text is not stored, for this reason.
    case left(Rejection.Outcome, String)

    /// The rule for a sensor that says it has no value.
    package static let blank = ValueText.left(.dropped, "has no value")
    private static let description = ValueText.left(.dropped, "describes the sender or the message")
    private static let freeText = ValueText.left(
        .unread,
        "is free text, not a number or a state of up to three words: send one of those, or set its role to dropped")

    /// What senders publish for a sensor that has no value, in lower case.
    private static let blanks: Set = [
        "", "-", "--", "nan", "-nan", "inf", "-inf", "null", "n/a", "unknown", "unavailable", "undefined",
    ]
    /// More digits before the point make a serial number.
    private static let digitsMax = 13
    private static let codeBytesMax = 10

    /// In lower case, `none` is the calm state of an error, and in any other Python's word for no value.
    static func isBlank(_ text: String) -> Bool {
        text.utf8.count <= StateWord.bytesMax && (blanks.contains(text.lowercased()) || text == "None")
    }

    /// - Parameter key: The name under which the text arrived.
    package init(_ raw: String, key: String) {
        let text = raw.tidied
        if Self.isBlank(text) {
            self = Self.blank
        } else if text.utf8.count <= StateWord.bytesMax, StateWord.isOfPair(text) {
            self = .word(text)
        } else if KeyWords.isIdentity(key) {
            self = Self.description
        } else if Self.isCode(text), KeyWords.isFault(key) {
            self = .word(text)
        } else if let number = Self.number(in: text) {
            self = number
        } else if KeyWords.isDescription(key) || text.withBytes({ TimeScanner.time($0) }) != nil {
            self = Self.description
        } else {
            self = StateWord.looksLikeState(text) ? .word(text) : Self.freeText
        }
    }

    private static func isCode(_ text: String) -> Bool {
        text.utf8.count <= codeBytesMax && text.contains(where: \.isLetter)
            && text.allSatisfy { $0.isLetter || $0.isNumber || "-_".contains($0) }
    }

    /// Reads `-4.5`, `20.6 °C` and `21,5`.
    private static func number(in text: String) -> ValueText? {
        guard text.first.map({ $0.isNumber || "+-−.".contains($0) }) == true, !text.lowercased().contains("0x"),
            text.count(where: { $0 == "." }) <= 1, text.prefix(while: \.isNumber).count <= digitsMax,
            case .number(let number, let unit) = text.withBytes(CellNumber.read)
        else { return nil }
        guard number.isAmbiguous, number.mark == .comma else { return .number(number.value, unit: unit) }
        return .left(.unread, "has a comma that may separate thousands or decimals: send a decimal point")
    }

    /// The meaning of a JSON scalar.
    package init(_ value: JSONTree, key: String) {
        switch value {
        case .number(let number): self = .number(number, unit: nil)
        case .boolean(let isOn): self = .number(isOn ? 1 : 0, unit: nil)
        case .text(let text): self.init(text, key: key)
        case .null: self = Self.blank
        case .array, .object: self = .left(.unread, "is a list or an object: select one value of it")
        }
    }

    /// - Returns: nil for a text that is not stored.
    package func sample(of series: Series, at time: Instant?) -> Sample? {
        switch self {
        case .number(let value, let unit): Sample(series: series, value: value, time: time, labels: .init(unit: unit))
        case .word(let word): Sample(series: series, word: word, time: time)
        case .left: nil
        }
    }

    /// - Returns: nil for a text that is stored.
    package func rejection(of series: Series, sample: String?) -> Rejection? {
        guard case .left(let outcome, let reason) = self else { return nil }
        // A description may be a credential.
        let shown = outcome == .dropped ? nil : sample
        return Rejection(outcome, of: series.device, field: series.metric.text, reason: reason, sample: shown)
    }
}
