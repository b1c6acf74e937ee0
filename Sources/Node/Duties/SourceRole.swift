import Distributed
import Pipeline
import Ports
import Synchronization
import Telemetry

/// Connects this node's sources to those of the flock.
struct SourceRole: SourceDesk, BrokerService {
    let standing: Standing
    let duties: SourceDuties
    let sourceBoard: SourceBoard
    let peers: Peers

    /// Timeout for asking a peer about its readers.
    private static let mqttPatience = Duration.seconds(1)

    var knownFlock: FlockID? { standing.knownFlock }

    func holds(_ duty: String, _ reach: Reach) -> Bool {
        duties.holds(duty, reach, owner: standing.ringOwner(of: Slot(ofSource: duty)))
    }

    func show(_ status: MQTTReaderStatus) {
        var status = status
        status.node = standing.owner.name
        sourceBoard.readers.withLock { $0[status.number] = status }
    }

    func offer(_ listener: @escaping BrokerListener) { sourceBoard.listener.withLock { $0 = listener } }

    func withdraw(reader number: Int) {
        sourceBoard.readers.withLock { $0[number] = nil }
        if number == 0 { sourceBoard.listener.withLock { $0 = nil } }
    }

    func answer(for source: String, with answerer: @escaping SourceAnswerer) {
        sourceBoard.answerers.withLock { $0[source] = answerer }
    }

    func consult(_ source: String, _ question: String, within patience: Duration) async -> [String] {
        let call = SourceCall(source: source, text: question)
        async let own = sourceBoard.answer(call)
        let others = await peers.ask(peers.owners, within: patience) { try await peers.overview(of: $0).consult(call) }
        return await ([own] + others.given.map(\.answer)).map(\.text).filter { !$0.isEmpty }
    }

    var brokerListener: BrokerListener? { sourceBoard.listener.withLock { $0 } }

    func mqtt() async -> MQTTOverview {
        let answers = await peers.ask(peers.owners, within: Self.mqttPatience) { owner in
            try await peers.overview(of: owner).mqtt()
        }
        let all = sourceBoard.all + answers.given.flatMap(\.answer.readers)
        return MQTTOverview(all, missing: answers.missing.map(\.name)) { number in
            standing.ring.owner(of: Slot(ofSource: MQTTReaderStatus.name(of: number)))?.name
        }
    }
}
