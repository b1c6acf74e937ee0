import Ports
package import Telemetry

/// Rows of an `AlarmCopy`, as they travel to peers and lie on the disk.
///
/// Each value has its length in front, and a reader skips what it does not know at the end. So append a new field to its
/// value, and read it only if the reader is not `isAtEnd`.
package struct AlarmParcel: Sendable {
    private(set) var rows: [AlarmRow] = []
    /// Whether it completes a copy that `isWhole`.
    let isWhole: Bool

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        isWhole = try reader.flag()
        while !reader.isAtEnd {
            var part = try reader.part()
            // A newer release may have a kind of alarm that this one cannot read.
            if let row = try? AlarmRow(&part) { rows.append(row) }
        }
    }

    package init(_ bytes: [UInt8]) throws(FormatError) {
        self = try ByteReader.read(all: bytes) { reader throws(FormatError) in try Self(decoding: &reader) }
    }

    static func bytes(ofRows rows: ByteWriter, isWhole: Bool) -> [UInt8] { [isWhole ? 1 : 0] + rows.bytes }
}

/// A value that is written with its length in front.
private protocol Packed {
    func pack(_ out: inout ByteWriter)
    init(_ from: inout ByteReader) throws(FormatError)
}

extension Alert: Packed {
    fileprivate func pack(_ out: inout ByteWriter) {
        out.put(bytes: episode.fields)
        episode.encodeHead(into: &out)
        out.put(episode.end)
        out.put(cause.rawValue)
        out.put(through)
        out.put(counts: devices, Int(fate.rawValue), times, Int(priority.rawValue))
        out.put(episode.limitSince, news?.start, news?.heard)
        out.put(counts: Int(episode.ending?.rawValue ?? .max), members.count)
        let sorted = members.sorted { $0.key < $1.key }
        for (device, member) in sorted {
            out.put(device.text)
            out.put(member.start, member.end)
            out.put(counts: Int(member.ending?.rawValue ?? .max))
        }
        out.put(deferred)
        out.put(counts: corrections)
        for (_, member) in sorted where corrections > 0 { out.put(counts: member.corrections) }
    }

    fileprivate init(_ from: inout ByteReader) throws(FormatError) {
        let fields = try from.data()
        var episode = try AnomalyEpisode(decodingHead: &from, fields: fields)
        episode.end = try from.time()
        try self.init(
            episode, cause: need(.init(rawValue: from.text())), through: need(from.time()), devices: from.amount(),
            fate: need(from.choice()), times: from.amount(), priority: need(from.choice()))
        self.episode.limitSince = try from.time()
        let (start, heard) = try (from.time(), from.time())
        if let start, let heard { news = News(start: start, heard: heard) }
        self.episode.ending = try from.choice()
        for _ in 0..<(try from.amount()) {
            let device = try DeviceID(unchecked: from.text())
            members[device] = try IncidentMember(start: need(from.time()), end: from.time(), ending: from.choice())
        }
        if !from.isAtEnd { deferred = try from.time() }
        if !from.isAtEnd { corrections = try from.amount() }
        for device in corrections > 0 ? members.keys.sorted() : [] { members[device]?.corrections = try from.amount() }
    }
}

extension Alarm.Acknowledgement: Packed {
    fileprivate func pack(_ out: inout ByteWriter) {
        out.put(by)
        out.put(at)
        out.put(note)
        out.put(counts: Int(priority.rawValue))
        out.put(value)
        out.put(acceptedThrough)
    }

    fileprivate init(_ from: inout ByteReader) throws(FormatError) {
        try self.init(
            by: from.text(), at: need(from.time()), note: from.text(), priority: need(from.choice()),
            value: from.number(), acceptedThrough: from.time())
    }
}

extension ActRecord: Packed {
    fileprivate func pack(_ out: inout ByteWriter) {
        out.write(id)
        out.put(order)
        out.put(kind.decision.rawValue)
        out.put(kind.until)
        out.put(list: [seen])
        out.put(flag: isRepeat)
    }

    fileprivate init(_ from: inout ByteReader) throws(FormatError) {
        try self.init(
            id: from.readInt64(), order: need(from.time()), kind: need(AlarmAct.Kind(from.text(), until: from.time())),
            seen: need(from.first()), isRepeat: from.flag())
    }
}

extension Alarm: Packed {
    fileprivate func pack(_ out: inout ByteWriter) {
        out.put(list: [alert])
        out.put(list: acknowledgement.map { [$0] } ?? [])
        out.put(shelvedUntil)
        out.write(rev)
        out.put(shelvedAt)
        if let shelved { out.put(shelved.by, shelved.note) }
        out.put(list: acts)
    }

