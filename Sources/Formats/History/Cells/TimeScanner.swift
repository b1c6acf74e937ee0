/// Reads dates and times of day as spreadsheets and loggers spell them.
struct TimeScanner {
    private let text: UnsafeBufferPointer<UInt8>
    private var position = 0

    /// English, German, French, Spanish, Italian, Dutch and Portuguese names, and their unambiguous beginnings.
    private static let months: [String: Int] = {
        let names = [
            "january januar jänner janvier enero gennaio januari janeiro",
            "february februar février febrero febbraio februari fevereiro", "march märz mrz mars marzo maart mrt março",
            "april avril abril aprile", "may mai mayo maggio mei maio", "june juni juin junio giugno junho",
            "july juli juillet julio luglio julho", "august août agosto augustus",
            "september septembre septiembre settembre setembro", "october oktober octobre octubre ottobre outubro",
            "november novembre noviembre novembro", "december dezember décembre diciembre dicembre dezembro",
        ]
        let starts = names.enumerated().flatMap { index, names in
            names.words.flatMap { name in (3...name.count).map { (String(name.prefix($0)), index + 1) } }
        }
        return Dictionary(starts) { $0 == $1 ? $0 : 0 }.filter { $0.value > 0 }
    }()
    private static let weekdays = Set(
        """
        mon tue wed thu fri sat sun monday tuesday wednesday thursday friday saturday sunday mo di mi do fr sa so \
        montag dienstag mittwoch donnerstag freitag samstag sonntag
        """.words)
    private static let zoneHours: [String: Int64] = [
        "utc": 0, "gmt": 0, "wet": 0, "west": 1, "bst": 1, "cet": 1, "mez": 1, "cest": 2, "mesz": 2, "eet": 2,
        "eest": 3,
        "est": -5, "edt": -4, "cdt": -5, "mst": -7, "mdt": -6, "pst": -8, "pdt": -7, "jst": 9, "kst": 9, "aest": 10,
        "aedt": 11, "nzst": 12, "nzdt": 13,
    ]

    static func time(_ text: UnsafeBufferPointer<UInt8>) -> CellTime? {
        var scanner = TimeScanner(text: text)
        guard var time = scanner.dateAndClock(), scanner.zone(of: &time), scanner.isAtEnd else { return nil }
        return time
    }

    /// Whether the text is a time of day without a date.
    static func isClock(_ text: String) -> Bool {
        text.count > 3 && Double(text) == nil
            && (("2000-01-01 " + text.narrowed).withBytes(time) ?? CellTime.clock(text)) != nil
    }

    /// Reads the offset at the start of a text such as `+01:00`, in microseconds.
    static func offset(startOf text: String) -> (microseconds: Int64, isWhole: Bool)? {
        text.withBytes { bytes in
            var scanner = TimeScanner(text: bytes)
            return scanner.offset().map { ($0, scanner.isAtEnd) }
        }
    }

    static func isZoneAbbreviation(_ word: String) -> Bool {
        word == word.uppercased() && zoneHours[word.lowercased()] != nil
    }

    private mutating func dateAndClock() -> CellTime? {
        if isAtLetter {
            var name = word()
            skipPunctuation()
            if Self.weekdays.contains(name) { name = word() }
            if !name.isEmpty { return Self.months[name].flatMap { afterMonth($0) } }
        }
        let start = position
        guard let (first, digits) = number() else { return nil }
        if digits > 4 { return compact(first, digits) }
        if next == ":", start == 0 {
            position = 0
            guard let clock = clock() else { return nil }
            skipPunctuation()
            guard let time = dateAndClock(), time.microseconds == 0 else { return nil }
            return CellTime(microseconds: clock, date: time.date)
        }
        let separator = next
        skipPunctuation()
        if isAtLetter {
            guard let month = Self.months[word()] else { return nil }
            skipPunctuation()
            guard let last = number(), last.digits <= 4, digits == 4 || last.digits % 2 == 0 else { return nil }
            return withClock(digits == 4 ? date(first, month, last.value) : date(last.value, month, first))
        }
        guard separator == "-" || separator == "/" || separator == ".", let second = pair(), skip(separator) else {
            return nil
        }
        _ = skip(" ")
        guard let third = number(),
            digits == 4 ? third.digits <= 2 : digits <= 2 && (third.digits == 2 || third.digits == 4)
        else { return nil }
        var date = date(first, second, third.value)
        if digits != 4 { date.form = separator == "." ? .dotted : .open }
        return withClock(date)
    }

    /// Reads the rest of `Nov 20, 2026 06:00` or of `Fri Nov 20 06:00:00 UTC 2026`.
    private mutating func afterMonth(_ month: Int) -> CellTime? {
        skipPunctuation()
        guard let day = pair(), !isAtLetter || ["st", "nd", "rd", "th"].contains(word()) else { return nil }
        skipPunctuation()
        let start = position
        guard let year = number(), year.digits <= 4 else { return nil }
        guard next == ":" else { return year.digits % 2 == 0 ? withClock(date(year.value, month, day)) : nil }
        position = start
        guard var time = clock().map({ CellTime(microseconds: $0) }), zone(of: &time), let year = number(),
            year.digits == 4
        else { return nil }
        time.date = date(year.value, month, day)
        return time
    }

