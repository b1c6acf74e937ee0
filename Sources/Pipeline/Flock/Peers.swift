package import Core
import Distributed
package import Ports
package import Transport

/// Sends requests to the other nodes concurrently.
package struct Peers: Sendable {
    package let system: ClusterActorSystem
    package let flock: Flock?

    package init(system: ClusterActorSystem, flock: Flock?) {
        self.system = system
        self.flock = flock
    }

    /// The names of the roles' actors. They are part of the wire protocol.
    package enum Role {
        package static let scoring = "scoring"
        package static let overview = "overview"
    }

    package func scoring(of owner: Owner) throws -> Scoring {
        try Scoring.resolve(id: id(of: owner, Role.scoring), using: system)
    }

    package func overview(of owner: Owner) throws -> Overview {
        try Overview.resolve(id: id(of: owner, Role.overview), using: system)
    }

    /// Works before this node is a member.
    package func ask(_ call: PlantCall, at address: MemberAddress) async throws -> PlantPage {
        let peer = Peer(name: Peer.anyName, incarnation: 0, host: address.host, port: address.port)
        return try await system.ask(call: PlantCall.number, of: Role.overview, call, at: peer)
    }

    /// - Returns: An empty text if the peer does not know the subject, and nil if it has not answered.
    package func consult(_ peer: Owner, on subject: String, _ question: String, within patience: Duration) async
        -> String?
    {
        let call = SourceCall(source: subject, text: question)
        return await ask([peer], within: patience) { try await overview(of: $0).consult(call) }.given.first?.answer.text
    }

    private func id(of owner: Owner, _ role: String) -> ClusterActorID {
        ClusterActorID(node: owner.name, incarnation: owner.incarnation, role: role)
    }

    /// The peers that can currently be called, sorted by name.
    package var owners: [Owner] { flock?.view.owners ?? [] }

    package struct Answers<Answer: Sendable>: Sendable {
        /// The answers, sorted by peer name.
        package var given: [(owner: Owner, answer: Answer)] = []
        package var missing: [Owner] = []
    }

    /// Calls all `owners` concurrently and returns when each has answered, failed or timed out.
    package func ask<Answer: Sendable>(
        _ owners: [Owner], within patience: Duration, _ question: @escaping @Sendable (Owner) async throws -> Answer
    ) async -> Answers<Answer> {
        guard !owners.isEmpty else { return Answers() }
        return await withTaskGroup { group in
            for owner in owners {
                group.addTask {
                    await ClusterActorSystem.$deadline.withValue(patience) {
                        (owner, try? await question(owner))
                    }
                }
            }
            var answers = Answers<Answer>()
            for await (owner, answer) in group {
                if let answer { answers.given.append((owner, answer)) } else { answers.missing.append(owner) }
            }
            answers.given.sort { $0.owner < $1.owner }
            answers.missing.sort()
            return answers
        }
    }
}
