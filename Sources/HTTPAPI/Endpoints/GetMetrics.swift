import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `GET /metrics`: the process's metrics, and the node's ledger and status.
extension Handlers {
    func getMetrics(_: Call) async -> Answer {
        let view = await node.status.cluster()
        var text = PrometheusText()
        registry.render(into: &text)
        text.write(view.ledger)
        text.single(
            "starling_store_reachable", .gauge, help: "1 if the last call to the store reached it.",
            view.isStoreReachable ? 1 : 0)
        text.single(
            "starling_store_info", .gauge, help: "Information about the store, as labels.",
            labels: PrometheusText.labels([
                ("kind", view.store.name), ("timescaledb", view.store.timescale.rawValue),
            ]), 1)
        text.write(view.storeTroubles)
        text.single(
            "starling_node_ready", .gauge, help: "1 if the node is ready to serve.",
            node.status.unreadiness == nil ? 1 : 0)
        text.write(view.members)
        text.writeOwn(view)
        text.write(view.pruner)
        text.write(await node.status.vitals())
        return Answer(
            headers: [.contentType: MediaType.prometheus, .cacheControl: "no-store"], body: .buffer(text.buffer))
    }
}

extension PrometheusText {
    fileprivate mutating func write(_ ledger: Ledger) {
        let counters: [(String, String, UInt64)] = [
            ("accepted", "Readings synced to this node's disk and answered with 202.", ledger.accepted),
            ("stored", "Readings that reached the store.", ledger.stored),
            ("duplicates", "Accepted readings that the store already had.", ledger.duplicates),
            ("discarded", "Accepted readings that were quarantined or whose device was deleted.", ledger.discarded),
            ("damaged", "Accepted readings lost to damage on disk.", ledger.damaged),
            ("rejected", "Readings refused before they were accepted.", ledger.rejected),
            ("single_copy", "Readings acknowledged with one copy where two were wanted.", ledger.singleCopy),
        ]
        for (name, help, value) in counters {
            single("starling_readings_\(name)_total", .counter, help: help, Double(value))
        }
        single(
            "starling_readings_pending", .gauge, help: "Accepted readings not stored yet.", Double(ledger.pending))
        single(
            "starling_readings_orphaned", .gauge, help: "Unstored readings that no live node has.",
            Double(ledger.orphaned))
        single(
            "starling_readings_lost", .gauge,
            help:
                "Orphaned readings whose data folder is not expected back, and readings lost in a step back of the store.",
            Double(ledger.lost))
    }

    fileprivate mutating func write(_ troubles: [StoreTrouble]) {
        family(
            "starling_store_troubles", .gauge,
            help: "Store problems that need an operator, by cause; see /cluster for advice.")
        for cause in StoreTrouble.Cause.allCases {
            sample(
                "starling_store_troubles", labels: Self.labels([("cause", cause.rawValue)]),
                Double(troubles.count { $0.cause == cause }))
        }
    }

    fileprivate mutating func write(_ members: [ClusterView.Member]) {
        family("starling_members", .gauge, help: "Members of the flock as this node sees them, by status.")
        for status in [ClusterView.Member.Status.alive, .suspect, .dead, .left] {
            sample(
                "starling_members", labels: Self.labels([("status", status.rawValue)]),
                Double(members.count { $0.status == status }))
        }
    }

    fileprivate mutating func writeOwn(_ view: ClusterView) {
        guard let own = view.members.first(where: { $0.name == view.node }) else { return }
        single(
            "starling_node_info", .gauge, help: "Information about this node, as labels.",
            labels: Self.labels([("node", own.name), ("version", own.version)]), 1)
        single("starling_ring_share_ratio", .gauge, help: "Fraction of the ring that this node owns.", own.ringShare)
        single("starling_devices", .gauge, help: "Devices this node owns.", Double(own.devices))
    }

    fileprivate mutating func write(_ pruner: ClusterView.Pruner) {
        single(
            "starling_pruner_fencing_token", .gauge,
            help: "The token of the pruner's leader as this node knows it; 0 while no node leads.",
            Double(pruner.fencingToken ?? 0))
        single(
            "starling_pruner_last_run_timestamp_seconds", .gauge,
            help: "Time of the pruner's last run on any node, by the store's clock; 0 before the first run.",
            Double(pruner.lastRun?.microseconds ?? 0) / 1e6)
    }

    fileprivate mutating func write(_ vitals: NodeVitals) {
        single(
            "starling_ingest_log_bytes", .gauge, help: "Size of the ingest log on disk, without its stored segments.",
            Double(vitals.logBytes))
        single(
            "starling_ingest_log_limit_bytes", .gauge,
            help: "The size of the ingest log beyond which readings are answered with 503.",
            Double(vitals.logLimitBytes))
        single(
            "starling_readings_pending_age_seconds", .gauge,
            help: "Age of the oldest accepted reading that is not stored yet; 0 if all are stored.",
            Double(vitals.pendingFor) / 1e6)
        guard !vitals.refusedDatagrams.isEmpty else { return }
        family(
            "starling_gossip_datagrams_refused_total", .counter,
            help: "Incoming gossip datagrams that were dropped, by reason.")
        for (reason, count) in vitals.refusedDatagrams.sorted(by: { $0.key < $1.key }) {
            sample(
                "starling_gossip_datagrams_refused_total", labels: Self.labels([("reason", reason)]), Double(count))
        }
    }
}
