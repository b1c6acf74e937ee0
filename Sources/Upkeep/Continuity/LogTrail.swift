import Core
import Telemetry

/// Counts the readings that a node's log has let go and its store lacks.
///
/// It lays the log's successive ids on one line, so a reading has one place and counts once, however often the store steps back.
struct LogTrail: Hashable, Sendable {
    private static let logsMax = 16
    private static let placeMax = 1 << 60

    /// The place of each log's position 0.
    private var offsets: [LogID: Int] = [:]
    /// The position at which the next log id begins, once a retirement is under way.
    private var cut: Int?
    /// The places that are counted already, or that this store never had.
    private var settled = RangeSet<Int>()

    init() {}

    var logs: Set<LogID> { Set(offsets.keys) }

    mutating func willRetire(from position: LogPosition) { cut = Self.place(position) }

    mutating func follow(_ log: IngestCore.OpenLog) {
        guard offsets[log.id] == nil else { return }
        guard let cut = exchange(&cut, with: nil), let before = log.replaces.flatMap({ offsets[$0] }) else {
            return (offsets, settled) = ([log.id: 0], RangeSet())
        }
        let kept = offsets.sorted { ($0.value, $0.key) < ($1.value, $1.key) }.suffix(Self.logsMax - 1)
        settled.insert(contentsOf: 0..<(kept.first?.value ?? 0))
        offsets = Dictionary(uniqueKeysWithValues: kept.map { ($0.key, $0.value) })
        offsets[log.id] = min(before + cut, Self.placeMax)
    }

    /// - Parameter positions: the checkpoints of `logs`, read after `log` was looked at.
    /// - Returns: the number of readings that are newly found lost.
    mutating func settle(_ log: IngestCore.OpenLog, with positions: [LogID: LogPosition]) -> UInt64 {
        guard let offset = offsets[log.id] else { return 0 }
        var missing = RangeSet(0..<offset + Self.place(log.base)).subtracting(settled)
        for (id, offset) in offsets {
            missing.remove(contentsOf: offset..<offset + Self.place(positions[id] ?? .start))
        }
        settled.formUnion(missing)
        return UInt64(missing.ranges.reduce(0) { $0 + $1.count })
    }

    private static func place(_ position: LogPosition) -> Int { min(Int(clamping: position.readings), placeMax) }

    func encode(into writer: inout ByteWriter) {
        writer.writeVarint(offsets.count)
        for (id, offset) in offsets { for number in [id.high, id.low, UInt64(offset)] { writer.write(number) } }
        writer.write(Int64(cut ?? -1))
        writer.writeVarint(settled.ranges.count)
        for range in settled.ranges { for number in [range.lowerBound, range.count] { writer.write(UInt64(number)) } }
    }

    init(decoding reader: inout ByteReader) throws(FormatError) {
        for _ in 0..<(try reader.readCount(of: "logs", max: Self.logsMax)) {
            let id = try LogID(high: reader.readUInt64(), low: reader.readUInt64())
            offsets[id] = Self.place(LogPosition(try reader.readUInt64()))
        }
        cut = UInt64(exactly: try reader.readInt64()).map { Self.place(LogPosition($0)) }
        for _ in 0..<(try reader.readCount(of: "ranges", max: reader.remaining)) {
            let (start, count) = try (LogPosition(reader.readUInt64()), LogPosition(reader.readUInt64()))
            settled.insert(contentsOf: Self.place(start)..<Self.place(start) + Self.place(count))
        }
    }
}
