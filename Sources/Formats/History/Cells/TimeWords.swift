/// Rewrites the words in a date and time as the signs that `TimeScanner` reads.
enum TimeWords {
    private static let signs: [String: String] = [
        "年": "/", "月": "/", "日": " ", "년": "/", "월": "/", "일": " ", "时": ":", "時": ":", "分": ":", "秒": "", "h": ":",
        "at": "", "de": "", "um": "", "à": "", "kl": "", "klo": "", "г": "",
    ]
    private static let halvesOfDay: [String: String] = [
        "上午": "AM", "下午": "PM", "午前": "AM", "午後": "PM", "오전": "AM", "오후": "PM", "πμ": "AM", "μμ": "PM",
    ]

    static func rewritten(_ text: String) -> String {
        var (result, half, rest) = ("", "", text[...])
        while let first = rest.first {
            let run = rest.prefix { $0.isLetter == first.isLetter }
            rest = rest[run.endIndex...]
            let word = String(run)
            if let found = halvesOfDay[word] { half = found } else { result += signs[word] ?? word }
        }
        if result.last == ":", text.last != ":" { result.removeLast() }
        return (result + " " + half).tidied
    }
}
