import Core
import Telemetry

/// A simulated data folder with lost writes, torn writes and bit flips. Segments use the real record format, and only
/// synced bytes are sure to survive a power loss.
struct VirtualFolder {
    struct Segment {
        let base: LogPosition
        var bytes: [UInt8]
        var syncedCount: Int
        /// The position after the last one recorded in the segment.
        var end: LogPosition
    }

    private(set) var id: LogID
    private(set) var replaces: LogID?
    /// The process runs that wrote the log under its current id, oldest first. The last is the current writer.
    private(set) var lives: [WriterRun] = []
    private(set) var segments: [Segment]
    let segmentBytes: Int
    var limitBytes: Int

    init(id: LogID, base: LogPosition = .start, segmentBytes: Int, limitBytes: Int) {
        self.id = id
        self.segmentBytes = segmentBytes
        self.limitBytes = limitBytes
        segments = []
        roll(at: base)
    }

    var base: LogPosition { segments[0].base }
    var end: LogPosition { segments.reduce(.start) { max($0, $1.end) } }
    /// The log as the latest process run sees it on opening.
    var opened: IngestCore.OpenLog {
        .init(id: id, base: base, end: end, replaces: replaces, lives: Array(lives.dropLast()))
    }
    var bytesCount: Int { segments.reduce(0) { $0 + $1.bytes.count } }

    /// Verdicts may exceed the size limit by this factor, so that accepted readings can be finished.
    static let verdictsOvershoot = 1.5

    /// Syncs the current segment and starts a new one, as the real log does.
    private mutating func roll(at position: LogPosition) {
        sync()
        var header = ByteWriter()
        SegmentHeader(log: id, base: position, replaces: replaces).encode(into: &header)
        segments.append(
            Segment(base: position, bytes: header.bytes, syncedCount: header.count, end: position))
    }

    // MARK: Writing

    /// Writes the records without syncing. Returns nil on success.
    mutating func append(_ records: [LogRecord]) -> IngestCore.AppendFailure? {
        var next = end
        var encoded: [(record: LogRecord, bytes: [UInt8])] = []
        for record in records {
            guard record.holdsReadings ? record.position >= next : record.end <= next else {
                return .refused("\(record.position)..<\(record.end) after \(next)")
            }
            next = max(next, record.end)
            var writer = ByteWriter()
            do throws(FormatError) {
                try record.encode(into: &writer, seal: FrameSeal(log: id))
            } catch {
                return .refused("\(error)")
            }
            encoded.append((record, writer.bytes))
        }
        let added = encoded.reduce(0) { $0 + $1.bytes.count }
        let limit =
            records.contains(where: \.holdsReadings) ? limitBytes : Int(Double(limitBytes) * Self.verdictsOvershoot)
        guard bytesCount + added <= limit else { return .full("\(bytesCount) bytes") }
        for (record, bytes) in encoded {
            let last = segments.count - 1
            if segments[last].bytes.count + bytes.count > segmentBytes, end > segments[last].base { roll(at: end) }
            let current = segments.count - 1
            segments[current].bytes += bytes
            segments[current].end = max(segments[current].end, record.end)
        }
        return nil
    }

    mutating func sync() {
        for index in segments.indices { segments[index].syncedCount = segments[index].bytes.count }
    }

    mutating func trim(before position: LogPosition) {
        while segments.count > 1, segments[1].base <= position { segments.removeFirst() }
    }

    /// Rewrites the remaining records under a new log id. Positions restart at 0 and gaps are preserved.
    mutating func retire(newID: LogID, from position: LogPosition = .start) {
        let shift = max(base, position)
        let records = segments.indices.flatMap { self.records(of: $0).map(\.record) }
        let oldEnd = end
        replaces = id
        id = newID
        lives = lives.suffix(1).map { WriterRun(writer: $0.writer, start: .start) }
        segments = []
        roll(at: .start)
        for record in records {
            switch record {
            case .readings(let position, let batch):
                guard record.end > shift else { continue }
                _ = append([.readings(LogPosition(position - shift), batch.slice(Int(shift - position)..<batch.count))])
            case .verdicts(let position, let verdicts):
                guard record.end > shift else { continue }
                let cut = Int(shift - position)
                let from = max(position, shift)
                _ = append([.verdicts(LogPosition(from - shift), verdicts.slice(cut..<verdicts.count))])
            }
        }
        let last = segments.count - 1
        segments[last].end = max(segments[last].end, LogPosition(oldEnd - shift))
        sync()
    }

