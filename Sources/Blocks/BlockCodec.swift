import CZlib
package import Telemetry

/// Packs readings into a block of bytes, and unpacks them (docs/develop/decisions/0046). One thread may use it at a time.
///
/// A block is its format's number, a CRC-32 of the rest, and three sections, each after its length: the head, the
/// anomalies, and the other readings. So a search for anomalies unpacks only those. A section of readings is their count
/// and four columns: `TimeColumn`, `ValueColumn`, `ScoreColumn` and `VerdictColumn`.
package final class BlockCodec {
    package static let readingsMax = 4_096
    private static let format: UInt8 = 1
    /// No column takes more for one reading.
    private static let columnBytesPerReadingMax = Verdict.reasonUTF8CountMax + 64

    private let compressor = Compressor()

    package init() {}

    /// - Parameters:
    ///   - rows: At most `readingsMax`, in order, with finite values and without duplicates.
    ///   - head: That of `rows`, if the block is to have one.
    package func encode(_ rows: ArraySlice<StoredReading>, head: BlockHead? = nil) -> [UInt8] {
        precondition(rows.count <= Self.readingsMax, "a block of \(rows.count) readings")
        var (body, section) = (ByteWriter(reserving: 4 * rows.count), ByteWriter(reserving: 4 * rows.count))
        func endSection() {
            body.writeVarint(section.count)
            section.withUnsafeBytes { body.write(bytes: $0) }
            section.clear()
        }
        head?.write(to: &section)
        endSection()
        let anomalies = rows.indices.filter { rows[$0].result == .anomaly }.map { rows[$0] }
        write(anomalies[...], to: &section)
        endSection()
        write(anomalies.isEmpty ? rows : rows.filter { $0.result != .anomaly }[...], to: &section)
        endSection()
        return body.withUnsafeBytes(Self.sealed)
    }

    /// Puts the format's number and the checksum before the sections.
    package static func sealed(_ body: UnsafeRawBufferPointer) -> [UInt8] {
        var block = ByteWriter(reserving: body.count + 5)
        block.write(format)
        block.write(checksum(of: body))
        block.write(bytes: body)
        return block.bytes
    }

    private static func checksum(of bytes: UnsafeRawBufferPointer) -> UInt32 {
        UInt32(truncatingIfNeeded: crc32_z(0, bytes.baseAddress?.assumingMemoryBound(to: UInt8.self), bytes.count))
    }

    private func write(_ rows: ArraySlice<StoredReading>, to output: inout ByteWriter) {
        guard !rows.isEmpty else { return }
        let segments = rows.segments
        var column = ByteWriter(reserving: 4 * rows.count)
        func endColumn() {
            compressor.write(column, to: &output)
            column.clear()
        }
        output.writeVarint(rows.count)
        TimeColumn.write(rows, segments, to: &column)
        endColumn()
        ValueColumn.write(rows, segments, to: &column)
        endColumn()
        ScoreColumn.write(rows, to: &column)
        endColumn()
        VerdictColumn.write(rows, to: &column)
        endColumn()
    }

    // MARK: Reading

    /// The sections of a block whose checksum is right. They are valid as long as the block's bytes are.
    package struct Sections {
        fileprivate let head, anomalies, others: UnsafeRawBufferPointer

        package init(_ block: UnsafeRawBufferPointer) throws(FormatError) {
            var input = ByteReader(block)
            guard try input.readUInt8() == format else { throw .invalid(what: "format of a block") }
            let sum = try input.readUInt32()
            guard sum == checksum(of: UnsafeRawBufferPointer(rebasing: block[input.offset...])) else {
                throw .invalid(what: "checksum of a block")
            }
            func next() throws(FormatError) -> UnsafeRawBufferPointer {
                try input.readBytes(count: try input.readCount(of: "bytes of a section", max: block.count))
            }
            (head, anomalies, others) = (try next(), try next(), try next())
            try input.expectEnd()
        }
    }

    package func head(of block: Sections) throws(FormatError) -> BlockHead {
        try ByteReader.read(all: block.head, BlockHead.init(from:))
    }

    package func anomalies(of block: Sections) throws(FormatError) -> [StoredReading] { try read(block.anomalies) }

    package func readings(of block: Sections) throws(FormatError) -> [StoredReading] {
        let (anomalies, others) = (try read(block.anomalies), try read(block.others))
        guard anomalies.count + others.count <= Self.readingsMax else { throw .invalid(what: "count of readings") }
        return anomalies.isEmpty ? others : anomalies[...].merged(with: others[...])
    }

    package func readings(of block: [UInt8]) throws(FormatError) -> [StoredReading] {
        try block.withUnsafeBytes { bytes in Result { () throws(FormatError) in try readings(of: Sections(bytes)) } }
            .get()
    }

    private func read(_ section: UnsafeRawBufferPointer) throws(FormatError) -> [StoredReading] {
        guard !section.isEmpty else { return [] }
        var input = ByteReader(section)
        let count = try input.readCount(of: "readings", max: Self.readingsMax)
        var rows = [StoredReading](repeating: StoredReading(series: 0, time: 0, value: 0), count: count)
        var segments: [Range<Int>] = []
        func column(_ body: (inout ByteReader) throws(FormatError) -> Void) throws(FormatError) {
            try compressor.read(from: &input, bytesMax: count * Self.columnBytesPerReadingMax, body)
        }
        try column { bytes throws(FormatError) in segments = try TimeColumn.read(&bytes, into: &rows) }
        try column { bytes throws(FormatError) in try ValueColumn.read(&bytes, segments, into: &rows) }
        try column { bytes throws(FormatError) in try ScoreColumn.read(&bytes, into: &rows) }
        try column { bytes throws(FormatError) in try VerdictColumn.read(&bytes, into: &rows) }
        try input.expectEnd()
        for index in rows.indices {
            guard rows[index].value.isFinite, index == 0 || rows[index - 1].precedes(rows[index]) else {
                throw .invalid(what: "order or value of a reading")
            }
        }
        return rows
    }
}