    fileprivate init(_ from: inout ByteReader) throws(FormatError) {
        try self.init(
            need(from.first()), acknowledgement: from.first(), shelvedUntil: from.time(),
            rev: from.readInt64())
        if let time = try from.time() { shelved = try Remark(by: from.text(), at: time, note: from.text()) }
        acts = try from.list()
    }
}

extension AlertDelivery: Packed {
    fileprivate func pack(_ out: inout ByteWriter) {
        out.put(key.alert.text)
        out.put(counts: Int(key.event.rawValue))
        out.put(key.target)
        out.put(bytes: body)
        out.put(created)
        out.put(counts: Int(state.rawValue), attempts)
        out.put(next, tried)
        out.put(counts: Int(priority?.rawValue ?? .max))
        out.put(value)
        out.put(trouble)
        out.put(flag: isOfLimit)
        out.put(counts: devices)
        out.put(receipt ?? "")
    }

    fileprivate init(_ from: inout ByteReader) throws(FormatError) {
        let key = try Key(
            alert: AlertID(from.text()), event: need(Event(stored: Int64(from.amount()))), target: from.text())
        try self.init(
            key: key, body: from.data(), created: need(from.time()),
            state: need(from.choice()), attempts: from.amount(), next: need(from.time()))
        (tried, priority, value) = try (from.time(), from.choice(), from.number())
        (trouble, isOfLimit) = try (from.text(), from.flag())
        if !from.isAtEnd { (devices, receipt) = try (from.amount(), from.text()) }
        if receipt == "" { receipt = nil }
    }
}

extension AlarmRow: Packed {
    fileprivate func pack(_ out: inout ByteWriter) {
        out.put(id.text)
        out.put(list: alarm.map { [$0] } ?? [])
        out.put(list: told.values.sorted { $0.key < $1.key })
        out.writeVarint(writes)
    }

    fileprivate init(_ from: inout ByteReader) throws(FormatError) {
        try self.init(AlertID(from.text()), from.first(), told: from.list())
        writes = try from.readVarint()
    }

    func encode(into writer: inout ByteWriter) { writer.put(part: self) }

    var bytes: [UInt8] {
        var writer = ByteWriter()
        pack(&writer)
        return writer.bytes
    }
}

private func need<Value>(_ value: Value?) throws(FormatError) -> Value {
    guard let value else { throw .invalid(what: "field of an alarm") }
    return value
}

extension ByteWriter {
    fileprivate mutating func put(flag: Bool) { write(UInt8(flag ? 1 : 0)) }
    fileprivate mutating func put(counts: Int...) { for one in counts { writeVarint(UInt64(UInt32(clamping: one))) } }
    fileprivate mutating func put(_ texts: String...) { for text in texts { write(string: text) } }

    fileprivate mutating func put(bytes: [UInt8]) {
        put(counts: bytes.count)
        write(bytes: bytes)
    }

    fileprivate mutating func put(_ times: Instant?...) {
        for time in times {
            put(flag: time != nil)
            if let time { write(time.microseconds) }
        }
    }

    fileprivate mutating func put(_ numbers: Double?...) {
        for number in numbers {
            put(flag: number != nil)
            if let number { write(number) }
        }
    }

    fileprivate mutating func put(part: some Packed) {
        let start = count
        write(UInt32(0))
        part.pack(&self)
        overwrite(UInt32(clamping: count - start - MemoryLayout<UInt32>.size), at: start)
    }

    fileprivate mutating func put(list: [some Packed]) {
        writeVarint(list.count)
        for part in list { put(part: part) }
    }
}

extension ByteReader {
    fileprivate mutating func flag() throws(FormatError) -> Bool { try readUInt8() != 0 }
    fileprivate mutating func amount() throws(FormatError) -> Int { try readCount(of: "items", max: Int(UInt32.max)) }
    fileprivate mutating func text() throws(FormatError) -> String { try readString("text", utf8CountMax: remaining) }
    fileprivate mutating func data() throws(FormatError) -> [UInt8] { Array(try readBytes(count: amount())) }
    fileprivate mutating func number() throws(FormatError) -> Double? { try flag() ? readDouble() : nil }

    fileprivate mutating func time() throws(FormatError) -> Instant? {
        try flag() ? Instant(microseconds: readInt64()) : nil
    }

    fileprivate mutating func choice<Value: RawRepresentable<UInt8>>() throws(FormatError) -> Value? {
        Value(rawValue: UInt8(clamping: try amount()))
    }

    fileprivate mutating func part() throws(FormatError) -> ByteReader {
        ByteReader(try readBytes(count: Int(readUInt32())))
    }

    fileprivate mutating func first<Value: Packed>() throws(FormatError) -> Value? { try (list() as [Value]).first }

    fileprivate mutating func list<Value: Packed>() throws(FormatError) -> [Value] {
        var values: [Value] = []
        for _ in 0..<(try amount()) {
            var part = try part()
            values.append(try Value(&part))
        }
        return values
    }
}
