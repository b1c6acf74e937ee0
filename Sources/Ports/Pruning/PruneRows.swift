package import Telemetry

/// Authorises a leader's writes. The store issues a strictly larger token at each election.
package struct FencingToken: Hashable, Comparable, Sendable, CustomStringConvertible {
    package let number: UInt64

    package init(_ number: UInt64) {
        self.number = number
    }

    package static func < (lhs: Self, rhs: Self) -> Bool { lhs.number < rhs.number }
    package var description: String { "\(number)" }
}

/// A record that the cluster was listening and that all device activity up to a given time is stored.
///
/// Only time between consecutive ticks, during which the cluster listened continuously, counts as silence; `total`
/// accumulates it. No ticks are written during an outage, and the first tick after one adds nothing.
package struct Tick: Hashable, Sendable {
    /// Everything that reached a node before this time is stored, including each device's `last_heard`.
    package let through: Instant
    /// Total listening time since the first tick, in microseconds.
    package let total: Int64

    package init(through: Instant, total: Int64) {
        self.through = through
        self.total = total
    }
}

package enum RunTurn: Hashable, Sendable {
    case begun(RunStart)
    /// The last run was too recent: retry after this many microseconds.
    case early(Int64)
}

/// The stored state at the start of a pruner run.
package struct RunStart: Hashable, Sendable {
    /// The start time, by the store's clock.
    package let time: Instant
    /// The earlier of `time` and the store's `SteadyClock`.
    package let steadyTime: Instant
    package let lastTick: Tick?
    package let approved: Approval?

    package init(time: Instant, steady: SteadyClock, lastTick: Tick?, approved: Approval?) {
        self.time = time
        steadyTime = min(time, steady.time)
        self.lastTick = lastTick
        self.approved = approved
    }
}

/// Why a pruner run was blocked: a member is absent, or too many devices are silent.
package struct Waiting: Hashable, Sendable {
    /// Human-readable, and identical across runs while the cause is the same.
    package let reason: String
    /// The approval that would unblock the pruner.
    package let approval: Approval

    package init(reason: String, approval: Approval) {
        self.reason = reason
        self.approval = approval
    }
}

/// The devices and members that an operator confirms are permanently gone.
package struct Approval: Hashable, Sendable {
    /// Covers silent devices that last reported at or before this time.
    package var heardThrough: Instant?
    /// Members that died: name and incarnation, sorted.
    package var members: [String]

    package init(heardThrough: Instant? = nil, members: [String] = []) {
        self.heardThrough = heardThrough
        self.members = members
    }
}

/// A device that may be deleted, unless it has reported since this row was read.
package struct SilentDevice: Hashable, Sendable {
    package let device: DeviceID
    package let lastHeard: Instant
    /// The number of stored readings, used to detect new ones.
    package let readings: UInt64
    package let isHidden: Bool
    /// What its deletion adds to the journal, in the same transaction.
    package var lines: [JournalEntry] = []

    package init(device: DeviceID, lastHeard: Instant, readings: UInt64, isHidden: Bool) {
        self.device = device
        self.lastHeard = lastHeard
        self.readings = readings
        self.isHidden = isHidden
    }
}

/// Progress through dropping expired readings. Only the store interprets it.
package struct RetentionCursor: Hashable, Sendable {
    package let series: Int64
    /// Whether an earlier step already wrote the audit row for the dropped readings.
    package let isTold: Bool

    package init(series: Int64, isTold: Bool = false) {
        self.series = series
        self.isTold = isTold
    }
}

package struct RetentionPart: Hashable, Sendable {
    /// The number of readings, or chunks, that this step dropped.
    package let dropped: Int
    /// Where to continue; nil when finished.
    package let next: RetentionCursor?

    package init(dropped: Int, next: RetentionCursor?) {
        self.dropped = dropped
        self.next = next
    }
}

package struct AuditRow: Hashable, Sendable {
    package let time: Instant
    package let job: String
    /// Nil if the row does not concern a single device.
    package let device: DeviceID?
    package let decision: Decision
    package let reason: String
    /// Nil for an operator's action.
    package let token: FencingToken?

    package enum Decision: String, Hashable, Sendable, CaseIterable {
        case name
        case hide, delete, restore, wait, approve, revoke, drop, acknowledge, shelve, unshelve, accept, reopen, relearn,
            limit
        case unacknowledge, keep, release, mute, unmute, retire, setup
    }

    /// - Parameter member: the name and incarnation of a member that was confirmed gone.
    package static func revocation(of member: String) -> String {
        "\(member.split(separator: " ").first ?? "a member") is back: the approval that it is gone is over"
    }

    /// The job name recorded for deletions by an operator.
    package static let operatorJob = "operator"

    package init(
        time: Instant, job: String, device: DeviceID?, decision: Decision, reason: String, token: FencingToken?
    ) {
        self.time = time
        self.job = job
        self.device = device
        self.decision = decision
        self.reason = reason
        self.token = token
    }
}

/// The single row that holds the pruner job's state.
package struct JobRow: Hashable, Sendable {
    package let token: FencingToken
    /// The node that holds the newest token.
    package let holder: String
    package let lastRun: Instant?
    package let lastResult: String?
    package let waiting: Waiting?
    package let lastTick: Tick?
    /// The `Approval.members` that an operator has given up.
    package var givenUp: [String] = []

    package init(
        token: FencingToken, holder: String, lastRun: Instant?, lastResult: String?, waiting: Waiting?, lastTick: Tick?
    ) {
        self.token = token
        self.holder = holder
        self.lastRun = lastRun
        self.lastResult = lastResult
        self.waiting = waiting
        self.lastTick = lastTick
    }
}

/// What the pruner would do if it ran now, according to the store.
package struct PrunePlan: Hashable, Sendable {
    /// The job's state; nil before the first election.
    package let job: JobRow?
    /// Microseconds of silence before a device is hidden, and before it is deleted (nil for never).
    package let inactiveAfter: Int64
    package let deleteAfter: Int64?
    /// The devices to hide and to delete, longest silence first. The lists may be truncated.
    package let hide: [SilentDevice]
    package let delete: [SilentDevice]
    /// The devices that an approval would confirm as gone.
    package let silent: [SilentDevice]
    /// Microseconds of silence before a device is retired; nil for never.
    package var retireAfter: Int64?
    /// The devices that are due for deletion, or will be within a day.
    package var deleteSoon: [SilentDevice] = []
    /// The devices that an operator keeps from the pruner. They are in no other list.
    package var kept: [DeviceID] = []
    /// The node that currently reports itself as leader, if any.
    package var leader: String?
    /// The lease backend error that prevents this node from leading, if any.
    package var keeperTrouble: String?

    package init(
        job: JobRow?, inactiveAfter: Int64, deleteAfter: Int64?, hide: [SilentDevice], delete: [SilentDevice],
        silent: [SilentDevice] = []
    ) {
        self.job = job
        self.silent = silent
        self.inactiveAfter = inactiveAfter
        self.deleteAfter = deleteAfter
        self.hide = hide
        self.delete = delete
    }
}
