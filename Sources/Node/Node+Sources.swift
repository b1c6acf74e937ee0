import Distributed
import Pipeline
package import Ports
import Synchronization
package import Telemetry

extension Node: SourceNode {
    /// Timeout for passing offline reports to an owner, and for asking a peer about its readers.
    private static let mqttPatience = Duration.seconds(1)

    package var knownFlock: FlockID? { flockID.withLock { $0 } }

    package func holds(_ duty: String, _ reach: Reach) -> Bool {
        duties.holds(duty, reach, owner: ringOwner(of: Slot(ofSource: duty)))
    }

    package func show(_ status: MQTTReaderStatus) {
        var status = status
        status.node = settings.name
        sourceBoard.readers.withLock { $0[status.number] = status }
    }

    package func offer(_ listener: @escaping BrokerListener) { sourceBoard.listener.withLock { $0 = listener } }

    package func withdraw(reader number: Int) {
        sourceBoard.readers.withLock { $0[number] = nil }
        if number == 0 { sourceBoard.listener.withLock { $0 = nil } }
    }

    package func answer(for source: String, with answerer: @escaping SourceAnswerer) {
        sourceBoard.answerers.withLock { $0[source] = answerer }
    }

    package func consult(_ source: String, _ question: String, within patience: Duration) async -> [String] {
        let (peers, call) = (peers, SourceCall(source: source, text: question))
        async let own = sourceBoard.answer(call)
        let others = await peers.ask(peers.owners, within: patience) { try await peers.overview(of: $0).consult(call) }
        return await ([own] + others.given.map(\.answer)).map(\.text).filter { !$0.isEmpty }
    }

    package var brokerListener: BrokerListener? { sourceBoard.listener.withLock { $0 } }

    package func mqtt() async -> MQTTOverview {
        let peers = peers
        let answers = await peers.ask(peers.owners, within: Self.mqttPatience) { owner in
            try await peers.overview(of: owner).mqtt()
        }
        let all = sourceBoard.all + answers.given.flatMap(\.answer.readers)
        return MQTTOverview(all, missing: answers.missing.map(\.name)) { number in
            ring.withLock { $0.owner(of: Slot(ofSource: MQTTReaderStatus.name(of: number)))?.name }
        }
    }

    package func report(_ reports: [OfflineReport]) async -> Set<OfflineReport> {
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
