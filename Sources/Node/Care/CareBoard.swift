import Core
import Platform
import Ports
import Synchronization
import Telemetry

/// What a node knows of its own health. Its tasks write here, and peers and clients read.
package final class CareBoard: Sendable {
    struct State {
        var troubles = TroubleWatch()
        var clock = ClockWatch()
        var disks: [NodeReport.Disk] = []
        var sources: [any TroubleSource] = []
        /// Data that is gone, and when this was noticed.
        var losses: [(trouble: Trouble, at: Moment)] = []
        var deletions: [Trouble] = []
        var comparisons: [Trouble] = []
        var lostReadings: UInt64 = 0
        /// Why the last look at the store failed.
        var storeFailure: StoreError?
        var makesBackups = false
        var lastBackup: Instant?
        /// When the sender last found the flock working; nil if it does not.
        var workedAt: Moment?
    }

    /// How long a new node takes to look at its store, its backups and its broker, in microseconds.
    private static let lookingAround: Int64 = 30_000_000

    let state = Mutex(State())
    private let node: String
    private let clock = SystemClock()
    private let startedAt = SystemClock().moment

    init(node: String) {
        self.node = node
    }

    var report: NodeReport {
        var report = NodeReport(node: node, time: clock.instant)
        report.hasLookedAround = clock.moment.microseconds(since: startedAt) >= Self.lookingAround
        state.withLock {
            (report.troubles, report.disks) = ($0.troubles.troubles, $0.disks)
            (report.makesBackups, report.lastBackup) = ($0.makesBackups, $0.lastBackup)
        }
        return report
    }
}
