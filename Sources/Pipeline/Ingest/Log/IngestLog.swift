package import Core
import Platform
import Synchronization
package import Telemetry
import Upkeep

/// A node's ingest log, which makes readings durable before they are acknowledged.
///
/// Writes and reads use separate queues, so reading a backlog never delays an append, and neither blocks the
/// cooperative thread pool. Positions count readings; see `LogPosition`.
package final class IngestLog: Sendable {
    /// Maximum number of queued appends and reads. Each holds its records in memory.
    package static let callsWaitingMax = 1024
    /// Maximum encoded size of one append, in bytes. Callers split larger batches.
    package static let appendBytesMax = 64 << 20
    /// Maximum size of one `read` in bytes, regardless of the size requested.
    package static let readBytesMax = 16 << 20

    /// State shared by both queues and the getters.
    struct State {
        var id: LogID
        var replaces: LogID?
        var lives: [WriterRun]
        /// The segments, sorted by base. Never empty; the last is being written.
        var segments: [Segment]
        var end: LogPosition
        /// The error that stopped the log from accepting appends, if any.
        var failure: LogError?
        var callsWaiting = 0
        var kept = KeptSegments()

        var keptBytes: UInt64 { segments.prefix(kept.count).reduce(0) { $0 + $1.allocatedBytes } }
        var sizeBytes: UInt64 { segments.reduce(0) { $0 + $1.allocatedBytes } }
    }

    let folder: DataFolder
    let settings: Settings
    let state: Mutex<State>
    /// Used only on `writing`; the lock just satisfies the compiler. Nil once closed.
    let writer: Mutex<LogWriter?>
    /// Used only on `reading`.
    let reader: Mutex<LogReader>
    let writing = SerialQueue("starling.log.write")
    let reading = SerialQueue("starling.log.read")

    private init(folder: DataFolder, settings: Settings, opened: LogOpening.Opened) {
        self.folder = folder
        self.settings = settings
        (life, inheritedEnd) = (opened.life, opened.end)
        state = Mutex(
            State(
                id: opened.id, replaces: opened.replaces, lives: opened.lives, segments: opened.segments,
                end: opened.end))
        let last = opened.segments[opened.segments.count - 1]
        writer = Mutex(
            LogWriter(
                folder: folder, settings: settings, id: opened.id, replaces: opened.replaces, current: last,
                file: opened.file, end: opened.end))
        reader = Mutex(LogReader(calls: folder.calls))
    }

    /// Opens the log in `directory`, creating it if needed, and locks the folder. Blocks while every segment is read
    /// and verified.
    /// - Parameters:
    ///   - newID: the log's id if there is no log yet.
    ///   - base: where that new log begins. A copy of another log begins in its middle.
    ///   - writer: identifies this process run; random except in tests.
    ///   - calls: replaced by tests to inject disk failures.
    package static func open(
        directory: String, settings: Settings, newID: LogID, base: LogPosition = .start, writer: WriterID? = nil,
        calls: FileCalls = .system
    ) throws(LogError) -> (IngestLog, LogRecovery) {
        var random = SystemRandomNumberGenerator()
        let writer = writer ?? WriterID(using: &random)
        let folder = try DataFolder(path: directory, calls: calls)
        var opening = LogOpening(folder: folder, settings: settings)
        let opened = try opening.run(newID: newID, base: base, writer: writer)
        return (IngestLog(folder: folder, settings: settings, opened: opened), opened.recovery)
    }

    // MARK: State

    package var id: LogID { state.withLock { $0.id } }
    /// The log that `retire` copied this one from, in this or an earlier process run.
    package var replaces: LogID? { state.withLock { $0.replaces } }
    /// Identifies this process run. It is recorded on disk before the first append.
    package let life: WriterID
    /// Earlier process runs wrote the readings before this position.
    let inheritedEnd: LogPosition
    /// The earlier process runs that wrote this log, oldest first.
    package var lives: [WriterRun] { state.withLock { $0.lives } }
    /// The first position that has not been trimmed.
    package var base: LogPosition { state.withLock { $0.segments[0].base } }
    /// The position after the last reading written, synced or not.
    package var end: LogPosition { state.withLock { $0.end } }
    /// Disk space used, including preallocated space.
    package var sizeBytes: UInt64 { state.withLock { $0.sizeBytes } }
    package var limitBytes: UInt64 { settings.limitBytes }
    /// The log's current state, as the core needs it.
    var found: IngestCore.OpenLog {
        state.withLock {
            .init(id: $0.id, base: $0.segments[0].base, end: $0.end, replaces: $0.replaces, lives: $0.lives)
        }
    }

    // MARK: Appending

    /// Appends `records` in call order. With `sync`, makes them and all earlier records durable. Each call syncs once,
    /// so pass many records for group commit, or none to only sync.
    ///
    /// Readings may start beyond the end, leaving a permanent gap of lost positions. This lets a caller that knows the
    /// log once extended further avoid reusing positions. Verdicts must refer to synced readings, so that they prove
    /// the log's extent if its tail is damaged.
    ///
    /// - Throws: `.full` (verdicts alone may exceed the limit by `Settings.verdictsOvershootBytes`), `.diskFull`,
    ///   `.busy` or `.invalidRecords`, with nothing written and positions unchanged. `.failed`, also on every later
    ///   call: the disk's state is unknown until the log is reopened. `.closed`.
    package func append(_ records: [LogRecord], sync: Bool) async throws(LogError) {
        try beginCall()
        let result = await writing.run { () -> Result<Void, LogError> in
            self.endCall()
            while true {
                let result = self.appendNow(records, sync: sync)
                guard case .failure(let error) = result, error.code == .full || error.code == .diskFull,
                    self.keptBytes > 0, self.reading.runBlocking({ self.release(1) })
                else { return result }
            }
        }
        try result.get()
    }

    private func appendNow(_ records: [LogRecord], sync: Bool) -> Result<Void, LogError> {
        let (failure, otherBytes) = state.withLock { state in
            (state.failure, state.segments.dropLast().reduce(0) { $0 + $1.allocatedBytes })
        }
        if let failure { return .failure(failure) }
        do throws(LogError) {
            if !records.isEmpty { try write(records, otherBytes: otherBytes) }
            if sync { try writer.withLock { (writer) throws(LogError) in try writer?.sync() } }
            return .success(())
        } catch {
            if error.code == .failed { state.withLock { $0.failure = error } }
            return .failure(error)
        }
    }

    private func write(_ records: [LogRecord], otherBytes: UInt64) throws(LogError) {
        try writer.withLock { (writer) throws(LogError) in
            guard let before = writer?.current else { return }
            // Publish after a failed append too, which may have reserved or released space.
            var written = [before]
            defer { publish(written, end: writer?.end) }
            do throws(LogError) {
                written = try writer?.append(records, otherBytes: otherBytes) ?? written
            } catch {
                written = [writer?.current ?? before]
                throw error
            }
        }
    }

    /// Makes an append visible to readers and getters. `segments` replace the last segment.
    private func publish(_ segments: [Segment], end: LogPosition?) {
        state.withLock { state in
            let index = state.segments.count - 1
            let isDamaged = state.segments[index].isDamaged
            state.segments.replaceSubrange(index..., with: segments)
            state.segments[index].isDamaged = isDamaged
            state.end = end ?? state.end
        }
    }

    // MARK: Closing

    /// Waits for earlier calls, syncs, and unlocks the folder. Later calls throw `.closed`.
    package func close() async {
        await writing.run {
            let wasOpen = self.state.withLock { state in
                defer { state.failure = LogError(.closed, "the log in \(self.folder.path) is closed") }
                return state.failure == nil
            }
            // Verdicts may be unsynced. A failure here only means that a few readings are scored again.
            self.writer.withLock { writer in
                if wasOpen { try? writer?.sync() }
                writer = nil
            }
        }
        await reading.run {
            self.reader.withLock { $0.forget() }
            self.folder.unlock()
        }
    }

    // MARK: Queued calls

    func beginCall() throws(LogError) {
        let isFull = state.withLock { state in
            if state.callsWaiting >= Self.callsWaitingMax { return true }
            state.callsWaiting += 1
            return false
        }
        if isFull {
            throw LogError(.busy, "\(Self.callsWaitingMax) calls wait for the log in \(folder.path); try again later")
        }
    }

    func endCall() {
        state.withLock { $0.callsWaiting -= 1 }
    }
}
