import Formats
import Glibc

/// Reads a file or standard input in chunks, and unpacks it if it is gzip.
final class InputFile {
    static let standardInput = "-"
    private static let chunkBytesCount = 256 << 10
    /// Gzip unpacks to at most a thousand times its size.
    private static let packedChunkBytesCount = 4 << 10

    let name: String
    /// nil for a pipe.
    let bytesCount: Int?
    private(set) var position = 0
    private let descriptor: Int32
    private var gzip: GzipDecoder?

    init(_ path: String) throws {
        name = path == Self.standardInput ? "standard input" : path
        descriptor = path == Self.standardInput ? dup(STDIN_FILENO) : open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            throw Failure("cannot read \(name): \(errno == ENOENT ? "no such file" : String(cString: strerror(errno)))")
        }
        var status = stat()
        bytesCount = fstat(descriptor, &status) == 0 && status.st_mode & S_IFMT == S_IFREG ? status.st_size : nil
    }

    deinit { close(descriptor) }

    /// - Returns: nil at the end.
    func next() throws -> [UInt8]? {
        let chunk = try bytes(position == 0 || gzip != nil ? Self.packedChunkBytesCount : Self.chunkBytesCount)
        if position == 0, chunk.starts(with: [0x1F, 0x8B]) { gzip = GzipDecoder(limitBytes: .max) }
        position += chunk.count
        guard let gzip else { return chunk.isEmpty ? nil : chunk }
        var unpacked: [UInt8] = []
        do {
            if chunk.isEmpty { try gzip.finish() } else { try gzip.decode(chunk, into: &unpacked) }
        } catch {
            throw Failure(
                "\(name): the gzip data \(error == .truncated ? "ends too early" : "is damaged"); copy the file again")
        }
        return chunk.isEmpty ? nil : unpacked
    }

    private func bytes(_ wanted: Int) throws -> [UInt8] {
        try [UInt8](unsafeUninitializedCapacity: wanted) { buffer, count in
            while count < wanted {
                let result = read(descriptor, buffer.baseAddress?.advanced(by: count), wanted - count)
                if result == 0 { return }
                guard result > 0 || errno == EINTR else {
                    throw Failure("cannot read \(name): \(String(cString: strerror(errno)))")
                }
                count += max(0, result)
            }
        }
    }
}
