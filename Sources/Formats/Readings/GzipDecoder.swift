import CZlib

/// Incrementally decompresses a gzip stream (RFC 1952) of one or more concatenated members.
///
/// Pass each chunk as it arrives, then call `finish`. After an error, every call rethrows it. Not thread-safe.
package final class GzipDecoder {
    /// The output step size. A decompression bomb costs at most one step beyond the limit.
    private static let stepByteCount = 64 * 1024
    /// A 32 KiB window (15) and gzip only (16), so zlib and raw streams are rejected as corrupt.
    private static let windowBits: Int32 = 15 + 16
    /// The same, but zlib's header (RFC 1950) may stand in the place of gzip's (32).
    private static let eitherWindowBits: Int32 = 15 + 32

    private let limitBytes: Int
    private var produced = 0
    /// Heap-allocated because zlib's state points back to it, so its address must not change.
    private let stream: UnsafeMutablePointer<z_stream>
    private let room = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: stepByteCount)
    private var isWithinMember = false
    private var hasMember = false
    private var failure: GzipError?

    /// - Parameter limitBytes: The maximum total output size.
    package init(limitBytes: Int, allowsZlib: Bool = false) {
        precondition(limitBytes >= 0, "a limit of \(limitBytes) bytes")
        self.limitBytes = limitBytes
        stream = .allocate(capacity: 1)
        stream.initialize(to: z_stream())
        let status = inflateInit2_(
            stream, allowsZlib ? Self.eitherWindowBits : Self.windowBits, ZLIB_VERSION,
            Int32(truncatingIfNeeded: MemoryLayout<z_stream>.size))
        precondition(status == Z_OK, "inflateInit2 returned \(status): no memory, or zlib and its header differ")
    }

    deinit {
        inflateEnd(stream)
        stream.deinitialize(count: 1)
        stream.deallocate()
        room.deallocate()
    }

    /// Decompresses `chunk` and appends the result to `output`.
    package func decode(_ chunk: UnsafeRawBufferPointer, into output: inout [UInt8]) throws(GzipError) {
        if let failure { throw failure }
        var rest = chunk[...]
        while !rest.isEmpty {
            // zlib counts in 32 bits.
            let part = UnsafeRawBufferPointer(rebasing: rest.prefix(Int(Int32.max)))
            rest = rest.dropFirst(part.count)
            do throws(GzipError) {
                try inflate(part, into: &output)
            } catch {
                failure = error
                throw error
            }
        }
    }

    package func decode(_ chunk: [UInt8], into output: inout [UInt8]) throws(GzipError) {
        try chunk.span.withUnsafeBytes { bytes throws(GzipError) in try decode(bytes, into: &output) }
    }

    /// Signals the end of the input, and throws if the stream is truncated.
    package func finish() throws(GzipError) {
        if let failure { throw failure }
        guard hasMember, !isWithinMember else { throw .truncated }
    }

    /// Decompresses a complete stream.
    package static func decode(_ bytes: [UInt8], limitBytes: Int, allowsZlib: Bool = false) throws(GzipError) -> [UInt8]
    {
        let decoder = GzipDecoder(limitBytes: limitBytes, allowsZlib: allowsZlib)
        var output: [UInt8] = []
        try decoder.decode(bytes, into: &output)
        try decoder.finish()
        return output
    }

    private func inflate(_ input: UnsafeRawBufferPointer, into output: inout [UInt8]) throws(GzipError) {
        // zlib reads `next_in` and never writes through it.
        stream.pointee.next_in = UnsafeMutablePointer(
            mutating: input.baseAddress?.assumingMemoryBound(to: UInt8.self))
        stream.pointee.avail_in = UInt32(truncatingIfNeeded: input.count)
        defer {
            stream.pointee.next_in = nil
            stream.pointee.avail_in = 0
        }
        // After filling the output buffer, zlib may have more output even if the input is exhausted.
        var isStepFull = false
        while stream.pointee.avail_in > 0 || isStepFull {
            if !isWithinMember {
                guard stream.pointee.avail_in > 0 else { return }
                if hasMember { inflateReset(stream) }
                isWithinMember = true
            }
            isStepFull = try step(into: &output)
        }
    }

    /// Calls zlib once, allowing one byte beyond the limit to distinguish reaching it from exceeding it.
    /// - Returns: true if the output buffer was filled.
    private func step(into output: inout [UInt8]) throws(GzipError) -> Bool {
        let asked = min(room.count - 1, limitBytes - produced) + 1
        stream.pointee.next_out = room.baseAddress
        stream.pointee.avail_out = UInt32(truncatingIfNeeded: asked)
        let status = CZlib.inflate(stream, Z_NO_FLUSH)
        let made = asked - Int(stream.pointee.avail_out)
        output.append(contentsOf: UnsafeBufferPointer(rebasing: room[..<min(made, limitBytes - produced)]))
        guard made <= limitBytes - produced else { throw .tooLarge(limit: limitBytes) }
        produced += made
        switch status {
        case Z_OK: return made == asked
        // No progress without more input: the chunk is used up.
        case Z_BUF_ERROR where stream.pointee.avail_in == 0: return false
        case Z_STREAM_END:
            isWithinMember = false
            hasMember = true
            return false
        default: throw .corrupt(reason(of: status))
        }
    }

    private func reason(of status: Int32) -> String {
        // zlib would report trailing bytes after the last member as "incorrect header check".
        if hasMember, stream.pointee.total_in < 10 { return "other bytes follow its end" }
        if let message = stream.pointee.msg { return String(cString: message) }
        return status == Z_NEED_DICT ? "it needs a dictionary" : "zlib code \(status)"
    }
}
