package import Telemetry

/// The roles that a node offers to clients. `HTTPAPI` uses the node only through them.
package protocol NodeService: Sendable {
    var intake: any IntakeService { get }
    var readings: any LatestService { get }
    var feed: any FeedService { get }
    var archive: any ArchiveService { get }
    var records: any JournalService { get }
    var fleet: any FleetService { get }
    var pruning: any PruningService { get }
    var alarmList: any AlarmListService { get }
    var actions: any ActionService { get }
    var deliveries: any DeliveryService { get }
    var catalogue: any NameService { get }
    var status: any StatusService { get }
    var care: any CareService { get }
    var models: any ModelService { get }
    var brokers: any BrokerService { get }
}

/// What nearly every client needs.
extension NodeService {
    package var names: NameCatalogue { catalogue.names }
    package func receiptTime() -> Instant { intake.receiptTime() }
}

/// Why a batch was not accepted. Any part of it that reached the disk is never acknowledged.
package enum AcceptError: Error, Hashable, Sendable {
    /// The load exceeds this node's throughput.
    case overloaded(retryAfterSeconds: Int)
    /// The log has reached its size limit because the store is behind.
    case logFull(retryAfterSeconds: Int)
    /// The log is below its limit, but the disk is full.
    case diskFull(retryAfterSeconds: Int)
    /// The node must keep two copies, and no peer takes the second.
    case noCopy(retryAfterSeconds: Int)
    case draining
    /// The log is healthy but cannot hold this particular batch.
    case unfit(String)
    /// The disk failed; the node needs an operator.
    case logFailed(String)
}

/// The data behind `GET /cluster`. Field names and meanings follow openapi.json.
package struct ClusterView: Hashable, Sendable {
    package struct Member: Hashable, Sendable {
        package enum Status: String, Sendable { case alive, suspect, dead, left }

        package let name: String
        package let address: String
        package let http: String
        package let status: Status
        package let incarnation: UInt64
        package let ringShare: Double
        package let devices: Int
        package let version: String
        package let since: Instant

        package init(
            name: String, address: String, http: String, status: Status, incarnation: UInt64, ringShare: Double,
            devices: Int, version: String, since: Instant
        ) {
            self.name = name
            self.address = address
            self.http = http
            self.status = status
            self.incarnation = incarnation
            self.ringShare = ringShare
            self.devices = devices
            self.version = version
            self.since = since
        }
    }

    package struct Pruner: Hashable, Sendable {
        package let leader: String?
        package let fencingToken: UInt64?
        package let lastRun: Instant?
        package let lastResult: String?

        package init(leader: String?, fencingToken: UInt64?, lastRun: Instant?, lastResult: String?) {
            self.leader = leader
            self.fencingToken = fencingToken
            self.lastRun = lastRun
            self.lastResult = lastResult
        }
    }

    package let node: String
    package let members: [Member]
    package let ring: RingView
    package let pruner: Pruner
    package let store: StoreKind
    package let isStoreReachable: Bool
    package let storeTroubles: [StoreTrouble]
    package let ledger: Ledger

    package init(
        node: String, members: [Member], ring: RingView, pruner: Pruner, store: StoreKind, isStoreReachable: Bool,
        storeTroubles: [StoreTrouble] = [], ledger: Ledger
    ) {
        self.node = node
        self.members = members
        self.ring = ring
        self.pruner = pruner
        self.store = store
        self.isStoreReachable = isStoreReachable
        self.storeTroubles = storeTroubles
        self.ledger = ledger
    }
}

/// accepted = stored + pending + duplicates + discarded + damaged, at any moment.
package struct Ledger: Hashable, Sendable {
    package var accepted: UInt64 = 0
    package var stored: UInt64 = 0
    package var pending: UInt64 = 0
    package var duplicates: UInt64 = 0
    package var discarded: UInt64 = 0
    package var damaged: UInt64 = 0
    /// Readings in logs without a live node, of which no live node has a copy.
    package var orphaned: UInt64 = 0
    /// The orphaned readings whose data folder is not expected back, and `rolledBack`.
    package var lost: UInt64 = 0
    /// The flock's readings that the store has lost by stepping back, and that no log held any more.
    package var rolledBack: UInt64 = 0
    package var rejected: UInt64 = 0
    /// Readings acknowledged with one copy where two were wanted, since the node started.
    package var singleCopy: UInt64 = 0

    package init() {}

    /// Takes the counts that concern the whole flock.
    package mutating func count(departed: Ledger, rolledBack: UInt64) {
        (orphaned, lost, self.rolledBack) = (departed.orphaned, departed.lost &+ rolledBack, rolledBack)
    }

    /// Sums two nodes' ledgers. `orphaned` and `lost` are not summed: every node reads them from the shared store, at
    /// slightly different times.
    package static func + (lhs: Ledger, rhs: Ledger) -> Ledger {
        var sum = lhs
        sum.accepted &+= rhs.accepted
        sum.stored &+= rhs.stored
        sum.pending &+= rhs.pending
        sum.duplicates &+= rhs.duplicates
        sum.discarded &+= rhs.discarded
        sum.damaged &+= rhs.damaged
        sum.rejected &+= rhs.rejected
        sum.singleCopy &+= rhs.singleCopy
        sum.orphaned = max(lhs.orphaned, rhs.orphaned)
        sum.lost = max(lhs.lost, rhs.lost)
        sum.rolledBack = max(lhs.rolledBack, rhs.rolledBack)
        return sum
    }
}

/// `GET /cluster?scope=all`: the sum of the live nodes' ledgers, and the nodes missing from it.
package struct FlockLedger: Hashable, Sendable {
    package let sum: Ledger
    /// Live members that did not answer: their readings are not in the sum.
    package let missing: [String]
    /// The combined ledger of the logs whose node left or died, which `sum` no longer includes.
    package let gone: Ledger
    /// For how many microseconds the oldest reading in `sum.pending` has waited, at most.
    package let backlog: Int64

    package init(sum: Ledger, missing: [String], gone: Ledger = Ledger(), backlog: Int64 = 0) {
        (self.sum, self.missing, self.gone, self.backlog) = (sum, missing, gone, backlog)
    }
}

extension NodeService {
    /// The alarm as the list shows it, in any state.
    package func alarm(_ id: AlertID) async throws(StoreError) -> Alarm? {
        try await alarmList.alarms(AlarmQuery(id: id, limit: 1), in: Set(Alarm.State.allCases)).first
    }
}
