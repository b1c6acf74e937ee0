/// Decides what `1,234` means from the other numbers of its column, or else of its file.
struct DecimalSearch {
    typealias Mark = HistoryOptions.DecimalMark

    private struct Evidence {
        var hasPoint = false
        var hasComma = false

        var only: Mark? { hasPoint == hasComma ? nil : hasPoint ? .point : .comma }

        func has(_ mark: Mark?) -> Bool { mark == .point ? hasPoint : hasComma }

        mutating func add(_ mark: Mark) { if mark == .point { hasPoint = true } else { hasComma = true } }
    }

    private struct Column {
        var seen = Evidence()
        /// The first ambiguous numbers that were read in each way.
        var asDecimal: (number: CellNumber, line: Int)?
        var asThousands: (number: CellNumber, line: Int)?
    }

    /// Whether `1.234` has a decimal point unless the file shows otherwise.
    var assumesPoint = false
    private let given: Mark?
    private var file = Evidence()
    private var columns: [Column] = []

    init(given: Mark?) { self.given = given }

    var description: String? { (given ?? file.only).map { "decimal \($0.rawValue)" } }

    mutating func widen(to count: Int) { columns += repeatElement(Column(), count: max(0, count - columns.count)) }

    /// - Returns: false if the number contradicts the mark that the user gave.
    @inline(__always)
    mutating func learn(_ number: CellNumber, column: Int) -> Bool {
        guard let mark = number.mark, !number.isAmbiguous else { return true }
        file.add(mark)
        columns[column].seen.add(mark)
        return given == nil || given == mark
    }

    /// - Returns: nil while the number is ambiguous.
    @inline(__always)
    mutating func value(_ number: CellNumber, column: Int, line: Int) -> Double? {
        guard number.isAmbiguous else { return number.value }
        let seen = columns[column].seen
        let assumed: Mark? = assumesPoint && number.mark == .point ? .point : nil
        guard let mark = given ?? (seen.has(number.mark) ? number.mark : seen.only) ?? file.only ?? assumed else {
            return nil
        }
        if mark == number.mark {
            if columns[column].asDecimal == nil { columns[column].asDecimal = (number, line) }
            return number.value
        }
        if columns[column].asThousands == nil { columns[column].asThousands = (number, line) }
        return (number.value * 1000).rounded()
    }

    /// - Throws: If later rows contradict the way in which a number was read.
    func check() throws {
        guard given == nil else { return }
        for column in columns {
            if let (number, line) = column.asThousands, column.seen.has(number.mark) {
                throw Self.question(number, line: line)
            }
            if let (number, line) = column.asDecimal, let mark = column.seen.only ?? file.only, mark != number.mark {
                throw Self.question(number, line: line)
            }
        }
    }

    static func question(_ number: CellNumber, line: Int) -> HistoryProblem {
        let whole = String(Int((number.value * 1000).rounded()))
        let (sign, own, other) = number.mark == .comma ? (",", "comma", "point") : (".", "point", "comma")
        return HistoryProblem(
            line: line,
            "the number \(whole.dropLast(3))\(sign)\(whole.suffix(3)) is ambiguous, and the other rows do not decide: pass "
                + "--decimal \(own) to read it as \(number.value), or --decimal \(other) to read it as \(whole)")
    }
}
