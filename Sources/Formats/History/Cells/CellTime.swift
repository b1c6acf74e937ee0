import Telemetry

/// A time as a cell spells it, before the order of its date and its zone are known.
struct CellTime {
    /// The three numbers of a date, in the order of the text.
    struct Date: Equatable {
        enum Form: UInt8 {
            /// Year, month and day.
            case certain
            case dotted
            case open
        }

        var first: Int16
        var second: Int16
        var third: Int16
        var form = Form.certain

        static var epoch: Date { Date(first: 1970, second: 1, third: 1) }

        var text: String { [first, second, third].map { ($0 < 10 ? "0" : "") + "\($0)" }.joined(separator: "/") }

        /// - Returns: Microseconds since 1970, or nil if there is no such day.
        func midnight(_ order: HistoryOptions.DateOrder) -> Int64? {
            var (year, month, day) =
                switch form == .certain ? .ymd : order {
                case .ymd: (first, second, third)
                case .dmy: (third, second, first)
                case .mdy: (third, first, second)
                }
            guard month <= 12, day <= 31 else { return nil }
            if year < 100 { year += year < 69 ? 2000 : 1900 }
            return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 20) { text in
                ("0000-00-00T00:00:00Z" as StaticString).withUTF8Buffer { _ = text.initialize(fromContentsOf: $0) }
                func put(_ pair: Int16, at index: Int) {
                    text[index] += UInt8(pair / 10)
                    text[index + 1] += UInt8(pair % 10)
                }
                put(year / 100, at: 0)
                put(year % 100, at: 2)
                put(month, at: 5)
                put(day, at: 8)
                return Instant(rfc3339: UnsafeBufferPointer(rebasing: text[..<20]))?.microseconds
            }
        }
    }

    enum Zone: UInt8 {
        case absent
        /// The offset is already subtracted from `microseconds`.
        case applied
        /// An abbreviation that several zones share, such as CST.
        case unclear
    }

    /// What a bare number means in a column of times.
    enum Numbers {
        /// Seconds or their fractions since 1970, for the years 2000 to 2099.
        case epoch
        case anyEpoch
        /// Days since 1899-12-30, as spreadsheets count.
        case serial
        /// `2026112018`, as weather services write an hour.
        case dateAndHour
    }

    static var hour: Int64 { 3_600_000_000 }
    static var day: Int64 { 24 * hour }
    /// The years 2000 to 2099.
    static var serialDays: Range<Double> { 36_526..<73_051 }
    private static var bytesCountMax: Int { 100 }

    /// Since the midnight of `date`.
    var microseconds: Int64
    var date = Date.epoch
    var zone = Zone.absent

    static func read(_ bytes: UnsafeBufferPointer<UInt8>, numbers: Numbers) -> CellTime? {
        guard !bytes.isEmpty, bytes.count <= bytesCountMax else { return nil }
        if let time = TimeScanner.time(bytes) { return time }
        if let number = CellNumber.plain(bytes) { return time(number.value, bytes.count, numbers) }
        if let time = Instant(iso8601: bytes) { return CellTime(microseconds: time.microseconds, zone: .applied) }
        let text = TableEncoding.text(of: bytes).narrowed.withoutFormula
        if let time = Instant(iso8601: String(text.map { $0 == "_" ? " " : $0 }) + "Z") {
            return CellTime(microseconds: time.microseconds)
        }
        if let number = Double(text) {
            // A spreadsheet that saves 1.79515E+12 has lost the hours and minutes.
            let isRounded = text.prefix { $0 != "E" && $0 != "e" }.count <= 7
            return isRounded && numbers == .epoch ? nil : time(number, bytes.count, numbers)
        }
        return TimeWords.rewritten(text).withBytes(TimeScanner.time)
            ?? (bytes.contains(where: \.isDigit) ? TimeSpan.start(of: text) : nil)
    }

    /// Reads a time of day without a date.
    static func clock(_ text: String) -> CellTime? {
        guard text.first?.isNumber == true else { return nil }
        let dated = "1970-01-01 " + text.narrowed
        return dated.withBytes(TimeScanner.time) ?? TimeSpan.start(of: dated)
    }

    private static func time(_ number: Double, _ length: Int, _ numbers: Numbers) -> CellTime? {
        if numbers == .dateAndHour {
            return length == 10 ? Int(exactly: number).flatMap { "\($0)00".withBytes(TimeScanner.time) } : nil
        }
        if numbers == .serial {
            guard serialDays.contains(number) else { return nil }
            // Eight decimals of a day or fewer cannot hold milliseconds.
            let step = length <= 14 ? 1e6 : 1e3
            return CellTime(microseconds: Int64(((number - 25_569) * Double(day) / step).rounded() * step))
        }
        guard number >= 0, let time = Instant(epoch: number)?.microseconds,
            numbers == .anyEpoch || serialDays.contains(Double(time / day + 25_569))
        else { return nil }
        return CellTime(microseconds: time, zone: .applied)
    }
}
