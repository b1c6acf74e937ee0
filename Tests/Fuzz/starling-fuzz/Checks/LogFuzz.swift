import Core
import Telemetry

/// Fuzzes the on-disk formats. The first byte selects a segment body, a record payload, a header or the `lives` file.
/// Checksums that would reject every mutation are repaired first, since corruption can also produce a valid one.
enum LogFuzz: FuzzCheck {
    static let log = LogID(high: 1, low: 2)
    static let seal = FrameSeal(log: log)

    static func encoded(_ record: LogRecord) -> [UInt8] {
        var writer = ByteWriter()
        do throws(FormatError) {
            try record.encode(into: &writer, seal: seal)
        } catch {
            preconditionFailure("read \(record), which cannot be written: \(error)")
        }
        return writer.bytes
    }

    // MARK: Segments

    struct Scan: Equatable {
        var records: [LogRecord] = []
        var undecodable = 0
        var damage: [Range<UInt64>] = []
        var torn: Range<UInt64>?
    }

    /// Scans a segment in windows, as the real driver does.
    static func scan(_ all: UnsafeRawBufferPointer, windowBytes: Int) -> Scan {
        var scan = Scan()
        var scanner = SegmentScanner(seal: seal, offset: 0)
        var start = 0
        var size = windowBytes
        while true {
            let end = min(all.count, start + size)
            let window = UnsafeRawBufferPointer(rebasing: all[start..<end])
            let before = scanner.offset
            switch scanner.next(in: window, startingAt: UInt64(start), isLast: end == all.count) {
            case .record(let frame, at: let offset):
                let payload = frame.payload(in: window, at: Int(offset) - start)
                if let record = try? LogRecord(frame: frame, payload: payload) {
                    scan.records.append(record)
                } else {
                    scan.undecodable += 1
                }
            case .damage(let range): scan.damage.append(range)
            case .needsMore:
                // A window of the maximum frame size must always let the scanner advance.
                if scanner.offset == before { size *= 2 } else { size = windowBytes }
                precondition(size <= 4 * RecordFrame.bytesMax, "a window of \(size) bytes does not decide")
                start = Int(scanner.offset)
            case .end(let torn):
                scan.torn = torn
                return scan
            }
        }
    }

    static func checkSegment(_ bytes: UnsafeRawBufferPointer, windowBytes: Int) {
        let whole = scan(bytes, windowBytes: max(1, bytes.count))
        let inWindows = scan(bytes, windowBytes: windowBytes)
        precondition(whole == inWindows, "whole \(whole), in windows of \(windowBytes) \(inWindows)")
        var end: UInt64 = 0
        for range in whole.damage + (whole.torn.map { [$0] } ?? []) {
            precondition(range.lowerBound >= end && !range.isEmpty, "\(whole)")
            end = range.upperBound
        }
        precondition(end <= UInt64(bytes.count), "\(whole)")
        for record in whole.records { checkRecord(record) }
    }

    /// Returns the segment with each frame's marker and checksum repaired.
    static func mended(_ bytes: UnsafeRawBufferPointer) -> [UInt8] {
        var bytes = Array(bytes)
        var offset = 0
        while offset + RecordFrame.headerBytes <= bytes.count {
            let payload = bytes[(offset + 8)..<(offset + 12)].reversed().reduce(0) { $0 << 8 | Int($1) }
            let end = (offset + RecordFrame.headerBytes + payload + 7) & ~7
            guard payload <= LogLimits.payloadBytesMax, end <= bytes.count else { break }
            withUnsafeBytes(of: seal.marker.littleEndian) { bytes.replaceSubrange(offset..<(offset + 4), with: $0) }
            let checksum = bytes.withUnsafeBytes {
                CRC32C.checksum(of: UnsafeRawBufferPointer(rebasing: $0[(offset + 8)..<end]), seed: seal.checksumSeed)
            }
            withUnsafeBytes(of: checksum.littleEndian) { bytes.replaceSubrange((offset + 4)..<(offset + 8), with: $0) }
            offset = end
        }
        return bytes
    }

    // MARK: Records

    static func checkRecord(_ record: LogRecord) {
        let bytes = encoded(record)
        let again = bytes.withUnsafeBytes { scan($0, windowBytes: $0.count) }
        precondition(again == Scan(records: [record]), "read \(record), then \(again)")
    }

    static func checkReadings(_ bytes: UnsafeRawBufferPointer) {
        let batch = try? ByteReader.read(all: bytes) { reader throws(FormatError) in try ReadingBatch(decoding: &reader)
        }
        guard let batch, !batch.isEmpty else { return }
        checkRecord(.readings(LogPosition(7), batch))
        let middle = batch.count / 2
        let halves = [batch.slice(0..<middle), batch.slice(middle..<batch.count)]
        let readings = halves.flatMap { half in (0..<half.count).map { half[$0] } }
        precondition(readings == (0..<batch.count).map { batch[$0] }, "sliced \(batch)")
    }

    static func checkVerdicts(_ bytes: UnsafeRawBufferPointer) {
        let batch = try? ByteReader.read(all: bytes) { reader throws(FormatError) in try VerdictBatch(decoding: &reader)
        }
        guard let batch, batch.count > 0 else { return }
        checkRecord(.verdicts(LogPosition(7), batch))
    }

    // MARK: Headers and writer runs

    /// Returns the first `count` bytes, with the last four replaced by a valid checksum.
    static func sealed(_ bytes: UnsafeRawBufferPointer, count: Int) -> [UInt8]? {
        guard bytes.count >= count else { return nil }
        var bytes = Array(bytes.prefix(count))
        let checksum = CRC32C.checksum(of: Array(bytes[..<(count - 4)]))
        withUnsafeBytes(of: checksum.littleEndian) { bytes.replaceSubrange((count - 4)..<count, with: $0) }
        return bytes
    }

    static func checkHeader(_ bytes: UnsafeRawBufferPointer) {
        _ = SegmentHeader.check(bytes)
        guard let sealed = sealed(bytes, count: SegmentHeader.bytesCount) else { return }
        guard case .valid(let header) = sealed.withUnsafeBytes(SegmentHeader.check) else { return }
        var writer = ByteWriter()
        header.encode(into: &writer)
        precondition(writer.withUnsafeBytes(SegmentHeader.check) == .valid(header), "read \(header)")
    }

    static func checkLives(_ bytes: UnsafeRawBufferPointer) {
        _ = WriterRun.decode(bytes, of: log)
        guard let sealed = sealed(bytes, count: WriterRun.bytesCount) else { return }
        let lives = sealed.withUnsafeBytes { WriterRun.decode($0, of: log) }
        precondition(lives.count <= WriterRun.countMax, "\(lives.count) lives")
        let again = WriterRun.encode(lives, of: log).withUnsafeBytes { WriterRun.decode($0, of: log) }
        precondition(again == lives, "read \(lives), then \(again)")
    }

    static func run(_ bytes: UnsafeRawBufferPointer) {
        guard let (first, rest) = bytes.divided() else { return }
        switch first % 6 {
        case 0: checkSegment(rest, windowBytes: 8 + Int(first))
        case 1: mended(rest).withUnsafeBytes { checkSegment($0, windowBytes: 8 + Int(first)) }
        case 2: checkReadings(rest)
        case 3: checkVerdicts(rest)
        case 4: checkHeader(rest)
        default: checkLives(rest)
        }
    }
}
