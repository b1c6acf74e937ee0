import Core
import Glibc
import Telemetry

/// Reads segments, caching the last file and the buffer. Confined to the log's reading queue.
struct LogReader {
    let calls: FileCalls
    private var file: OpenFile?
    private var path = ""
    private var buffer: [UInt8] = []

    init(calls: FileCalls) {
        self.calls = calls
    }

    mutating func forget() {
        file = nil
        path = ""
        buffer = []
    }

    /// The result of reading from one segment.
    struct Part {
        var records: [LogRecord] = []
        var damagedSpans = 0
        /// The offset in the segment after the unwanted records at the start.
        var firstOffset: UInt64
        /// The offset at which to continue.
        var offset: UInt64
        /// The position after the last reading read.
        var position: LogPosition
        var isAtEnd = false
    }

    /// Reads about `bytesMax` bytes of records, and at least one record, between `offset` and `segment.writtenBytes`.
    mutating func read(
        _ segment: Segment, at path: String, from offset: UInt64, bytesMax: Int, wanted: LogPosition,
        seal: FrameSeal, folder: DataFolder
    ) throws(LogError) -> Part {
        let file = try open(path, folder: folder)
        var walker = SegmentWalker(
            file: file, from: offset, to: segment.writtenBytes, seal: seal, calls: calls, windowBytes: bytesMax,
            buffer: buffer)
        buffer = []
        var part = Part(firstOffset: offset, offset: offset, position: segment.base)
        // A damaged span is skipped in one step, so that it is counted once.
        walk: while part.records.isEmpty || walker.offset - part.firstOffset < UInt64(bytesMax) {
            switch walker.next() {
            case .record(let frame, _) where frame.end < wanted:
                if frame.kind == .readings { part.position = max(part.position, frame.end) }
                if part.records.isEmpty { part.firstOffset = walker.offset }
                part.offset = walker.offset
            case .record(let frame, let place):
                let record = walker.withPayload(of: frame, at: place) { try? LogRecord(frame: frame, payload: $0) }
                if let record {
                    part.records.append(record)
                    if record.holdsReadings { part.position = max(part.position, record.end) }
                } else {
                    part.damagedSpans += 1
                }
                part.offset = walker.offset
            case .damage(let range):
                part.damagedSpans += 1
                part.offset = range.upperBound
            case .end(let torn):
                // All written bytes were once records, so any left after the last valid record are damage.
                if torn != nil || segment.writtenBytes > part.offset { part.damagedSpans += 1 }
                part.offset = max(part.offset, segment.writtenBytes)
                break walk
            }
        }
        part.isAtEnd = part.offset >= segment.writtenBytes
        buffer = walker.buffer
        return part
    }

    private mutating func open(_ path: String, folder: DataFolder) throws(LogError) -> OpenFile {
        if let file, self.path == path { return file }
        let opened = try folder.open(path, flags: O_RDONLY)
        file = opened
        self.path = path
        return opened
    }
}
