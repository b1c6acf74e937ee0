import CZstd
import Telemetry

/// Writes and reads the columns of blocks through libzstd (https://facebook.github.io/zstd/zstd_manual.html).
///
/// A column is its length, the length of its zstd frame, and the frame. Where a frame would save nothing, its length is
/// 0 and the column follows as it is. Each column has a frame of its own, because their bytes have different statistics.
final class Compressor {
    private var packing: OpaquePointer?
    private var unpacking: OpaquePointer?
    private var buffer: [UInt8] = []

    private static let level: Int32 = 3
    /// A frame's header and tables outweigh what a shorter column could save.
    private static let packedBytesMin = 48

    deinit {
        ZSTD_freeCCtx(packing)
        ZSTD_freeDCtx(unpacking)
    }

    func write(_ column: ByteWriter, to output: inout ByteWriter) {
        output.writeVarint(column.count)
        column.withUnsafeBytes { plain in
            let packedCount = plain.count < Self.packedBytesMin ? 0 : pack(plain)
            output.writeVarint(packedCount)
            buffer.withUnsafeBytes {
                output.write(bytes: packedCount == 0 ? plain : UnsafeRawBufferPointer(rebasing: $0[..<packedCount]))
            }
        }
    }

    /// - Returns: The length of the frame in `buffer`; 0 if it is no shorter than the column.
    private func pack(_ plain: UnsafeRawBufferPointer) -> Int {
        packing = packing ?? ZSTD_createCCtx()
        guard let packing else { return 0 }
        reserve(ZSTD_compressBound(plain.count))
        let room = buffer.count
        let count = ZSTD_compressCCtx(packing, &buffer, room, plain.baseAddress, plain.count, Self.level)
        return ZSTD_isError(count) == 0 && count < plain.count ? count : 0
    }

    /// Passes the next column to `body`, which must read all of it.
    func read(
        from input: inout ByteReader, bytesMax: Int, _ body: (inout ByteReader) throws(FormatError) -> Void
    ) throws(FormatError) {
        let count = try input.readCount(of: "bytes of a column", max: bytesMax)
        let packedCount = try input.readCount(of: "packed bytes of a column", max: count)
        guard packedCount > 0 else { return try ByteReader.read(all: try input.readBytes(count: count), body) }
        let packed = try input.readBytes(count: packedCount)
        reserve(count)
        unpacking = unpacking ?? ZSTD_createDCtx()
        guard let unpacking, ZSTD_decompressDCtx(unpacking, &buffer, count, packed.baseAddress, packedCount) == count
        else { throw .invalid(what: "zstd frame") }
        try buffer.withUnsafeBytes { all in
            Result { () throws(FormatError) in
                try ByteReader.read(all: UnsafeRawBufferPointer(rebasing: all[..<count]), body)
            }
        }.get()
    }

    private func reserve(_ count: Int) {
        if buffer.count < count { buffer = [UInt8](repeating: 0, count: count) }
    }
}
