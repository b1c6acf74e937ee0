import Platform
import Synchronization
package import Telemetry
import Upkeep

/// Deletes stored segments. A position means nothing unless the log still has the id that comes with it.
extension IngestLog {
    /// The part of `sizeBytes` that is stored already and gives way to new readings.
    package var keptBytes: UInt64 { state.withLock { $0.keptBytes } }
    package var neededBytes: UInt64 { state.withLock { $0.sizeBytes - $0.keptBytes } }

    /// Deletes the segments whose readings all precede `position`, except the last segment. Damaged ones move to
    /// `damaged/`, which keeps `DataFolder.damagedCountMax` of them.
    /// - Parameter time: for so many microseconds the segments stay, as room allows. A later call deletes them.
    package func trim(before position: LogPosition, of id: LogID, after time: Int64 = 0) async {
        note(stored: position, of: id)
        await reading.run { [self] in
            _ = release(state.withLock { $0.kept.expired(after: time, now: SystemClock().moment) })
            while isCrowded, release(1) {}
        }
    }

    func note(stored position: LogPosition, of id: LogID) {
        state.withLock {
            if $0.id == id { $0.kept.note(stored: position, bases: $0.segments.map(\.base), now: SystemClock().moment) }
        }
    }

    /// Keeps the readings from `position` on until they are trimmed again.
    func hold(from position: LogPosition, of id: LogID) {
        state.withLock { if $0.id == id { $0.kept.hold(from: position, bases: $0.segments.map(\.base)) } }
    }

    private var isCrowded: Bool {
        guard keptBytes > 0, let disk = FileSystem(of: folder.path) else { return false }
        return KeptSegments.isCrowded(logBytes: sizeBytes, freeBytes: UInt64(clamping: disk.free))
    }

    /// Deletes up to `count` of the oldest stored segments. Call it on `reading`.
    /// - Returns: whether any was deleted.
    func release(_ count: Int) -> Bool {
        let (id, trimmed) = state.withLock { state in
            let count = state.failure?.code == .closed ? 0 : state.kept.release(count)
            defer { state.segments.removeFirst(count) }
            return (state.id, Array(state.segments[..<count]))
        }
        guard !trimmed.isEmpty else { return false }
        reader.withLock { $0.forget() }
        // Delete the oldest first, so that a crash leaves no gap in the log.
        for segment in trimmed {
            let path = folder.log + "/" + segment.name
            if segment.isDamaged {
                folder.setAside(path, log: id, base: segment.base)
            } else {
                _ = folder.calls.unlink(path)
            }
        }
        return true
    }
}
