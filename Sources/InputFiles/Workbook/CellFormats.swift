import Telemetry

/// Turns the stored content of a workbook's cell into the text that it stands for.
struct CellFormats {
    private enum Style { case number, percent, date, time }

    /// The formats that need no code (ECMA-376, part 1, 18.8.30), with those of East Asia.
    private static let builtInDates = Set([14...17, 27...31, 36...36, 50...58].joined())
    private static let builtInTimes = Set([18...22, 32...35, 45...45, 47...47].joined())
    private static let builtInPercents: Set = [9, 10]
    /// The number of 1 January 1970, for each start of the count.
    private static let epochDay = 25_569.0
    private static let epochDayFrom1904 = 24_107.0
    /// Up to the year 9000 and more.
    private static let days = 0.0..<2_900_000.0

    var countsFrom1904 = false
    /// The texts that cells name by their number.
    var texts: [String] = []
    /// The code of each number format that the workbook defines.
    var codes: [String: String] = [:]
    private var styles: [Style] = []

    mutating func addStyle(format: String) {
        let number = Int(format) ?? 0
        let builtIn: Style =
            Self.builtInDates.contains(number)
            ? .date
            : Self.builtInTimes.contains(number) ? .time : Self.builtInPercents.contains(number) ? .percent : .number
        styles.append(codes[format].map(Self.style(of:)) ?? builtIn)
    }

    private static func style(of code: String) -> Style {
        let literals = #/"[^"]*"|[\\_*].|\[[^\]]*\]/#
        let code = code.lowercased()
        // Elapsed time, as in `[h]:mm`, is a measurement.
        guard !code.contains(#/\[[hms]+\]/#) else { return .number }
        let letters = code.replacing(literals, with: "").replacing("standard", with: "")
        if letters.contains("%") { return .percent }
        return letters.contains(where: "hs".contains)
            ? .time : letters.contains(where: "dmy".contains) ? .date : .number
    }

    /// Beside texts with a decimal comma, `1.234` would pass for a thousand.
    private static func unambiguous(_ number: String) -> String {
        number.utf8.dropLast(3).last == UInt8(ascii: ".") && !number.contains(where: \.isLetter) ? number + "0" : number
    }

    /// - Returns: nil if the cell names a text that the workbook lacks.
    func text(of content: String, type: String?, style: Int) -> String? {
        if type == "s" { return Int(content).flatMap { texts.indices.contains($0) ? texts[$0] : nil } }
        guard type ?? "n" == "n", let number = Double(content) else { return content }
        let style = styles.indices.contains(style) ? styles[style] : .number
        if style == .percent { return Self.unambiguous("\(Double("\(number)e2") ?? number * 100)") + " %" }
        guard style != .number, Self.days.contains(number) else { return Self.unambiguous(content) }
        if style == .time, (number * 86_400_000).rounded() == 86_400_000 { return "24:00:00" }
        let days = number - (countsFrom1904 ? Self.epochDayFrom1904 : Self.epochDay)
        let milliseconds = Int64((days * 86_400_000).rounded())
        let parts = Instant(microseconds: milliseconds * 1_000).description.dropLast().split(separator: "T")
        if number < 1, style == .time { return String(parts[1]) }
        return style == .date && days == days.rounded() ? String(parts[0]) : parts.joined(separator: " ")
    }
}
