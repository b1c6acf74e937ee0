import Foundation

/// Rewrites the cells of a maker's register list as a map spells them. It refuses a cell that can mean two things.
struct SheetSpelling {
    /// The headings of a column that says whether a register can be read or written.
    static let accessKeys = ["r/w", "rw", "r_/_w", "read/write", "access", "zugriff"]
    private static let writeOnly: Set = ["w", "wo", "write", "writeonly"]
    private static let numberKeys = ["scale", "offset", "no_value"]

    /// The marks that the sheet's numbers show to be decimal ones.
    private let marks: Set<Character>
    /// Spreadsheets separate cells by semicolons where the comma is the decimal mark.
    private let hasSemicolons: Bool

    init(of rows: [[String: String]], hasSemicolons: Bool) {
        let numbers = rows.flatMap { row in Self.numberKeys.compactMap { row[$0] } }.filter { !Self.mayBeThousands($0) }
        marks = Set(numbers.compactMap { $0.wholeMatch(of: /[-−+]?[0-9]*([.,])[0-9]+/)?.1.first })
        self.hasSemicolons = hasSemicolons
    }

    func rewritten(_ row: [String: String], line: Int) throws(MapError) -> [String: String] {
        if Self.accessKeys.contains(where: { Self.writeOnly.contains(row[$0]?.lowercased().filter(\.isLetter) ?? "") })
        {
            throw MapError("line \(line): this register can only be written: remove its row")
        }
        var row = row
        row["format"] = row["format"].map { ValueFormat(makersName: $0)?.rawValue ?? $0 }
        for key in Self.numberKeys {
            guard let text = row[key], Self.mayBeThousands(text) else { continue }
            guard let plain = withoutDoubt(text) else {
                throw MapError(
                    "line \(line): \(key) is '\(text)', whose mark may be decimal or part thousands: write it without trailing zeros or that mark"
                )
            }
            row[key] = plain
        }
        if let divisor = row["scale"]?.wholeMatch(of: /1? ?\/ ?(10{1,6})/).flatMap({ Double($0.1) }) {
            row["scale"] = "\(1 / divisor)"
        }
        try Self.moveFactor(in: &row, line: line)
        return row
    }

    private static func mayBeThousands(_ text: String) -> Bool {
        text.wholeMatch(of: /[-−+]?[1-9][0-9]{0,2}[.,][0-9]{3}/) != nil
    }

    private func withoutDoubt(_ text: String) -> String? {
        let mark: Character = text.contains(",") ? "," : "."
        if marks == [mark] { return text.replacing(",", with: ".") }
        if marks.count == 1 { return text.filter { $0 != mark } }
        return marks.isEmpty && mark == "." && !(hasSemicolons && text.hasSuffix("00")) ? text : nil
    }

    /// A unit such as `0.1V` holds the scale.
    private static func moveFactor(in row: inout [String: String], line: Int) throws(MapError) {
        guard let unit = row["unit"], let parts = unit.wholeMatch(of: /(0[.,]0*1|10*) ?([\p{L}°%℃].*)/),
            let factor = MapObject.number(String(parts.1))
        else { return }
        let scale = row["scale"].map(MapObject.number) ?? 1
        guard scale == 1 || scale == factor || factor == 1 else {
            throw MapError("line \(line): both the scale and the unit '\(unit.prefix(40))' have a factor: keep one")
        }
        if factor != 1 { row["scale"] = "\(factor)" }
        row["unit"] = String(parts.2)
    }
}

extension ValueFormat {
    /// Names without a width. Makers do not agree on that of `int`, `uint` and `long`.
    private static let names: [String: Self] = [
        "word": .u16, "uword": .u16, "ushort": .u16, "unsignedshort": .u16, "sword": .i16, "short": .i16,
        "signedshort": .i16, "dword": .u32, "udword": .u32, "udint": .u32, "sdword": .i32, "dint": .i32, "float": .f32,
        "real": .f32, "single": .f32, "double": .f64, "lreal": .f64,
    ]
    /// The letters beside a width, by the first letter of their format.
    private static let kinds: [String: Set<String>] = [
        "u": ["u", "uint", "intu", "unsigned", "unsignedint", "unsignedinteger", "uinteger", "word", "enum", "acc"],
        "i": ["i", "s", "int", "sint", "ints", "integer", "signed", "signedint", "signedinteger"],
        "f": ["f", "fp", "float", "real", "floatingpoint"],
    ]

    /// Reads `UINT16`, `s16`, `INT32U`, `32-bit float` and the like.
    init?(makersName name: String) {
        let text = name.lowercased().replacing(/ieee[ -]?754|_t$|bits?/, with: "").filter { $0.isLetter || $0.isNumber }
        let (letters, width) = (text.filter(\.isLetter), text.filter(\.isNumber))
        let kind = Self.kinds.first { $1.contains(letters) }?.key
        guard let format = Self.names[text] ?? kind.flatMap({ Self(rawValue: $0 + width) }) else { return nil }
        self = format
    }
}
