import Core
import Foundation
import Logging
import Platform
import Ports
import Telemetry
import Transport
import Upkeep

extension StoreMemory: WireValue {}
extension Deed: WireValue {}

/// Keeps the memory of a `StoreWatch` in the data folder: the file `mark`, and in `deeds` a file for each deed
/// and one for the `JournalTrail`.
struct WatchFolder: StoreWatchHome {
    let ingestLog: IngestLog
    let logger: Logger
    private let queue = DispatchQueue(label: "starling.mark")

    init(beside log: IngestLog, logger: Logger) { (ingestLog, self.logger) = (log, logger) }

    var moment: Moment { SystemClock().moment }
    var time: Instant { SystemClock().instant }
    var log: IngestCore.OpenLog { ingestLog.found }

    private var mark: ValueFile<StoreMemory> { ValueFile(path: ingestLog.folder.path + "/mark") }
    private var deedsPath: String { ingestLog.folder.path + "/deeds" }
    private var journal: ValueFile<JournalTrail> { ValueFile(path: deedsPath + "/journal") }
    private func file(_ id: Deed.ID) -> ValueFile<Deed> { ValueFile(path: "\(deedsPath)/\(id)") }

    /// Blocks while it reads what the last run has left.
    func open() -> (memory: StoreMemory?, deeds: Set<Deed.ID>) {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: deedsPath)) ?? []
        return (mark.read(), Set(names.compactMap { Deed.ID($0) }))
    }

    /// Blocks like `open`.
    func openJournal() -> JournalTrail { journal.read() ?? JournalTrail() }

    func save(_ trail: JournalTrail) {
        write(.warning) {
            try DataFolder.make(deedsPath)
            try journal.write(trail)
        }
    }

    func save(_ memory: StoreMemory) {
        // A failure is repeated every few seconds, and the disk has an alarm of its own.
        write(.debug) { try mark.write(memory) }
    }

    func save(_ deed: Deed?, as id: Deed.ID) {
        write(.warning) {
            guard let deed else { return _ = unlink(file(id).path) }
            try DataFolder.make(deedsPath)
            try file(id).write(deed)
        }
    }

    func deed(_ id: Deed.ID) async -> Deed? {
        await withCheckedContinuation { done in queue.async { done.resume(returning: file(id).read()) } }
    }

    func sync() async { await withCheckedContinuation { done in queue.async { done.resume() } } }

    private func write(_ level: Logger.Level, _ body: @escaping @Sendable () throws -> Void) {
        queue.async {
            do { try body() } catch {
                logger.log(
                    level: level,
                    "cannot save what this node needs if the store steps back; check the data folder's disk",
                    metadata: ["reason": "\(error)"])
            }
        }
    }
}
