package import Core
package import Distributed
import Ports
package import Telemetry
package import Transport

/// Answers peers' status requests and takes their shipments, keeping them off the busy scoring actor.
package distributed actor Overview {
    package typealias ActorSystem = ClusterActorSystem
    private let answer: @Sendable () async -> NodeStatus
    private let tellStore: @Sendable () async -> Bool
    private let rejections: Rejected
    private let sources: SourceBoard
    private let care: CareBoard
    private let keeper: Keeper
    private let storeGuard: StoreGuard?
    private let give: @Sendable (PlantCall) async -> PlantPage
    private let trade: @Sendable (AlarmPage) async throws -> AlarmPage
    private let hear: @Sendable (LeaveNotice) -> Void

    /// - Parameters:
    ///   - settle: flushes this node's device activity to the store; returns true on success.
    ///   - hear: records a leaving node's notice.
    package init(
        actorSystem: ClusterActorSystem, rejected: Rejected, sources: SourceBoard, care: CareBoard, keeper: Keeper,
        storeGuard: StoreGuard? = nil, give: @escaping @Sendable (PlantCall) async -> PlantPage,
        trade: @escaping @Sendable (AlarmPage) async throws -> AlarmPage,
        answer: @escaping @Sendable () async -> NodeStatus,
        settle: @escaping @Sendable () async -> Bool, hear: @escaping @Sendable (LeaveNotice) -> Void
    ) {
        self.actorSystem = actorSystem
        self.answer = answer
        tellStore = settle
        rejections = rejected
        self.sources = sources
        self.care = care
        self.keeper = keeper
        self.storeGuard = storeGuard
        self.give = give
        self.trade = trade
        self.hear = hear
    }

    package distributed func status() async throws -> NodeStatus { await answer() }

    /// Returns true once all device activity seen here before the call has been flushed to the store.
    package distributed func settle() async throws -> Flag { Flag(await tellStore()) }

    /// The devices whose values this node recently did not store.
    package distributed func reasons(_ call: RejectedCall) async throws -> ReasonsReply {
        ReasonsReply(devices: rejections.devices(call.device, limit: call.limit))
    }

    package distributed func forgetRejected(_ device: DeviceID) async throws { rejections.forget(device) }

    package distributed func mqtt() async throws -> MQTTReply { MQTTReply(readers: sources.all) }

    package distributed func consult(_ call: SourceCall) async throws -> SourceCall { await sources.answer(call) }

    package distributed func report() async throws -> ReportReply { ReportReply(care.report) }

    package distributed func health() async throws -> WithFindings<ReportReply> { .init(ReportReply(care.report)) }

    package distributed func keep(_ shipment: Shipment) async throws -> CopyReceipt {
        CopyReceipt(end: await keeper.keep(shipment))
    }

    package distributed func take(_ news: CopyNews) async throws { await keeper.hear(news) }

    /// Whether the caller uses a copy of this node's store, and must stop doing so.
    package distributed func objects(_ call: MarkCall) async throws -> Flag {
        Flag(try await storeGuard?.objects(to: call) ?? false)
    }

    package distributed func plant(_ call: PlantCall) async throws -> PlantPage { await give(call) }

    package distributed func alarms(_ page: AlarmPage) async throws -> AlarmPage { try await trade(page) }

    /// Records the notice of a node that is leaving with unstored readings in its log.
    package distributed func remember(_ word: LeaveNotice) async throws -> Flag {
        hear(word)
        return Flag(true)
    }
}
