/// Turns the words in which devices report states into numbers (docs/develop/decisions/0045).
///
/// The word alone decides its number, so all nodes agree without the store. Readings bear these numbers: never change them.
package enum StateWord {
    /// Maximum number of states of one series, beside those that a register map or a limit names.
    package static let countMax = 32
    package static let bytesMax = 32
    /// What `isValid` demands, worded to follow the name of a field.
    package static let rule = "must be a text of 1 to \(bytesMax) bytes without control characters"

    /// The codes are whole numbers that a double holds exactly and that no sensor measures.
    private static var codes: Range<Double> { 9e15..<9.001e15 }
    /// A longer phrase is free text, and a name with more digits is an id.
    private static let partsMax = 3
    private static let digitsMax = 2

    private static let pairs: [String: Double] = {
        let ones = """
            on true yes open opened leak wet alarm abnormal trigger triggered detected motion occupied active enable \
            enabled online connected locked home above_horizon
            """
        let zeros = """
            off false no close closed normal no_leak dry untriggered clear no_motion vacant unoccupied inactive disable \
            disabled offline disconnected unlocked not_home below_horizon
            """
        let all = ones.split(separator: " ").map { ($0, 1.0) } + zeros.split(separator: " ").map { ($0, 0.0) }
        return Dictionary(all.map { (String($0), $1) }) { first, _ in first }
    }()

    private static let pairsByCode = Dictionary(pairs.map { (code(of: $0.key), $0.value) }) { first, _ in first }

    /// The state of a series such as `temperature.state` while `temperature` has numbers.
    package static let measuring = "ok"
    private static let suffix = "state"

    /// The series that takes the words which arrive among a metric's numbers; nil if its name is too long.
    package static func sibling(of metric: Metric) -> Metric? { metric.sibling(suffix) }

    /// The metric of which this one could be the `sibling`.
    package static func origin(of metric: Metric) -> Metric? {
        let family = (metric.family ?? metric).text.utf8
        guard family.reversed().starts(with: ".\(suffix)".utf8.reversed()) else { return nil }
        let bytes = Array(family.dropLast(suffix.utf8.count + 1)) + metric.text.utf8.dropFirst(family.count)
        return Metric(String(decoding: bytes, as: UTF8.self))
    }

    /// 1 or 0 for a word of a pair that has a code because another word of its series has that number. Any other
    /// value stays as it is.
    package static func level(of value: Double) -> Double { isCode(value) ? pairsByCode[value] ?? value : value }

    /// Whether a value stands for a word that has no opposite.
    @inline(__always) package static func isCode(_ value: Double) -> Bool { codes.contains(value) }

    package static func hasCode(from low: Double, through high: Double) -> Bool {
        low < codes.upperBound && high >= codes.lowerBound
    }

    package static func code(of word: String) -> Double {
        let hash = SeededGenerator.mixed(FNV1a.hash(key(of: word)))
        return codes.lowerBound + Double(hash % UInt64(codes.upperBound - codes.lowerBound))
    }

    /// 1 or 0 for a word of a known pair, otherwise its code.
    package static func number(of word: String) -> Double { pairs[key(of: word)] ?? code(of: word) }

    package static func isOfPair(_ word: String) -> Bool { pairs[key(of: word)] != nil }

    /// The spelling by which words are compared.
    package static func key(of word: String) -> String {
        String(word.lowercased().map { $0 == " " || $0 == "-" ? "_" : $0 })
    }

    /// Whether a sender may call the text a state.
    package static func isValid(_ text: String) -> Bool { text.utf8.count <= bytesMax && Metric(text) != nil }

    /// Whether a text is a state although nobody has called it one.
    package static func looksLikeState(_ text: String) -> Bool {
        isValid(text) && text.utf8.count > 1 && text.first?.isLetter == true
            && text.allSatisfy { $0.isLetter || $0.isNumber || " _-/+".contains($0) }
            && text.count(where: \.isNumber) <= digitsMax && text.split(separator: " ").count <= partsMax
    }
}

extension Metric {
    /// The metric with a suffix on its family; nil if that is too long.
    package func sibling(_ suffix: String) -> Metric? {
        let family = family ?? self
        let instance = String(decoding: text.utf8.dropFirst(family.text.utf8.count), as: UTF8.self)
        return Metric("\(family).\(suffix)\(instance)")
    }
}
