import Foundation
package import Telemetry

/// Node identity kept in the data folder: the cluster id, for starting while the store is unreachable, and the last
/// incarnation, so that the next is larger even if the clock goes back.
package struct FlockFile: Sendable {
    private let folder: URL

    package init(dataDirectory: String) {
        folder = URL(fileURLWithPath: dataDirectory)
    }

    /// The saved cluster id. Nil if it is missing or unreadable; the store then supplies it again.
    package var flock: FlockID? {
        guard let text = read("flock") else { return nil }
        return FlockID(text)
    }

    package func remember(_ flock: FlockID) throws {
        try write("\(flock)", to: "flock")
    }

    /// Returns an incarnation larger than all earlier ones: the time in microseconds, or the last one plus 1.
    package func nextIncarnation(now: Instant) throws -> UInt64 {
        let last = read("incarnation").flatMap { UInt64($0) } ?? 0
        let next = max(UInt64(clamping: now.microseconds), last == .max ? last : last + 1)
        do { try write("\(next)", to: "incarnation") } catch CocoaError.fileWriteOutOfSpace {
            // A full disk must not stop the start. The old file has room, and the number is needed only if the clock goes back.
            try? FileHandle(forWritingTo: folder.appending(path: "incarnation")).write(
                contentsOf: Data("\(next)\n".utf8))
        }
        return next
    }

    private static let bytesMax = 64

    private func read(_ name: String) -> String? {
        guard let data = try? Data(contentsOf: folder.appending(path: name)), data.count <= Self.bytesMax else {
            return nil
        }
        return String(decoding: data, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
    }

    /// Writes atomically through a temporary file, so that a crash leaves either the old or the new content.
    private func write(_ text: String, to name: String) throws {
        try Data((text + "\n").utf8).write(to: folder.appending(path: name), options: .atomic)
    }
}
