/// Finds words in the heading of a time that may name a zone.
enum ZoneWords {
    /// Words in capitals that end like the abbreviation of a zone.
    private static let others = Set("START LAST FIRST NEXT SET UNIT EVENT POINT INPUT SHIFT TEXT TEST DAT OUT".words)
    /// Abbreviations that do not end with a T.
    private static let irregular = Set("MSK WIB WITA".words)
    /// What brackets say about a time besides its zone, in lower case.
    private static let descriptions = Set(
        "iso rfc unix epoch utc gmt sec seconds milliseconds ms us ns min hour hours h start end begin format date time"
            .words)

    /// - Returns: nil if nothing in the heading looks like a zone.
    static func unclear(in heading: String) -> String? {
        let words = heading.split { !$0.isLetter }.map(String.init)
        if let word = words.first(where: isAbbreviation) ?? words.first(where: { $0.lowercased() == "local" }) {
            return word
        }
        let bracketed = heading.drop { $0 != "(" && $0 != "[" }.dropFirst().prefix { $0 != ")" && $0 != "]" }
        let isPlace = bracketed.split { !$0.isLetter }.contains { word in
            word.first?.isUppercase == true && !descriptions.contains(word.lowercased())
                && !word.lowercased().allSatisfy("ymdhstjafpz".contains)
        }
        return isPlace ? String(bracketed) : nil
    }

    private static func isAbbreviation(_ word: String) -> Bool {
        guard word == word.uppercased(), word.allSatisfy(\.isASCII) else { return false }
        return TimeScanner.isZoneAbbreviation(word) || irregular.contains(word)
            || (3...5).contains(word.count) && word.last == "T" && !others.contains(word) && !word.hasPrefix("DD")
    }
}
