import Dispatch
import Logging
import Node
import Pipeline
import Platform
import Ports
import ServiceLifecycle
import Store
import Synchronization
import Telemetry

/// Checks an embedded store for damage, and writes the backups of `--backup-dir`, each once a day.
final class StoreCare: Service, TroubleSource, CustomStringConvertible {
    private let settings: NodeSettings
    private let live: LiveSettings
    private let store: any Store
    private let standing: Standing
    private let board: CareBoard
    private let logger: Logger
    private let clock = SystemClock()
    /// Why the last attempt at a backup failed.
    private let failure = Mutex<String?>(nil)
    private let queue = DispatchQueue(label: "starling.store-care", qos: .utility)

    /// The pause before each look. The first one leaves the disk to the node's start.
    private static let period = Duration.seconds(10)
    /// The owner of this slot checks the file that the nodes of a machine share.
    private static let checkSlot = Slot(of: DeviceID(unchecked: "starling/check"))
    /// In microseconds: the time between two checks, and the longest between two attempts at a backup.
    private static let checkEvery: Int64 = 86_400_000_000
    private static let retryMax: Int64 = 3_600_000_000
    /// A failed attempt is repeated after this many times its own duration, so that the node spends little time on them.
    private static let retryTimes: Int64 = 20

    var description: String { "store care" }

    init(
        _ settings: NodeSettings, _ live: LiveSettings, store: any Store, standing: Standing, board: CareBoard,
        logger: Logger
    ) {
        (self.settings, self.store, self.standing, self.board, self.logger) = (settings, store, standing, board, logger)
        self.live = live
        if live.values.backupDirectory != nil { board.note(lastBackup: nil) }
    }

    func troubles(at time: Instant) -> [Trouble] {
        guard let reason = failure.withLock({ $0 }) else { return [] }
        return [
            Trouble(
                .backup, .medium,
                "Today's backup has failed on node \(settings.name). The earlier ones are kept. Check the folder in "
                    + "--backup-dir and its disk; the node tries again. The cause: \(reason)")
        ]
    }

    func run() async throws {
        await cancelWhenGracefulShutdown { await self.watch() }
    }

    private func watch() async {
        var (checkAt, backUpAt) = (clock.moment, clock.moment)
        var known = live.values.backupDirectory
        let zone = LocalClock(settings.timeZone)
        while (try? await Task.sleep(for: Self.period)) != nil {
            if let file = store as? SQLiteStore, checkAt <= clock.moment, standing.owns(Self.checkSlot) {
                await aside { file.check() }
                checkAt = clock.moment.advanced(byMicroseconds: Self.checkEvery)
            }
            if exchange(&known, with: live.values.backupDirectory) != known {
                backUpAt = clock.moment
                failure.withLock { $0 = nil }
                board.forgetBackups()
            }
            guard let path = known, let flock = standing.knownFlock else { continue }
            let (folder, start) = (
                BackupFolder(path, flock: flock, dataDirectory: settings.dataDirectory), clock.moment
            )
            // An outage and damage have alarms of their own.
            let isDue = backUpAt <= start && store.isReachable && !store.troubles.contains { $0.cause == .damage }
            await aside {
                let day = zone.date(of: self.clock.instant)
                if isDue { self.backUp(to: folder, day: day) }
                self.board.note(lastBackup: folder.last(through: day))
            }
            guard isDue, failure.withLock({ $0 }) != nil else { continue }
            let pause = min(clock.moment.microseconds(since: start) * Self.retryTimes, Self.retryMax)
            backUpAt = clock.moment.advanced(byMicroseconds: pause)
        }
    }

    private func backUp(to folder: BackupFolder, day: String) {
        do {
            if let file = try folder.complete(day: day, of: settings.store) {
                logger.info("backup", metadata: ["file": "\(file)"])
            }
            failure.withLock { $0 = nil }
        } catch {
            failure.withLock { $0 = "\(error)" }
        }
    }

    /// Runs blocking work on the queue. A shutdown does not wait for it: the next backup removes a partial file.
    private func aside(_ work: @escaping @Sendable () -> Void) async {
        let (done, input) = AsyncStream.makeStream(of: Void.self)
        queue.async {
            work()
            input.finish()
        }
        for await _ in done {}
    }
}
