import Core
import Glibc
import Platform
import Synchronization
package import Telemetry
import Upkeep

extension IngestLog {
    /// Copies every valid record into a log with a new id and switches to it. Used when the store's checkpoint is
    /// missing or contradicts the log, as after restoring a disk or store.
    ///
    /// All positions are reduced by the old base, so the new log starts at 0 and keeps its gaps. Verdicts are copied
    /// too, so that readings are not scored again.
    ///
    /// The copy is written to `log.new`; then `log` becomes `log.old`, `log.new` becomes `log`, and `log.old` is
    /// removed. Each step is durable before the next, and opening completes or rolls back an interrupted switch, so one
    /// complete log always exists.
    /// - Parameter position: leaves out the readings before it. It then counts as the old base.
    /// - Returns: the old base. Subtract it from an old position to get the new one.
    /// - Throws: `.diskFull` (a second copy must fit) or `.folder`, with the old log still in use; `.failed`,
    ///   `.closed`.
    @discardableResult
    package func retire(newID: LogID, from position: LogPosition = .start) async throws(LogError) -> LogPosition {
        try beginCall()
        let result = await writing.run { () -> Result<LogPosition, LogError> in
            self.endCall()
            // Block reads while the files are replaced.
            return self.reading.runBlocking { self.retireNow(newID: newID, from: position) }
        }
        return try result.get()
    }

    private func retireNow(newID: LogID, from position: LogPosition) -> Result<LogPosition, LogError> {
        let (id, segments, end, failure) = state.withLock { ($0.id, $0.segments, $0.end, $0.failure) }
        if let failure { return .failure(failure) }
        let base = max(segments[0].base, position)
        // Keep the known end: even if the disk has lost the tail, those readings may still be in memory.
        let newEnd = LogPosition(end - base)
        do throws(LogError) {
            let copy = try copyRecords(of: segments, from: id, to: newID, base: base)
            try swapLogs()
            writer.withLock { writer in
                writer = LogWriter(
                    folder: folder, settings: settings, id: newID, replaces: id, current: copy.current,
                    file: copy.file, end: newEnd)
            }
            state.withLock { state in
                state.id = newID
                state.replaces = id
                (state.lives, state.kept) = ([], KeptSegments())
                state.segments = copy.segments + [copy.current]
                state.end = newEnd
            }
        } catch {
            if error.code == .failed {
                state.withLock { $0.failure = error }
            } else {
                folder.remove(folder: folder.newLog)
            }
            return .failure(error)
        }
        reader.withLock { $0.forget() }
        for segment in segments where segment.isDamaged {
            folder.setAside(folder.oldLog + "/" + segment.name, log: id, base: segment.base)
        }
        folder.remove(folder: folder.oldLog)
        return .success(base)
    }

    private func copyRecords(
        of segments: [Segment], from id: LogID, to newID: LogID, base: LogPosition
    ) throws(LogError) -> RetirementCopy {
        for leftover in [folder.newLog, folder.oldLog] { folder.remove(folder: leftover) }
        try DataFolder.make(folder.newLog)
        var copy = try RetirementCopy(
            folder: folder, settings: settings, id: newID, replaces: id, base: base)
        for segment in segments {
            let file = try folder.open(folder.log + "/" + segment.name, flags: O_RDONLY)
            var walker = SegmentWalker(
                file: file, from: UInt64(SegmentHeader.bytesCount), to: segment.writtenBytes, seal: FrameSeal(log: id),
                calls: folder.calls)
            walk: while true {
                switch walker.next() {
                case .record(let frame, at: let offset):
                    try copy.append(frame, of: walker, at: offset)
                case .damage: continue
                case .end: break walk
                }
            }
        }
        try folder.write([WriterRun(writer: life, start: .start)], of: newID, in: folder.newLog)
        try copy.finish()
        return copy
    }

    /// - Throws: `.failed` if `log` may no longer be the old log. The next open resolves that and may choose the copy,
    ///   so the copy must be left in place.
    private func swapLogs() throws(LogError) {
        try folder.syncFolder(folder.newLog)
        do throws(LogError) {
            try folder.move(folder.log, to: folder.oldLog)
            try folder.move(folder.newLog, to: folder.log)
        } catch {
            do throws(LogError) {
                if !DataFolder.isFolder(folder.log) { try folder.move(folder.oldLog, to: folder.log) }
                try folder.syncFolder(folder.path)
            } catch {
                throw LogError(.failed, error.message)
            }
            if !DataFolder.isFolder(folder.newLog) { throw LogError(.failed, error.message) }
            throw error
        }
    }
}

