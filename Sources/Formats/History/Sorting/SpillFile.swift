import Foundation
import Telemetry

/// A temporary file of readings.
final class SpillFile: Sendable {
    private struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    private static let stride = MemoryLayout<HistoryReading>.stride
    /// `/tmp` is in memory on many systems, and `/var/tmp` is not.
    private static let usualFolder =
        ProcessInfo.processInfo.environment["TMPDIR"].flatMap { $0.isEmpty ? nil : $0 }
        ?? (access("/var/tmp", W_OK) == 0 ? "/var/tmp" : "/tmp")

    private let descriptor: Int32
    private let folder: String

    /// - Parameter folder: nil for that of temporary files.
    init(in folder: String?) throws {
        let folder = folder ?? Self.usualFolder
        do { descriptor = try NamelessFile.open(in: folder) } catch { throw Self.failure(error.code, in: folder) }
        self.folder = folder
    }

    deinit { close(descriptor) }

    func write(_ readings: [HistoryReading], at index: Int) throws {
        try readings.withUnsafeBytes { bytes in
            try transfer(bytes.count) {
                pwrite(descriptor, bytes.baseAddress?.advanced(by: $0), bytes.count - $0, index * Self.stride + $0)
            }
        }
    }

    func read(_ range: Range<Int>) throws -> [HistoryReading] {
        try [HistoryReading](unsafeUninitializedCapacity: range.count) { buffer, count in
            let (start, size) = (UnsafeMutableRawPointer(buffer.baseAddress), range.count * Self.stride)
            try transfer(size) {
                pread(descriptor, start?.advanced(by: $0), size - $0, range.lowerBound * Self.stride + $0)
            }
            count = range.count
        }
    }

    private func transfer(_ size: Int, _ step: (_ done: Int) -> Int) throws {
        var done = 0
        while done < size {
            let result = step(done)
            guard result > 0 || result < 0 && errno == EINTR else {
                throw Self.failure(result == 0 ? EIO : errno, in: folder)
            }
            done += max(0, result)
        }
    }

    private static func failure(_ code: Int32, in folder: String) -> Failure {
        let remedy = folder == usualFolder ? "Set TMPDIR to a folder with" : "It needs"
        return Failure(
            description:
                "cannot sort the readings in \(ShownText.harmless(folder)): \(String(cString: strerror(code))). "
                + "\(remedy) \(stride) bytes free for each reading")
    }
}