    /// Reads `20261120`, `202611200600` and `20261120060000`. As Unix times they would not be in this century.
    private mutating func compact(_ number: Int, _ digits: Int) -> CellTime? {
        guard digits == 8 || digits == 12 || digits == 14 else { return nil }
        let whole = number * (digits == 8 ? 1_000_000 : digits == 12 ? 100 : 1)
        let date = date(whole / 10_000_000_000, whole / 100_000_000 % 100, whole / 1_000_000 % 100)
        guard date.first / 100 == 20, date.midnight(.ymd) != nil else { return nil }
        if digits == 8 { return next == "." || next == "," ? nil : withClock(date) }
        return Self.clock(whole / 10_000 % 100, whole / 100 % 100, whole % 100).map {
            CellTime(microseconds: $0, date: date)
        }
    }

    private func date(_ first: Int, _ second: Int, _ third: Int) -> CellTime.Date {
        CellTime.Date(first: Int16(clamping: first), second: Int16(clamping: second), third: Int16(clamping: third))
    }

    private mutating func withClock(_ date: CellTime.Date) -> CellTime? {
        skipPunctuation()
        if isAtEnd { return CellTime(microseconds: 0, date: date) }
        if skip("T") || skip("t") || skip("_") || skip("@") || skip(":") { _ = skip(" ") }
        return clock().map { CellTime(microseconds: $0, date: date) }
    }

    private mutating func clock() -> Int64? {
        guard var hour = pair() else { return nil }
        let separator = next
        guard skip(":") || skip(".") || skip("-"), let minute = pair() else { return nil }
        var (second, fraction) = (0, Int64(0))
        if skip(separator) {
            guard let given = pair() else { return nil }
            second = given
            let hasMilliseconds = text.count - position == 4 && skip(":")
            var scale: Int64 = hasMilliseconds || skip(".") || skip(",") ? 100_000 : 0
            while !isAtEnd, text[position].isDigit {
                fraction += scale * Int64(text[position] - 0x30)
                scale /= 10
                position += 1
            }
        }
        let end = position
        _ = skip(" ")
        let isAfternoon = skip("P") || skip("p")
        if isAfternoon || skip("A") || skip("a") {
            skipPunctuation()
            if skip("M") || skip("m"), !isAtLetter {
                _ = skip(".")
                guard hour <= 12 || isAfternoon && hour < 24 else { return nil }
                hour = hour % 12 + (isAfternoon ? 12 : 0)
            } else {
                position = end
            }
        }
        return Self.clock(hour, minute, second).map { $0 + fraction }
    }

    /// Meters end a day with 24:00.
    private static func clock(_ hour: Int, _ minute: Int, _ second: Int) -> Int64? {
        let seconds = hour * 3600 + minute * 60 + second
        return minute < 60 && second <= 60 && seconds <= 86_400 ? Int64(seconds) * 1_000_000 : nil
    }

    /// - Returns: false if the text goes on with a word or an offset that is no zone.
    private mutating func zone(of time: inout CellTime) -> Bool {
        _ = skip(" ")
        if skip("Z") || skip("z") {
            time.zone = .applied
            return !skip(" ") || word().count != 2
        }
        var shift: Int64?
        if isAtLetter, case let name = word(), name != "uhr" {
            shift = Self.zoneHours[name].map { $0 * CellTime.hour }
            guard shift != nil || (3...4).contains(name.count) && name.last == "t" else { return false }
            time.zone = .unclear
        }
        if next == "+" || next == "-" {
            shift = offset()
            guard shift != nil else { return false }
            // Go, JavaScript and Haystack add the zone's name.
            if skip(" ") {
                if next == "(" { position = text.count } else if word().count == 2 { return false }
                while skip("_") { _ = word() }
            }
        }
        if let shift { (time.microseconds, time.zone) = (time.microseconds - shift, .applied) }
        _ = skip(" ")
        return true
    }

    private mutating func offset() -> Int64? {
        let sign: Int64 = next == "-" ? -1 : 1
        guard skip("+") || skip("-"), let (number, digits) = number(), digits <= 4 else { return nil }
        let hours = digits > 2 ? number / 100 : number
        guard let minutes = digits > 2 ? number % 100 : skip(":") ? pair() : 0, hours < 24 else { return nil }
        return Self.clock(hours, minutes, 0).map { sign * $0 }
    }

    private var isAtEnd: Bool { position == text.count }
    private var next: Unicode.Scalar { Unicode.Scalar(isAtEnd ? 0 : text[position]) }
    private var isAtLetter: Bool { next.value >= 0x80 || (next.value | 0x20) &- 0x61 < 26 }

    @inline(__always)
    private mutating func skip(_ scalar: Unicode.Scalar) -> Bool {
        guard !isAtEnd, next == scalar else { return false }
        position += 1
        return true
    }

    private mutating func skipPunctuation() {
        while skip("-") || skip(" ") || skip(".") || skip("/") || skip(",") {}
    }

    @inline(__always)
    private mutating func number() -> (value: Int, digits: Int)? {
        var (value, end) = (0, position)
        while end < text.count, text[end].isDigit {
            value = value &* 10 &+ Int(text[end] &- 0x30)
            end &+= 1
        }
        defer { position = end }
        return end > position ? (value, end - position) : nil
    }

    @inline(__always)
    private mutating func pair() -> Int? { number().flatMap { $0.digits <= 2 ? $0.value : nil } }

    private mutating func word() -> String {
        let start = position
        while isAtLetter { position += 1 }
        return TableEncoding.text(of: UnsafeBufferPointer(rebasing: text[start..<position])).lowercased()
    }
}
