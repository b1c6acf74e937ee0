import Foundation
import Logging
import Pipeline
import Platform
import Ports
import Telemetry
import Upkeep

/// Watches the disks of the data folder and of an embedded store, on a thread of its own, because a failing disk blocks.
actor Disks {
    struct Look {
        var disks: [NodeReport.Disk] = []
        var troubles: [Trouble] = []
        var hasRoomForLog = true
    }

    private let settings: Node.Settings
    /// The data folder, and the store's if that is on another disk.
    private var folders: [String] = []
    private var watches: [DiskWatch] = []
    private var lookedAt: Moment?
    private let queue = SerialQueue("disks")

    nonisolated var unownedExecutor: UnownedSerialExecutor { queue.asUnownedSerialExecutor() }

    /// - Parameter saved: the `slowPaces` of the last run.
    init(_ settings: Node.Settings, saved: [[DiskWatch.Pace]]) {
        self.settings = settings
        let store = settings.storeFile.map { URL(filePath: $0).deletingLastPathComponent().path }
        var devices: Set<UInt64> = []
        folders = [settings.dataDirectory.map { URL(filePath: $0).standardized.path }, store].compactMap(\.self)
            .filter { FileSystem(of: $0).map { devices.insert($0.device).inserted } ?? false }
        watches = folders.indices.map { DiskWatch(slowPaces: $0 < saved.count ? saved[$0] : []) }
    }

    var slowPaces: [[DiskWatch.Pace]] { watches.map(\.slowPaces) }

    /// - Parameter refusing: whether the log, and whether the embedded store, has failed a write for lack of room.
    func look(log: IngestLog, refusing: (log: Bool, store: Bool), clock: SystemClock) -> Look {
        let elapsed = exchange(&lookedAt, with: clock.moment).map { clock.moment.microseconds(since: $0) } ?? 0
        var look = Look()
        for (index, folder) in folders.enumerated() {
            guard let disk = FileSystem(of: folder) else { continue }
            let (hasLog, hasStore) = (index == 0, index == folders.count - 1)
            // Stored segments give way before the disk is full, so their growth must not predict that.
            let free = disk.free + (hasLog ? Int64(clamping: log.keptBytes) : 0)
            watches[index].look(size: disk.size, free: free, after: elapsed)
            look.disks.append(
                NodeReport.Disk(folder: folder, size: disk.size, free: disk.free, fullIn: watches[index].fullIn))
            if hasLog { look.hasRoomForLog = watches[index].hasRoom }
            var uses: DiskWatch.Uses = hasLog ? [("the ingest log" as Wording, Int64(clamping: log.neededBytes))] : []
            if hasStore, let file = settings.storeFile, case let reserve = ReserveFile.path(ofStore: file) {
                uses.insert(
                    (
                        "the store" as Wording,
                        [file, file + "-wal", reserve].reduce(0) { $0 + FileSystem.bytes(of: $1) }
                    ), at: 0)
            }
            let trouble = watches[index].trouble(
                of: settings.machine + (hasLog ? "" : " store"), folder: "\(folder) on \(settings.machine)", uses: uses,
                isRefusing: hasLog && refusing.log || hasStore && refusing.store, clock: settings.wallClock,
                at: clock.instant)
            if let trouble { look.troubles.append(trouble) }
        }
        return look
    }
}

extension Node.Settings {
    /// A process that only drains a log has no mark.
    func storeGuard(_ store: any Store, _ log: IngestLog, _ logger: Logger) -> StoreGuard? {
        listens ? StoreGuard(node: name, store: store, log: log, clock: wallClock, logger: logger) : nil
    }
}
