/// Writes JSON text directly into memory. Only `Codable` documents go through Foundation's encoder instead.
///
/// A response may hold ten thousand devices, so the writer builds no tree and uses no reflection; the calls mirror the
/// document's structure. It uses an array because small writes to a `ByteBuffer` cost twice as much (measured).
@usableFromInline
package struct JSONWriter: Sendable {
    package private(set) var bytes: [UInt8] = []
    private let isForTerminals: Bool
    private var needsComma = false
    /// Caches the date prefix (`2026-11-22T`) of the last timestamp, which adjacent timestamps usually share.
    private var cachedDay = Int64.min
    private var cachedDate = ""

    /// - Parameter isForTerminals: Also escapes the characters that terminals and log readers would act on.
    package init(capacity: Int = 512, isForTerminals: Bool = false) {
        self.isForTerminals = isForTerminals
        bytes.reserveCapacity(capacity)
    }

    /// The text of one object.
    package static func object(_ members: (inout JSONWriter) -> Void) -> [UInt8] {
        var json = JSONWriter()
        json.object(members)
        return json.bytes
    }

    /// The number of buffered bytes.
    package var count: Int { bytes.count }

    /// Forgets the buffered bytes but not the place in the document, for streamed output.
    package mutating func clear() { bytes.removeAll(keepingCapacity: true) }

    // MARK: Structure

    @inlinable package mutating func object(_ members: (inout JSONWriter) -> Void) {
        beginObject()
        members(&self)
        endObject()
    }

    @inlinable package mutating func array<Elements: Sequence>(
        _ elements: Elements, _ write: (inout JSONWriter, Elements.Element) -> Void
    ) {
        beginArray()
        for element in elements { write(&self, element) }
        endArray()
    }

    @usableFromInline package mutating func beginObject() { open(0x7B) }
    @usableFromInline package mutating func endObject() { close(0x7D) }
    @usableFromInline package mutating func beginArray() { open(0x5B) }
    @usableFromInline package mutating func endArray() { close(0x5D) }

    /// Writes the newline that separates NDJSON documents.
    package mutating func endLine() {
        bytes.append(0x0A)
        needsComma = false
    }

    /// - Parameter name: A literal that needs no escaping.
    package mutating func key(_ name: StaticString) {
        if needsComma { bytes.append(0x2C) }
        bytes.append(0x22)
        append(name)
        append("\":")
        needsComma = false
    }

    package mutating func key(text name: String) {
        value(name)
        bytes.append(0x3A)
        needsComma = false
    }

    /// Writes a key and its text, or nothing if the text is nil.
    package mutating func member(_ name: StaticString, _ text: String?) {
        guard let text else { return }
        key(name)
        value(text)
    }

    /// Writes a key and its number, or nothing if the number is nil.
    package mutating func member(_ name: StaticString, _ number: Double?) {
        guard let number else { return }
        key(name)
        value(number)
    }

    package mutating func member(_ name: StaticString, _ texts: [String]) {
        key(name)
        array(texts) { $0.value($1) }
    }

    private mutating func open(_ bracket: UInt8) {
        separate()
        bytes.append(bracket)
        needsComma = false
    }

    private mutating func close(_ bracket: UInt8) {
        bytes.append(bracket)
        needsComma = true
    }

    private mutating func separate() {
        if needsComma { bytes.append(0x2C) }
        needsComma = true
    }

    // MARK: Values

    @usableFromInline package mutating func null() {
        separate()
        append("null")
    }

    package mutating func value(_ flag: Bool) {
        separate()
        append(flag ? "true" : "false")
    }

    @inlinable package mutating func value(_ number: some FixedWidthInteger) { value(digits: String(number)) }

    @usableFromInline mutating func value(digits: String) {
        separate()
        append(digits)
    }

    /// Writes the shortest text that round-trips, and whole numbers without a fraction (`40`). Infinities and NaN,
    /// which JSON lacks, become `null`.
    package mutating func value(_ number: Double) {
        separate()
        writeNumber(number)
    }

    package mutating func writeNumber(_ number: Double) {
        if number.magnitude < 0x1p53, number == number.rounded(.towardZero) {
            append(String(Int64(number)))
        } else if number.isFinite {
            append(number.description)
        } else {
            append("null")
        }
    }

    package mutating func value(_ text: String) {
        separate()
        if isForTerminals {
            JSONString.appendForTerminals(text, to: &bytes)
        } else {
            JSONString.append(text, to: &bytes)
        }
    }

    package mutating func value(_ instant: Instant) {
        separate()
        bytes.append(0x22)
        writeTime(instant)
        bytes.append(0x22)
    }

    package mutating func value(_ instant: Instant?) {
        if let instant { value(instant) } else { null() }
    }

    @inlinable package mutating func value(_ number: (some FixedWidthInteger)?) {
        if let number { value(number) } else { null() }
    }

    package mutating func value(_ number: Double?) {
        if let number { value(number) } else { null() }
    }

    /// - Parameter text: One already encoded JSON value.
    package mutating func value(json text: [UInt8]) {
        separate()
        bytes.append(contentsOf: text)
    }

    package mutating func value(_ text: String?) {
        if let text { value(text) } else { null() }
    }

    // MARK: Text

    private mutating func append(_ text: StaticString) {
        text.withUTF8Buffer { bytes.append(contentsOf: $0) }
    }

    private mutating func append(_ text: String) {
        var text = text
        text.withUTF8 { bytes.append(contentsOf: $0) }
    }

    /// Writes unescaped text, such as CSV separators and event framing.
    package mutating func writeRaw(_ text: StaticString) {
        append(text)
    }

    package mutating func writeLine(_ text: String) {
        append(text)
        endLine()
    }

    /// Writes the same text as `Instant.description`, an order of magnitude faster for consecutive times on one day.
    package mutating func writeTime(_ instant: Instant) {
        let (day, start) = Self.dayAndStart(of: instant)
        guard let start else {
            append(instant.description)
            return
        }
        if day != cachedDay || cachedDate.isEmpty {
            let text = start.description
            cachedDate = String(text.prefix { $0 != "T" }) + "T"
            cachedDay = day
        }
        let inDay = instant.microseconds - start.microseconds
        let (seconds, fraction) = inDay.quotientAndRemainder(dividingBy: 1_000_000)
        append(cachedDate)
        writeDigits(seconds / 3600, 2)
        bytes.append(0x3A)
        writeDigits(seconds / 60 % 60, 2)
        bytes.append(0x3A)
        writeDigits(seconds % 60, 2)
        bytes.append(0x2E)
        if fraction % 1000 == 0 { writeDigits(fraction / 1000, 3) } else { writeDigits(fraction, 6) }
        bytes.append(0x5A)
    }

    /// - Returns: A nil `start` for the earliest representable day, whose start overflows.
    private static func dayAndStart(of instant: Instant) -> (day: Int64, start: Instant?) {
        let microsecondsPerDay: Int64 = 86_400_000_000
        var (day, inDay) = instant.microseconds.quotientAndRemainder(dividingBy: microsecondsPerDay)
        if inDay < 0 {
            day -= 1
            inDay += microsecondsPerDay
        }
        let (start, overflow) = instant.microseconds.subtractingReportingOverflow(inDay)
        return (day, overflow ? nil : Instant(microseconds: start))
    }

    private mutating func writeDigits(_ value: Int64, _ width: Int) {
        var divisor: Int64 = 1
        for _ in 1..<width { divisor *= 10 }
        while divisor > 0 {
            bytes.append(UInt8(truncatingIfNeeded: 0x30 + (value / divisor) % 10))
            divisor /= 10
        }
    }
}
