import Telemetry

/// The words that files have in place of one series' numbers. Only the last row shows whether they are states.
struct SeriesWords: Sendable {
    /// The number in the catalog under which these readings wait, apart from those with numbers.
    let number: Int
    let first: (word: String, line: Int)
    /// Whether the kind of file has series of text, so that a word which is left out is no fault.
    let isTextUsual: Bool
    /// Each word by the code that stands for it until a node gives it its number.
    private(set) var states: [Double: String] = [:]

    var isFreeText: Bool { states.count > StateWord.countMax }

    mutating func code(of word: String) -> Double {
        let code = StateWord.code(of: word)
        if !isFreeText, states[code] == nil { states[code] = word }
        return code
    }
}
