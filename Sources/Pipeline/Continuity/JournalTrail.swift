import Ports
import Telemetry
import Transport
import Upkeep

/// The entries of the journal that this node has written lately. The log brings their readings back after a step of
/// the store, so they must return too (docs/develop/decisions/0060).
struct JournalTrail: Equatable, Sendable {
    private struct Write: Equatable {
        let entry: JournalEntry
        let time: Instant
    }

    static let writesMax = 10_000
    private static let repeatedPerLook = 200

    private var flock: FlockID?
    /// The `since` of the node's mark at the last look. A step back changes it.
    private var since = Instant.distantPast
    private var writes: ArraySlice<Write> = []
    /// So many of the first writes are known to be in the store.
    private var safeCount = 0

    var isEmpty: Bool { writes.isEmpty }

    /// Deeds and the plant bring the other kinds back.
    mutating func note(_ entry: JournalEntry, at time: Instant) {
        guard
            [.note, .strike, .view, .import, .signature].contains(entry.kind)
                || (entry.kind == .deletion && entry.device == nil)
        else { return }
        // An import's entry grows with each request, and only its last form matters.
        if entry.kind == .import, let index = writes.lastIndex(where: { $0.entry.id == entry.id }) {
            return writes[index] = Write(entry: entry, time: time)
        }
        if safeCount == writes.count { safeCount += 1 }
        writes.append(Write(entry: entry, time: time))
    }

    /// - Returns: The next entries to write again. Call `finish` for each.
    mutating func due(in flock: FlockID, since: Instant, at now: Instant) -> [JournalEntry] {
        if exchange(&self.flock, with: flock) ?? flock != flock { drop(writes.count) }
        if exchange(&self.since, with: since) != since { safeCount = 0 }
        let expired = writes.prefix(safeCount).prefix { now.microseconds(since: $0.time) > KeptSegments.keptFor }
        drop(max(expired.count, writes.count - Self.writesMax))
        return writes.dropFirst(safeCount).prefix(Self.repeatedPerLook).map(\.entry)
    }

    mutating func finish() { safeCount += 1 }

    /// Lets the other entries pass the next one, which the store has not taken.
    mutating func postpone() {
        guard safeCount < writes.count else { return }
        writes.append(writes.remove(at: writes.startIndex + safeCount))
    }

    private mutating func drop(_ count: Int) {
        (writes, safeCount) = (writes.dropFirst(count), max(0, safeCount - count))
    }
}

extension JournalTrail: WireValue {
    func encode(into writer: inout ByteWriter) {
        writer.write(flock != nil)
        if let flock { for half in [flock.high, flock.low] { writer.write(half) } }
        writer.write(since.microseconds)
        for count in [writes.count, safeCount] { writer.writeVarint(count) }
        for one in writes {
            writer.write(entry: one.entry)
            writer.write(one.time.microseconds)
        }
    }

    init(decoding reader: inout ByteReader) throws(FormatError) {
        if try reader.readFlag() { flock = try FlockID(high: reader.readUInt64(), low: reader.readUInt64()) }
        since = try reader.time()
        let count = try reader.readCount(of: "entries", max: reader.remaining)
        safeCount = try reader.readCount(of: "stored entries", max: count)
        for _ in 0..<count { writes.append(try Write(entry: reader.entry(), time: reader.time())) }
    }
}

extension ByteWriter {
    fileprivate mutating func write(entry: JournalEntry) {
        write(string: entry.kind.rawValue)
        write(remark: entry.remark)
        write(string: entry.id)
        for text in [entry.device?.text, entry.metric?.text, entry.place, entry.link] {
            write(text != nil)
            if let text { write(string: text) }
        }
        for time in [entry.span.lowerBound, entry.span.upperBound] { write(time.microseconds) }
        write(entry.withdrawal != nil)
        if let withdrawal = entry.withdrawal { write(remark: withdrawal) }
        writeVarint(entry.body.count)
        write(bytes: entry.body)
        write(entry.readings != nil)
        guard let readings = entry.readings else { return }
        write(Int64(readings.count))
        for value in [readings.low, readings.high] { write(value) }
    }

    private mutating func write(remark: Alarm.Remark) {
        write(string: remark.by)
        write(remark.at.microseconds)
        write(string: remark.note)
    }
}

extension ByteReader {
    fileprivate mutating func entry() throws(FormatError) -> JournalEntry {
        guard let kind = JournalEntry.Kind(rawValue: try text()) else { throw .invalid(what: "kind of entry") }
        var entry = JournalEntry(kind, try remark())
        entry.id = try text()
        entry.device = try textIfAny().map(DeviceID.init(unchecked:))
        entry.metric = try textIfAny().map(Metric.init(unchecked:))
        (entry.place, entry.link) = try (textIfAny(), textIfAny())
        let (from, to) = try (time(), time())
        entry.span = from..<max(from, to)
        if try readFlag() { entry.withdrawal = try remark() }
        entry.body = Array(try readBytes(count: readCount(of: "bytes", max: remaining)))
        guard try readFlag() else { return entry }
        var readings = JournalEntry.Readings()
        (readings.count, readings.low, readings.high) = try (Int(clamping: readInt64()), readDouble(), readDouble())
        entry.readings = readings
        return entry
    }

    fileprivate mutating func time() throws(FormatError) -> Instant { Instant(microseconds: try readInt64()) }
    private mutating func text() throws(FormatError) -> String { try readString("text", utf8CountMax: remaining) }
    private mutating func textIfAny() throws(FormatError) -> String? {
        try readOptional { reader throws(FormatError) in try reader.text() }
    }

    private mutating func remark() throws(FormatError) -> Alarm.Remark {
        try Alarm.Remark(by: text(), at: time(), note: text())
    }
}
