package import Core
import Platform
import Synchronization
package import Telemetry

extension IngestLog {
    /// A cursor that covers all readings and verdicts from `position` on. It may also return earlier records, which the
    /// caller skips.
    package func cursor(at position: LogPosition) -> LogCursor {
        state.withLock { state in
            let segment = state.segments.last { $0.base <= position } ?? state.segments[0]
            return Self.start(of: segment, id: state.id)
        }
    }

    private static func start(of segment: Segment, id: LogID) -> LogCursor {
        LogCursor(log: id, segment: segment.base, offset: UInt64(SegmentHeader.bytesCount))
    }

    /// Reads about `bytesMax` bytes of records from `cursor`, synced or not, and at least one if any exists. A cursor
    /// into a trimmed segment continues at the first remaining one.
    ///
    /// Corrupt bytes are skipped and counted; lost readings show as gaps between positions.
    /// - Parameter wanted: Leaves out the records that end before this position, without decoding them. A cursor begins at a
    ///   segment's start, so they can hold a million readings.
    /// - Throws: `.staleCursor`, `.closed`, `.busy`, `.folder` (the file cannot be opened; retry or give up).
    package func read(from cursor: LogCursor, bytesMax: Int, wanted: LogPosition = .start) async throws(LogError)
        -> LogChunk
    {
        try beginCall()
        let result = await reading.run { () -> Result<LogChunk, LogError> in
            self.endCall()
            do throws(LogError) {
                return .success(try self.readNow(from: cursor, bytesMax: bytesMax, wanted: wanted))
            } catch {
                return .failure(error)
            }
        }
        return try result.get()
    }

    private func readNow(from cursor: LogCursor, bytesMax: Int, wanted: LogPosition) throws(LogError) -> LogChunk {
        let (id, segments, end, failure) = state.withLock { ($0.id, $0.segments, $0.end, $0.failure) }
        if let failure, failure.code == .closed { throw failure }
        guard cursor.log == id, var index = segments.firstIndex(where: { $0.base >= cursor.segment }) else {
            throw LogError(.staleCursor, "invalid read position in log \(id): \(cursor); get a new cursor")
        }
        let seal = FrameSeal(log: id)
        let bytesMax = min(max(bytesMax, 1), Self.readBytesMax)
        var next = segments[index].base == cursor.segment ? cursor : Self.start(of: segments[index], id: id)
        var records: [LogRecord] = []
        var damagedSpans = 0
        var position = segments[index].base
        var bytesLeft = bytesMax
        while true {
            let segment = segments[index]
            let offset = Self.place(next.offset, in: segment)
            let path = folder.log + "/" + segment.name
            let part = try reader.withLock { (reader) throws(LogError) in
                try reader.read(
                    segment, at: path, from: offset, bytesMax: bytesLeft, wanted: wanted, seal: seal, folder: folder)
            }
            records += part.records
            damagedSpans += part.damagedSpans
            if part.damagedSpans > 0 { markDamaged(segment.base) }
            position = max(position, part.position)
            next = LogCursor(log: id, segment: segment.base, offset: part.offset)
            bytesLeft -= Int(clamping: part.offset - part.firstOffset)
            guard part.isAtEnd else { break }
            if index == segments.count - 1 {
                return LogChunk(
                    records: records, next: next, isAtEnd: true, damagedSpans: damagedSpans,
                    position: max(position, end))
            }
            index += 1
            position = max(position, segments[index].base)
            next = Self.start(of: segments[index], id: id)
            if bytesLeft <= 0 { break }
        }
        return LogChunk(
            records: records, next: next, isAtEnd: false, damagedSpans: damagedSpans, position: position)
    }

    /// Clamps a cursor's offset to a valid frame start in the segment.
    private static func place(_ offset: UInt64, in segment: Segment) -> UInt64 {
        let first = UInt64(SegmentHeader.bytesCount)
        guard offset >= first, offset % UInt64(RecordFrame.alignment) == 0 else { return first }
        return min(offset, max(first, segment.writtenBytes))
    }

    /// Keeps the segment from being deleted when it is trimmed.
    private func markDamaged(_ base: LogPosition) {
        state.withLock { state in
            guard let index = state.segments.firstIndex(where: { $0.base == base }) else { return }
            state.segments[index].isDamaged = true
        }
    }
}
