import Core
import Ports
import Telemetry

/// A machine of the `CopyWorld`: a disk, and a process while it is up.
final class CopyHost {
    /// A log or a copy on the disk.
    final class Log {
        var folder: VirtualFolder
        /// Whose copy it is; nil for the host's own log.
        var source: LogSource?
        /// How far the log was stored when the keeper last trimmed this copy.
        var mark: (log: LogID, position: LogPosition)?
        var isDamaged = false
        /// The numbers of the readings that are written and not synced.
        var unsynced: [Int] = []

        init(_ folder: VirtualFolder, source: LogSource? = nil) {
            (self.folder, self.source) = (folder, source)
        }
    }

    /// An `IngestCore` at work on one log.
    final class Runner {
        var core: IngestCore
        let log: Log
        /// The copy that it has taken over; nil for the own log.
        let number: KeeperCore.Number?
        var isStopped = false

        init(_ core: IngestCore, log: Log, number: KeeperCore.Number? = nil) {
            (self.core, self.log, self.number) = (core, log, number)
        }
    }

    /// One process run.
    final class Life {
        unowned let host: CopyHost
        let owner: Owner
        let own: Runner
        var takeovers: [KeeperCore.Number: Runner] = [:]
        var keeper: KeeperCore
        var neighbours = Neighbours()
        var sightings: [String: Neighbours.Sighting] = [:]
        var isWanted = true
        var leftAt: Moment?
        var requests: [IngestCore.RequestID: [Int]] = [:]

        init(on host: CopyHost, incarnation: UInt64, own: Runner) {
            (self.host, self.own) = (host, own)
            owner = Owner(name: host.name, incarnation: incarnation)
            keeper = KeeperCore(node: host.name)
        }

        var isRunning: Bool { host.life === self }
        var runners: [Runner] { [own] + takeovers.sorted { $0.key < $1.key }.map(\.value) }

        var news: CopyNews {
            var news = CopyNews(from: owner, site: host.site)
            news.logs = runners.filter { $0.core.isSound }.map(\.core.notice)
            news.copies = keeper.ends
            return news
        }
    }

    let name: String
    let site: Site
    var own: Log
    var copies: [KeeperCore.Number: Log] = [:]
    var life: Life?
    var livesCount: UInt64 = 0
    /// The side of a partition.
    var isOnSide = false
    var slowUntil = Moment(microseconds: .min)
    var fullUntil = Moment(microseconds: .min)
    /// Whether every write and read fails, until the process ends and the disk is replaced.
    var isDiskDead = false

    init(name: String, zone: String, own: Log) {
        (self.name, self.own) = (name, own)
        site = Site(machine: name, zone: zone)
    }

    var logs: [Log] { [own] + copies.sorted { $0.key < $1.key }.map(\.value) }
}
