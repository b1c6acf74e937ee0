package import Telemetry

/// The operations that a node offers to clients. `HTTPAPI` uses the node only through this protocol.
package protocol NodeService: ModelService, OperatorService, NameService, CareService, JournalService {
    /// Appends to the ingest log and returns when the batch is synced to as many disks as `--copies` asks for.
    func accept(_ batch: ReadingBatch) async throws(AcceptError)

    /// The callback form of `accept`. `answer` is called once, on any thread, with the error if the batch was refused.
    func offer(_ batch: ReadingBatch, answer: @escaping @Sendable (AcceptError?) -> Void)

    /// A quick check of why a batch would be refused now; nil if it may be accepted. Lets the server refuse a request
    /// without reading it.
    /// - Parameter waited: how long the request may already have been queued, in microseconds.
    func refusal(waited: Int64) -> AcceptError?

    /// Notes that the server itself refuses readings because it is behind.
    /// - Returns: The error for the client.
    func refuseForOverload() -> AcceptError

    /// Adds readings that were rejected before they reached the log to the ledger.
    func countRejected(_ readings: Int)

    /// Records the devices of rejected readings, for `rejectedDevices`.
    /// - Parameter sender: the client's address.
    func noteRejected(_ rejections: [Rejection], from sender: String)

    /// The devices whose readings any node rejected recently, most recent first.
    /// - Parameter device: selects one device; nil selects all.
    func rejectedDevices(_ device: DeviceID?, limit: Int) async -> RejectedDevices

    /// A receipt timestamp, also used for readings that have no time of their own. It increases strictly, unless the
    /// clock is set back.
    func receiptTime() -> Instant

    /// Passes reports to the devices' owners.
    /// - Returns: the reports that took effect or are obsolete. The caller repeats the others.
    func report(_ reports: [OfflineReport]) async -> Set<OfflineReport>

    /// The whole fleet's latest readings, sorted bytewise by device id.
    func latest(_ query: LatestQuery) async -> LatestAnswer

    /// A series' history includes that of the devices which its own has replaced, and lacks the readings that are struck out.
    func history(
        of series: Series, from: Instant, to: Instant, after: HistoryPoint?, limit: Int
    ) async throws(StoreError) -> [HistoryPoint]

    /// See `ReadingStore.summarise`.
    func summarise(_ series: Series, with summariser: Summariser) async throws(StoreError) -> Summariser

    /// See `ReadingStore.outline`.
    func outline(
        of series: Series, from: Instant, to: Instant, points: Int
    ) async throws(StoreError) -> [HistoryPoint]?

    /// Deletes readings of one series, and notes that in the audit.
    /// - Returns: their number.
    func delete(_ choice: ReadingChoice, by name: String) async throws(StoreError) -> Int

    /// The plant's time zone.
    var localClock: LocalClock { get }

    /// Episodes that overlap the range, newest first.
    func anomalies(_ query: AnomalyQuery) async throws(StoreError) -> [AnomalyEpisode]

    func devices(after: DeviceID?, limit: Int) async throws(StoreError) -> [DeviceRow]
    func device(_ device: DeviceID) async throws(StoreError) -> DeviceRow?

    /// - Returns: false if the device is unknown.
    func delete(_ device: DeviceID) async throws(StoreError) -> Bool

    /// Unhides a device: it appears in `latest` and counts as active, as if it had just reported.
    /// - Returns: false if there is no such device.
    func restore(_ device: DeviceID) async throws(StoreError) -> Bool

    /// The decisions of the pruner and of operators, newest first.
    func audit(limit: Int) async throws(StoreError) -> [AuditRow]

    /// What blocks the pruner, if anything, and up to `limit` devices for each action it would take.
    func prunePlan(limit: Int) async throws(StoreError) -> PrunePlan

    /// Approves the blocked pruning, effective from the next run.
    /// - Parameter reason: the reason shown to the operator; nil matches any reason.
    /// - Returns: what blocks the pruner, or nil. Nothing was approved if its reason differs from `reason`.
    func approvePruning(_ reason: String?) async throws(StoreError) -> Waiting?

    /// Matching alarms, most urgent first.
    /// - Parameter states: the states to include.
    func alarms(_ query: AlarmQuery, in states: Set<Alarm.State>) async throws(StoreError) -> [Alarm]

    /// Applies an operator's action to an alarm, timestamped by this node.
    func act(
        _ kind: AlarmAct.Kind, on alarm: AlertID, by name: String, note: String, rev: Int64?
    ) async throws(StoreError) -> AlarmAnswer

    /// The limits that operators have set, ordered by id.
    func limits() async throws(StoreError) -> [AlarmLimit]

    /// This node's copy of the limits, which needs no store.
    var valueLimits: LimitIndex { get }

    /// Discards the baseline of a device, or of one of its metrics, after it was replaced, repaired or moved.
    /// - Returns: false if no node knows the device.
    func relearn(_ device: DeviceID, _ metric: Metric?, by name: String) async throws(StoreError) -> Bool

    /// The mutes in force, ordered by end time with open-ended mutes last.
    func mutes() async throws(StoreError) -> [Mute]

    func cluster() async -> ClusterView

    /// The state of the MQTT readers on all nodes.
    func mqtt() async -> MQTTOverview

    /// Nil if this node has no broker.
    var brokerListener: BrokerListener? { get }

    func vitals() async -> NodeVitals

    /// Fetches and sums the ledgers of all live nodes.
    func ledgerOfFlock() async -> FlockLedger

    /// Sends every batch of the cluster's live feed to `sink` until its `take` returns false.
    ///
    /// While there are subscribers, the node batches the changes from all owners about four times a second. An
    /// unresponsive owner does not delay a batch. Earlier changes are not replayed: to miss nothing, subscribe first
    /// and then call `latest`.
    func subscribe(_ sink: any LiveSink)

    /// Why the node is not ready; nil when it is. Never depends on the store or Redis.
    var unreadiness: String? { get }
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
