import Core
import Pipeline
import Platform
package import Ports
import Synchronization
package import Telemetry

/// Whether this node is ready, and what it owns in which flock. `Lifecycle` writes here, and the other roles read.
package final class Standing: Sendable {
    private enum State: Equatable {
        case starting(String)
        case ready
        case draining
    }

    /// The owner of this slot sends alerts. While nodes disagree on the ring, two may send the same alerts with the
    /// same ids.
    static let alertSlot = Slot(of: DeviceID(unchecked: "starling/alerts"))
    /// How often a role that waits for the node's start looks at it.
    static let readyLook = Duration.milliseconds(100)

    let owner: Owner
    let startedAt = SystemClock().instant
    private let ingest: Ingest
    private let flock: Flock?
    private let state = Mutex(State.starting("starting"))
    private let adopted = Mutex(Ring([]))
    private let flockID = Mutex<FlockID?>(nil)

    init(of owner: Owner, ingest: Ingest, flock: Flock?) {
        (self.owner, self.ingest, self.flock) = (owner, ingest, flock)
    }

    var ring: Ring { adopted.withLock { $0 } }
    var isReady: Bool { state.withLock { $0 == .ready } }
    var isLeaving: Bool { state.withLock { $0 == .draining } }
    var isSender: Bool { owns(Self.alertSlot) }
    package var knownFlock: FlockID? { flockID.withLock { $0 } }

    /// The names of the members that have not left of their own accord, this node's included.
    package var memberNames: [String] { [owner.name] + (flock?.view.storeUsers ?? []) }

    var unreadiness: String? {
        if let failure = ingest.failure { return failure }
        if ingest.isDiskFull { return "the disk of the data folder is full: make room on it" }
        if let failure = flock?.failure.withLock({ $0 }) { return failure }
        return state.withLock { state in
            switch state {
            case .starting(let stage): flock?.obstacle.withLock { $0 } ?? stage
            case .ready: nil
            case .draining: "draining"
            }
        }
    }

    /// Whether this node is ready and owns the slot. Roles that one node plays for all go with a fixed slot.
    package func owns(_ slot: Slot) -> Bool { ringOwner(of: slot) == owner }

    /// Nil while this node is not ready.
    func ringOwner(of slot: Slot) -> Owner? { isReady ? ring.owner(of: slot) : nil }

    func belong(to flock: FlockID) { flockID.withLock { $0 = flock } }
    func note(stage: String) { state.withLock { if case .starting = $0 { $0 = .starting(stage) } } }
    func becomeReady() { state.withLock { if case .starting = $0 { $0 = .ready } } }
    func leave() { state.withLock { $0 = .draining } }

    /// - Returns: true for the first ring.
    func adopt(_ next: Ring) -> Bool { adopted.withLock { exchange(&$0, with: next).owners.isEmpty } }
}