/// The log that `retire` builds in `log.new`: its full segments and the current one.
private struct RetirementCopy {
    private static let bufferBytesMax = 4 << 20

    private let folder: DataFolder
    private let settings: IngestLog.Settings
    private let id: LogID
    private let replaces: LogID
    private let seal: FrameSeal
    /// The old log's base, subtracted from every copied position.
    private let base: LogPosition
    private var buffer = ByteWriter()
    private(set) var segments: [Segment] = []
    private(set) var current: Segment
    private(set) var file: OpenFile
    /// The position after the last copied reading.
    private var end = LogPosition.start

    init(
        folder: DataFolder, settings: IngestLog.Settings, id: LogID, replaces: LogID, base: LogPosition
    ) throws(LogError) {
        self.folder = folder
        self.settings = settings
        self.id = id
        self.replaces = replaces
        seal = FrameSeal(log: id)
        self.base = base
        (file, current) = try folder.makeSegment(of: id, replaces: replaces, base: .start)
    }

    /// Copies a record's payload with a new position and checksum. A record that starts before the base (verdicts on
    /// trimmed readings) is re-encoded without that part.
    mutating func append(_ frame: RecordFrame, of walker: SegmentWalker, at offset: UInt64) throws(LogError) {
        guard frame.end > base else { return }
        let bytesAfter = current.writtenBytes + UInt64(buffer.count + frame.totalBytes)
        if bytesAfter > settings.segmentBytes, end > current.base {
            try finish()
            segments.append(current)
            (file, current) = try folder.makeSegment(of: id, replaces: replaces, base: end)
        } else if buffer.count + frame.totalBytes > Self.bufferBytesMax {
            try flush()
        }
        let isWritten = walker.withPayload(of: frame, at: offset) { payload -> Bool in
            do throws(FormatError) {
                if frame.position < base { try writeRest(of: frame, payload) } else { try write(frame, payload) }
                return true
            } catch {
                return false  // treated as damage: the readings become a gap in the positions
            }
        }
        if isWritten, frame.kind == .readings { end = max(end, LogPosition(frame.end - base)) }
    }

    private mutating func write(_ frame: RecordFrame, _ payload: UnsafeRawBufferPointer) throws(FormatError) {
        try RecordFrame.write(
            kind: frame.kind, count: frame.count, position: LogPosition(frame.position - base), seal: seal,
            into: &buffer
        ) { (writer) throws(FormatError) in writer.write(bytes: payload) }
    }

    private mutating func writeRest(of frame: RecordFrame, _ payload: UnsafeRawBufferPointer) throws(FormatError) {
        let record = try LogRecord(frame: frame, payload: payload)
        let rest = Int(base - frame.position)..<record.count
        let moved: LogRecord =
            switch record {
            case .readings(_, let batch): .readings(.start, batch.slice(rest))
            case .verdicts(_, let batch): .verdicts(.start, batch.slice(rest))
            }
        try moved.encode(into: &buffer, seal: seal)
    }

    mutating func finish() throws(LogError) {
        try flush()
        let number = folder.calls.uninterrupted { folder.calls.syncAll(file.descriptor) }
        guard number == 0 else { throw folder.failure("cannot sync the copy of the log", number) }
    }

    private mutating func flush() throws(LogError) {
        let length = current.writtenBytes + UInt64(buffer.count)
        current.allocatedBytes = try folder.reserve(file, from: current.allocatedBytes, bytes: length...length)
        let number = buffer.withUnsafeBytes { folder.calls.writeAll($0, to: file, at: current.writtenBytes) }
        guard number == 0 else { throw folder.failure("cannot write the copy of the log", number) }
        current.writtenBytes = length
        buffer.clear()
    }
}

extension DataFolder {
    fileprivate func makeSegment(
        of log: LogID, replaces: LogID, base: LogPosition
    ) throws(LogError) -> (file: OpenFile, segment: Segment) {
        let bytes = UInt64(SegmentHeader.bytesCount)
        return try makeSegment(
            SegmentHeader(log: log, base: base, replaces: replaces), in: newLog, bytes: bytes...bytes)
    }
}
