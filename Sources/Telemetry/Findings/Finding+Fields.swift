/// The form in which a finding is stored and sent, beside its reason.
///
/// A stamp, the kind, the sign and the priority come first, then lists that each have their count in front. A reader skips
/// what it does not know at the end of a list or of the whole, so append new fields there.
extension Finding {
    /// - Parameter model: That of the row, if it has one.
    package func fields(by model: ModelID = .none) -> [UInt8] {
        var out = ByteWriter()
        out.write(Self.stamp(reason, model))
        for text in [kind.rawValue, sign.rawValue] { out.write(string: text) }
        out.write(priority?.rawValue ?? .max)
        out.put(flags: [isRate, isUnconfirmed, isOfSeries, isDeleted, isUnwatched, isRetired, translations != nil])
        out.put(some: [value, bound, edge, expected, distance, deviations, times, seconds, interval]) { $0.write($1) }
        out.put(some: [peers, apart, hour, readings, group?.count, group?.more, group?.back, group?.total]) {
            $0.writeVarint(UInt64(UInt32(clamping: $1)))
        }
        out.put(some: [side?.rawValue, limitID, phrase, observer]) { $0.write(string: $1) }
        for numbers in [bounds, usual.map(\.lowerBound), usual.map(\.upperBound)] { out.put(numbers) { $0.write($1) } }
        let worded = (translations ?? [:]).sorted { $0.key.rawValue < $1.key.rawValue }
        let names: [[String]] = [metrics.map(\.text), group?.named.map(\.text) ?? []]
        for texts in names + [worded.map(\.key.rawValue), worded.map(\.value)] {
            out.put(texts) { $0.write(string: $1) }
        }
        return out.bytes
    }

    /// - Returns: nil if the fields are missing, unreadable, or were written beside another reason or model.
    package init?(fields: [UInt8], reason: String, by model: ModelID = .none) {
        let found = try? ByteReader.read(all: fields) { from throws(FormatError) -> Finding in
            guard try from.readUInt32() == Self.stamp(reason, model), let kind = Kind(rawValue: try from.text()),
                let sign = AlarmSign(rawValue: try from.text())
            else { throw .invalid(what: "finding") }
            var finding = Finding(kind, sign, reason)
            try finding.read(&from)
            _ = try from.readBytes(count: from.remaining)
            return finding
        }
        guard let found else { return nil }
        self = found
    }

    /// A node of 0.3 replaces a row's reason and model, and leaves its fields as they were.
    private static func stamp(_ reason: String, _ model: ModelID) -> UInt32 {
        UInt32(truncatingIfNeeded: FNV1a.hash(reason, seed: FNV1a.hash(model.name)))
    }

    private mutating func read(_ from: inout ByteReader) throws(FormatError) {
        priority = AlarmPriority(rawValue: try from.readUInt8())
        let flags = Set(try from.places())
        (isRate, isUnconfirmed, isOfSeries) = (flags.contains(0), flags.contains(1), flags.contains(2))
        (isDeleted, isUnwatched, isRetired) = (flags.contains(3), flags.contains(4), flags.contains(5))
        let numbers = try Dictionary(uniqueKeysWithValues: zip(from.places(), from.numbers()))
        (value, bound, edge, expected, distance) = (numbers[0], numbers[1], numbers[2], numbers[3], numbers[4])
        (deviations, times, seconds, interval) = (numbers[5], numbers[6], numbers[7], numbers[8])
        let counts = try Dictionary(uniqueKeysWithValues: zip(from.places(), from.counts()))
        (peers, apart, hour, readings) = (counts[0], counts[1], counts[2], counts[3])
        let texts = try Dictionary(uniqueKeysWithValues: zip(from.places(), from.texts()))
        (side, limitID, phrase, observer) = (texts[0].flatMap(Side.init), texts[1], texts[2], texts[3])
        bounds = try from.numbers()
        usual = try zip(from.numbers(), from.numbers()).map { $0...max($0, $1) }
        metrics = try from.texts().map { Metric(unchecked: $0) }
        let named = try from.texts().map { DeviceID(unchecked: $0) }
        group = counts[4].map {
            Group(count: $0, named: named, more: counts[5] ?? 0, back: counts[6], total: counts[7])
        }
        translations = flags.contains(6) ? [:] : nil
        for (code, words) in try zip(from.texts(), from.texts()) {
            if let language = Language(rawValue: code) { translations?[language] = words }
        }
    }
}

extension ByteWriter {
    fileprivate mutating func put(flags: [Bool]) {
        writeVarint(flags.reversed().reduce(UInt64(0)) { bits, flag in flag ? bits << 1 | 1 : bits << 1 })
    }

    fileprivate mutating func put<Value>(_ values: [Value], _ write: (inout ByteWriter, Value) -> Void) {
        writeVarint(values.count)
        for value in values { write(&self, value) }
    }

    /// Writes which values are known, and then those.
    fileprivate mutating func put<Value>(some values: [Value?], _ write: (inout ByteWriter, Value) -> Void) {
        put(flags: values.map { $0 != nil })
        put(values.compactMap { $0 }, write)
    }
}

extension ByteReader {
    /// The places of the flags that are set.
    fileprivate mutating func places() throws(FormatError) -> [Int] {
        let bits = try readVarint()
        return (0..<bits.bitWidth - bits.leadingZeroBitCount).filter { !(bits >> $0).isMultiple(of: 2) }
    }

    private mutating func items() throws(FormatError) -> Range<Int> { try 0..<readCount(of: "items", max: remaining) }

    fileprivate mutating func text() throws(FormatError) -> String { try readString("text", utf8CountMax: remaining) }

    fileprivate mutating func texts() throws(FormatError) -> [String] {
        try items().map { _ throws(FormatError) in try text() }
    }

    fileprivate mutating func counts() throws(FormatError) -> [Int] {
        try items().map { _ throws(FormatError) in try readCount(of: "items", max: Int(UInt32.max)) }
    }

    fileprivate mutating func numbers() throws(FormatError) -> [Double] {
        let numbers = try items().map { _ throws(FormatError) in try readDouble() }
        guard numbers.allSatisfy(\.isFinite) else { throw .invalid(what: "number") }
        return numbers
    }
}