    // MARK: Reading

    struct Found {
        let record: LogRecord
        /// Where its frame starts and ends in the segment.
        let bytes: Range<Int>
    }

    /// The valid records of a segment, starting at a byte offset.
    func records(of segment: Int, from offset: Int = SegmentHeader.bytesCount) -> [Found] {
        let seal = FrameSeal(log: id)
        return segments[segment].bytes.withUnsafeBytes { window in
            var scanner = SegmentScanner(seal: seal, offset: UInt64(offset))
            var found: [Found] = []
            while true {
                switch scanner.next(in: window, startingAt: 0, isLast: true) {
                case .record(let frame, at: let start):
                    let payload = frame.payload(in: window, at: Int(start))
                    guard let record = try? LogRecord(frame: frame, payload: payload) else { continue }
                    found.append(Found(record: record, bytes: Int(start)..<(Int(start) + frame.totalBytes)))
                case .damage: continue
                case .needsMore, .end: return found
                }
            }
        }
    }

    /// Reads up to `recordsMax` records from `start`, as the real log does.
    func read(
        from start: IngestCore.ReadStart, recordsMax: Int
    ) -> (records: [LogRecord], next: LogCursor, isAtEnd: Bool) {
        var segment: Int
        var offset = SegmentHeader.bytesCount
        switch start {
        case .position(let position):
            segment = segments.lastIndex { $0.base <= position } ?? 0
        case .cursor(let cursor):
            segment = segments.firstIndex { $0.base >= cursor.segment } ?? segments.count - 1
            if segments[segment].base == cursor.segment { offset = Int(cursor.offset) }
        }
        while true {
            let found = records(of: segment, from: offset)
            let taken = found.prefix(recordsMax)
            let isWhole = taken.count == found.count
            let next = isWhole ? segments[segment].bytes.count : taken.last?.bytes.upperBound ?? offset
            let isLast = segment == segments.count - 1
            if taken.isEmpty, isWhole, !isLast {
                segment += 1
                offset = SegmentHeader.bytesCount
                continue
            }
            return (
                taken.map(\.record), LogCursor(log: id, segment: segments[segment].base, offset: UInt64(next)),
                isWhole && isLast
            )
        }
    }

    // MARK: Disasters

    /// Simulates a power loss. A random part of the unsynced bytes survives, possibly corrupted.
    /// - Returns: true if the surviving bytes have a hole. Pages can reach the disk out of order, and valid records
    ///   after the hole make unacknowledged readings count as damaged.
    mutating func losePower(_ random: inout SeededGenerator) -> Bool {
        var isHoled = false
        for index in segments.indices {
            let synced = segments[index].syncedCount
            let unsynced = segments[index].bytes.count - synced
            guard unsynced > 0 else { continue }
            segments[index].bytes.removeLast(random.draw(below: unsynced + 1))
            let left = segments[index].bytes.count - synced
            if left > 0, random.draw(below: 3) == 0 {
                let from = synced + random.draw(below: left)
                for place in from..<min(from + 64, segments[index].bytes.count) { segments[index].bytes[place] = 0 }
                isHoled = true
            }
        }
        return isHoled
    }

    /// Flips one random bit in the records.
    mutating func flipBit(_ random: inout SeededGenerator) -> Bool {
        let segment = random.draw(below: segments.count)
        let room = segments[segment].bytes.count - SegmentHeader.bytesCount
        guard room > 0 else { return false }
        let place = SegmentHeader.bytesCount + random.draw(below: room)
        segments[segment].bytes[place] ^= 1 << UInt8(random.draw(below: 8))
        return true
    }

    /// Opens the folder for a new process run: truncates the torn tail and recovers the valid records.
    mutating func open(by writer: WriterID) {
        for index in segments.indices {
            let found = records(of: index)
            segments[index].end = found.reduce(segments[index].base) { max($0, $1.record.end) }
            if index == segments.count - 1 {
                let written = found.last?.bytes.upperBound ?? SegmentHeader.bytesCount
                segments[index].bytes.removeLast(segments[index].bytes.count - written)
            }
        }
        sync()
        lives = Array((lives + [WriterRun(writer: writer, start: end)]).suffix(WriterRun.countMax))
    }
}
