import Core
import Distributed
import Pipeline
import Platform
package import Ports
import Synchronization
package import Telemetry

/// The operations that a node offers to clients.
extension Node: NodeService {
    /// Timeout for each page of a peer's reply. After it, the response omits that peer.
    static let peerTimeout = Duration.milliseconds(200)
    /// Maximum attempts to notify a peer. The store has the change regardless.
    static let tellTriesMax = 5
    /// Delay between attempts, long enough to re-establish a broken connection.
    static let tellPause = Duration.milliseconds(300)

    package var unreadiness: String? {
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

    package func accept(_ batch: ReadingBatch) async throws(AcceptError) {
        try await ingest.accept(batch)
    }

    package func offer(_ batch: ReadingBatch, answer: @escaping @Sendable (AcceptError?) -> Void) {
        ingest.offer(batch, answer: answer)
    }

    package func refusal(waited: Int64) -> AcceptError? { ingest.refusal(waited: waited) }

    package func refuseForOverload() -> AcceptError { ingest.refuseForOverload() }

    package func countRejected(_ readings: Int) { rejected.add(readings) }

    package func receiptTime() -> Instant { receipts.next() }

    package var localClock: LocalClock { settings.wallClock }

    package func anomalies(_ query: AnomalyQuery) async throws(StoreError) -> [AnomalyEpisode] {
        var rows = query
        rows.limit = min(
            query.limit.multipliedReportingOverflow(by: Self.anomalyRowsPerEpisode).partialValue, Self.anomalyRowsMax)
        let episodes = AnomalyEpisode.joined(AnomalyEpisode.episodes(of: try await unstruck(rows)))
        let silences = try await store.silences(query)
        let incidents = try await IncidentMembers(reader: desk.both, now: clock.instant).incidents(query).map(\.episode)
        // Most faults are also in the readings, and are listed once.
        var others = Dictionary(grouping: episodes, by: \.series)
        var faults: [AnomalyEpisode] = []
        for fault in try await store.faults(query).reversed()
        where fault.ending == nil && others[fault.series]?.contains(where: fault.overlaps) != true {
            others[fault.series, default: []].append(fault)
            faults.append(fault)
        }
        return await store.typed(
            AnomalyEpisode.newest(of: episodes + faults + incidents, silences, limit: query.limit, at: clock.instant))
    }

    package func devices(after: DeviceID?, limit: Int) async throws(StoreError) -> [DeviceRow] {
        try await store.devices(after: after, limit: limit)
    }

    package func device(_ device: DeviceID) async throws(StoreError) -> DeviceRow? {
        try await store.device(device)
    }

    /// Deletes a device from the store, then from every owner, since several may hold it during a hand-over.
    package func delete(_ device: DeviceID) async throws(StoreError) -> Bool {
        let isKnown = await isKnown(device)
        guard let time = try await Eraser(store, storeGuard).delete(device, isKnown: isKnown) else { return false }
        await forget([Tombstone(device: device, time: time)])
        await forgetRejected(device)
        _ = try? await plantKeeper.freshPlant()
        // Sweep only after notifying the owners, so that further readings count as a new device's.
        await store.sweep(for: Self.sweepOnDelete)
        return true
    }

    /// Notifies all peers, retrying a few times for those that do not confirm.
    func tellPeers(_ tell: @escaping @Sendable (Owner) async throws -> Void) async {
        let peers = peers
        var untold = peers.owners
        for attempt in 0..<Self.tellTriesMax where !untold.isEmpty {
            if attempt > 0 { guard (try? await Task.sleep(for: Self.tellPause)) != nil else { return } }
            untold = await peers.ask(untold, within: Self.peerTimeout, tell).missing
        }
    }

    private func isKnown(_ device: DeviceID) async -> Bool {
        if !names[device].isEmpty { return true }
        if let own = try? await scoring.knows(device), own.isTrue { return true }
        let peers = peers
        let answers = await peers.ask(peers.owners, within: Self.peerTimeout) { owner in
            try await peers.scoring(of: owner).knows(device)
        }
        return answers.given.contains { $0.answer.isTrue }
    }
}
