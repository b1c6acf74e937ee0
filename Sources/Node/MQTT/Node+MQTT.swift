import Distributed
package import Ports
import Synchronization
package import Telemetry

/// The last state that each MQTT reader of this node has shown.
package final class MQTTBoard: Sendable {
    fileprivate let readers = Mutex<[Int: MQTTReaderStatus]>([:])
    fileprivate let listener = Mutex<BrokerListener?>(nil)

    package init() {}

    var all: [MQTTReaderStatus] { readers.withLock { Array($0.values) } }
}

extension Node: SourceNode {
    /// Timeout for passing offline reports to an owner, and for asking a peer about its readers.
    private static let mqttPatience = Duration.seconds(1)

    package var knownFlock: FlockID? { flockID.withLock { $0 } }

    package func show(_ status: MQTTReaderStatus) {
        var status = status
        status.node = settings.name
        mqttBoard.readers.withLock { $0[status.number] = status }
    }

    package func offer(_ listener: @escaping BrokerListener) { mqttBoard.listener.withLock { $0 = listener } }

    package func withdraw(reader number: Int) {
        mqttBoard.readers.withLock { $0[number] = nil }
        if number == 0 { mqttBoard.listener.withLock { $0 = nil } }
    }

    package var brokerListener: BrokerListener? { mqttBoard.listener.withLock { $0 } }

    package func mqtt() async -> MQTTOverview {
        let peers = peers
        let answers = await peers.ask(peers.owners, within: Self.mqttPatience) { owner in
            try await peers.overview(of: owner).mqtt()
        }
        let all = mqttBoard.all + answers.given.flatMap(\.answer.readers)
        return MQTTOverview(all, missing: answers.missing.map(\.name)) { number in
            ring.withLock { $0.owner(of: Slot(ofSource: MQTTReaderStatus.name(of: number)))?.name }
        }
    }

    package func report(_ reports: [OfflineReport]) async -> Set<OfflineReport> {
        // Owners of an older release can read only the reports of whole devices.
        await pass(reports.filter { $0.metric == nil }).union(pass(reports.filter { $0.metric != nil }))
    }

    private func pass(_ reports: [OfflineReport]) async -> Set<OfflineReport> {
        guard !reports.isEmpty else { return [] }
        let call = OfflineCall(Array(reports.prefix(OfflineCall.reportsMax)))
        let own = (try? await scoring.offline(call))?.reports ?? []
        let peers = peers
        let answers = await peers.ask(peers.owners, within: Self.mqttPatience) { owner in
            try await peers.scoring(of: owner).offline(call)
        }
        return Set(own + answers.given.flatMap(\.answer.reports))
    }
}
