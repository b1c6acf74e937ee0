import Core
import Detection
import Ports
import Telemetry

/// A simulated node: a name, a folder and, while it is up, a process that runs the production cores.
struct VirtualNode {
    let name: String
    var folder: Int
    /// How far the node's clock is ahead, in microseconds.
    let clockSkew: Int64
    var livesCount: UInt64 = 0
    var life: Life?
    var isolatedUntil = Moment(microseconds: .min)
    /// The node's side in a network partition.
    var isOnSide = false
    var ringlessUntil = Moment(microseconds: .min)
    /// Until this time the node receives no membership changes.
    var staleUntil = Moment(microseconds: .min)
    /// Until this time the node ignores calls while gossip reports it as healthy.
    var swallowsUntil = Moment(microseconds: .min)
    var diskFailsNext = false

    /// One process run. It is a class because it is accessed through its node thousands of times a second.
    final class Life {
        let number: UInt64
        var core: IngestCore
        var slots: [Slot: SlotCore] = [:]
        var references: [Slot: SlotReferenceModel] = [:]
        var models: ModelRegistry
        var ring = Ring([])
        /// The last ring with members.
        var ringBefore: Ring?
        var pausedSince: Moment?
        /// Deliveries that arrived while the process was paused.
        var deferred: [Delivery] = []
        var isStopping = false
        var ticksCount = 0
        /// Whether state has come from another owner since the node last read the tombstones.
        var hasUncheckedState = false

        // Client requests that await a response.
        var requests: [IngestCore.RequestID: ReadingBatch] = [:]
        var requestsCount: UInt64 = 0

        // Incoming score calls in progress.
        var tickets: [SlotCore.Ticket: Arrival] = [:]
        var ticketsCount: UInt64 = 0
        /// Incoming pulls in progress, by ticket.
        var pulls: [SlotCore.PullTicket: (slot: Slot, by: Owner)] = [:]

        // Outgoing calls in flight, as tracked by the checks.
        var open: [Owner: OpenCall] = [:]
        var asked = AskedOrder()
        /// The number of consecutive redirects for each slot.
        var movesInRow: [Slot: Int] = [:]
        var ordersCount = 0

        init(number: UInt64, core: IngestCore, models: ModelRegistry) {
            self.number = number
            self.core = core
            self.models = models
        }
    }

    struct OpenCall {
        let number: CallNumber
        let slots: Set<Slot>
        let deadline: Moment
    }

    /// Checks that a slot's readings are first sent for scoring in log order.
    struct AskedOrder {
        private var newest: [SlotOfLog: LogPosition] = [:]
        private var known: [LogID: Set<LogPosition>] = [:]

        private struct SlotOfLog: Hashable {
            let log: LogID
            let slot: Slot
        }

        mutating func note(_ position: LogPosition, _ slot: Slot, of log: LogID) -> Bool {
            guard known[log, default: []].insert(position).inserted else { return true }
            let key = SlotOfLog(log: log, slot: slot)
            guard newest[key].map({ $0 < position }) ?? true else { return false }
            newest[key] = position
            return true
        }
    }

    /// A call that arrived.
    struct Arrival {
        let call: ScoreCall
        /// The call's real log id. An injected bug may change the one in `call`.
        let log: LogID
        let from: Address
        var assembly: ReplyAssembly
    }
}

/// Identifies one process run of a node. Messages to a run that has ended are dropped.
struct Address: Hashable {
    let node: Int
    let life: UInt64
}

/// An input delivered to a process.
enum Delivery {
    case event(IngestCore.Event)
    case ring(Ring)
    case batch(ReadingBatch)
    case call(ScoreCall, from: Address)
    case pull(Slot, by: Owner)
    case gift(Slot, SlotCore.SlotTransfer, SlotReferenceModel, from: Owner)
    case pullFailed(Slot, from: Owner)
    case offer(Slot, by: Owner)
    case warmed(Slot, [LatestRow], [Tombstone])
    case warmFailed(Slot)
    case flushed([LatestRow])
    case forget(DeviceID, at: Instant)
    case tick
    case flush
}

/// A simulation event that occurs outside the processes.
enum SimulationEvent {
    case step(Int)
    case deliver(Address, Delivery)
    case write(Address, IngestCore.AppendNumber, [LogRecord])
    case sync(Address, folder: Int, IngestCore.AppendNumber, [LogRecord])
    case disk(Address, IngestCore.Effect)
    case ask(Address, StoreCall, epoch: Int, isSilent: Bool)
    case look(node: Int)
    case resume(Address)
    case start(node: Int)
    case exit(Address)
}

/// A request from a process to the store.
enum StoreCall {
    case claim(LogID, from: WriterID, WriterID)
    case register(LogID, WriterID, replacing: LogID?)
    case row(LogID)
    case commit(StoreTransaction)
    case rehearse([ScoredBatch])
    case warm(Slot)
    case flush([LatestRow])

    /// Whether the call changes the checkpoint, so that a lost reply leaves its outcome unknown.
    var movesRow: Bool {
        switch self {
        case .claim, .register, .commit: true
        case .row, .rehearse, .warm, .flush: false
        }
    }
}
