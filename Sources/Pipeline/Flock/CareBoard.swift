import Platform
package import Ports
package import Synchronization
package import Telemetry
package import Upkeep

/// What a node knows of its own health. Its tasks write here, and peers and clients read.
package final class CareBoard: Sendable {
    package struct State {
        package var troubles = TroubleWatch()
        package var clock = ClockWatch()
        package var disks: [NodeReport.Disk] = []
        package var sources: [any TroubleSource] = []
        /// Data that is gone, and when this was noticed.
        package var losses: [(trouble: Trouble, at: Moment)] = []
        package var deletions: [Trouble] = []
        package var comparisons: [Trouble] = []
        package var lostReadings: UInt64 = 0
        /// Why the last look at the store failed.
        package var storeFailure: StoreError?
        package var makesBackups = false
        package var lastBackup: Instant?
        /// When the sender last found the flock working; nil if it does not.
        package var workedAt: Moment?
    }

    /// How long a new node takes to look at its store, its backups and its broker, in microseconds.
    private static let lookingAround: Int64 = 30_000_000

    package let state = Mutex(State())
    private let node: String
    private let clock = SystemClock()
    private let startedAt = SystemClock().moment

    package init(node: String) {
        self.node = node
    }

    package var report: NodeReport {
        var report = NodeReport(node: node, time: clock.instant)
        report.hasLookedAround = clock.moment.microseconds(since: startedAt) >= Self.lookingAround
        state.withLock {
            (report.troubles, report.disks) = ($0.troubles.troubles, $0.disks)
            (report.makesBackups, report.lastBackup) = ($0.makesBackups, $0.lastBackup)
        }
        return report
    }

    /// Adds a part of the program whose troubles are this node's.
    package func watch(_ source: any TroubleSource) { state.withLock { $0.sources.append(source) } }

    /// Raises an alarm for data that is gone.
    package func noteLoss(in part: Trouble.Part, _ words: Wording) {
        let loss = Trouble(part, of: Trouble.loss, .high, words + ". Mark this alarm as seen to end it")
        state.withLock { $0.losses = $0.losses.filter { $0.trouble.key != loss.key } + [(loss, clock.moment)] }
    }

    package func forgetBackups() { state.withLock { ($0.makesBackups, $0.lastBackup) = (false, nil) } }

    /// Says that this node makes backups, and when its newest one was made.
    package func note(lastBackup: Instant?) {
        state.withLock { ($0.makesBackups, $0.lastBackup) = (true, lastBackup) }
    }
}
