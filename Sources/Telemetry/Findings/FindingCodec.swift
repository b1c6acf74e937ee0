extension Finding {
    /// - Parameter model: That of the row, if it has one.
    package func fields(by model: ModelID = .none) -> [UInt8] { FindingCodec.encode(self, by: model) }

    /// - Returns: nil if the fields are missing, unreadable, or were written beside another reason or model.
    package init?(fields: [UInt8], reason: String, by model: ModelID = .none) {
        guard let found = FindingCodec.decode(fields, reason: reason, by: model) else { return nil }
        self = found
    }
}

/// The form in which a finding is stored and sent, beside its reason.
///
/// A stamp, the kind, the sign and the priority come first, then lists that each have their count in front. A reader skips
/// what it does not know at the end of a list or of the whole, so append new fields there.
private enum FindingCodec {
    static func encode(_ one: Finding, by model: ModelID) -> [UInt8] {
        var out = ByteWriter()
        out.write(stamp(one.reason, model))
        for text in [one.kind.rawValue, one.sign.rawValue] { out.write(string: text) }
        out.write(one.priority?.rawValue ?? .max)
        out.put(flags: [
            one.isRate, one.isUnconfirmed, one.isOfSeries, one.isDeleted, one.isUnwatched, one.isRetired,
            one.translations != nil, one.isWithinLimits, one.isOverdue, one.pendingSide == .above,
            one.pendingSide == .below,
        ])
        out.put(some: [
            one.value, one.bound, one.edge, one.expected, one.distance, one.deviations, one.times, one.seconds,
            one.interval, one.before,
        ]) { $0.write($1) }
        out.put(some: [
            one.peers, one.apart, one.hour, one.readings, one.group?.count, one.group?.more, one.group?.back,
            one.group?.total,
        ]) {
            $0.writeVarint(UInt64(UInt32(clamping: $1)))
        }
        out.put(some: [one.side?.rawValue, one.limitID, one.phrase, one.observer, one.date]) { $0.write(string: $1) }
        for numbers in [one.bounds, one.usual.map(\.lowerBound), one.usual.map(\.upperBound)] {
            out.put(numbers) { $0.write($1) }
        }
        let worded = (one.translations ?? [:]).sorted { $0.key.rawValue < $1.key.rawValue }
        let names: [[String]] = [one.metrics.map(\.text), one.group?.named.map(\.text) ?? []]
        for texts in names + [worded.map(\.key.rawValue), worded.map(\.value)] {
            out.put(texts) { $0.write(string: $1) }
        }
        return out.bytes
    }

    static func decode(_ fields: [UInt8], reason: String, by model: ModelID) -> Finding? {
        try? ByteReader.read(all: fields) { from throws(FormatError) -> Finding in
            guard try from.readUInt32() == stamp(reason, model), let kind = Finding.Kind(rawValue: try from.text()),
                let sign = AlarmSign(rawValue: try from.text())
            else { throw .invalid(what: "finding") }
            var finding = Finding(kind, sign, reason)
            try read(&from, into: &finding)
            _ = try from.readBytes(count: from.remaining)
            return finding
        }
    }

    /// A node of 0.3 replaces a row's reason and model, and leaves its fields as they were.
    private static func stamp(_ reason: String, _ model: ModelID) -> UInt32 {
        UInt32(truncatingIfNeeded: FNV1a.hash(reason, seed: FNV1a.hash(model.name)))
    }

    private static func read(_ from: inout ByteReader, into one: inout Finding) throws(FormatError) {
        one.priority = AlarmPriority(rawValue: try from.readUInt8())
        let flags = Set(try from.places())
        (one.isRate, one.isUnconfirmed, one.isOfSeries) = (flags.contains(0), flags.contains(1), flags.contains(2))
        (one.isDeleted, one.isUnwatched, one.isRetired) = (flags.contains(3), flags.contains(4), flags.contains(5))
        (one.isWithinLimits, one.isOverdue) = (flags.contains(7), flags.contains(8))
        one.pendingSide = flags.contains(9) ? .above : flags.contains(10) ? .below : nil
        let numbers = try Dictionary(uniqueKeysWithValues: zip(from.places(), from.numbers()))
        (one.value, one.bound, one.edge, one.expected, one.distance) = (
            numbers[0], numbers[1], numbers[2], numbers[3], numbers[4]
        )
        (one.deviations, one.times, one.seconds, one.interval) = (numbers[5], numbers[6], numbers[7], numbers[8])
        one.before = numbers[9]
        let counts = try Dictionary(uniqueKeysWithValues: zip(from.places(), from.counts()))
        (one.peers, one.apart, one.hour, one.readings) = (counts[0], counts[1], counts[2], counts[3])
        let texts = try Dictionary(uniqueKeysWithValues: zip(from.places(), from.texts()))
        (one.side, one.limitID, one.phrase, one.observer) = (
            texts[0].flatMap(Finding.Side.init), texts[1], texts[2], texts[3]
        )
        one.date = texts[4]
        one.bounds = try from.numbers()
        one.usual = try zip(from.numbers(), from.numbers()).map { $0...max($0, $1) }
        one.metrics = try from.texts().map { Metric(unchecked: $0) }
        let named = try from.texts().map { DeviceID(unchecked: $0) }
        one.group = counts[4].map {
            Finding.Group(count: $0, named: named, more: counts[5] ?? 0, back: counts[6], total: counts[7])
        }
        one.translations = flags.contains(6) ? [:] : nil
        for (code, words) in try zip(from.texts(), from.texts()) {
            if let language = Language(rawValue: code) { one.translations?[language] = words }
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
