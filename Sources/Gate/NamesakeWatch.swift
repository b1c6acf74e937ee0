import Formats
import Platform
import Ports
import ServiceLifecycle
import Synchronization
package import Telemetry

/// Warns of one device name that comes from two origins, also if different nodes hear them. It never changes a name.
package final class NamesakeWatch: Source {
    private static let period = Duration.seconds(1)
    private static let patience = Duration.seconds(1)
    private static let periodsInRound = 3_600
    /// Maximum number of claims in one call of the other nodes.
    private static let toldMax = 2_000

    package let name = "namesakes"
    package let metricsHelp: [String: String] = [:]
    private let book = Mutex(NamesakeBook())
    /// The last question of this node, because `consult` asks it too.
    private let told = Mutex("")

    /// - Parameter origin: The way in, as a person reads it.
    package func note(_ devices: [DeviceID], from origin: String, by caller: Caller = .anonymous) {
        let key = UInt16(truncatingIfNeeded: FNV1a.hash(caller.name))
        book.withLock { $0.note(devices, from: origin, key: key) }
    }

    package func run(on host: SourceHost) async {
        host.node.sources.answer(for: name) { question in
            let isOwn = self.told.withLock { ByteOrder.areEqual($0, question) }
            if !isOwn, let claims = JSONTree(json: question)?["claims"] { self.compare(claims) }
            return nil
        }
        await cancelWhenGracefulShutdown {
            var periods = 0
            while await Metronome.pause(for: Self.period) {
                periods += 1
                if periods.isMultiple(of: Self.periodsInRound) { self.book.withLock { $0.beginRound() } }
                await self.tell(host.node)
            }
        }
    }

    private func tell(_ node: any SourceNode) async {
        let (claims, warnings) = book.withLock { ($0.takeClaims(), $0.takeWarnings()) }
        if !warnings.isEmpty { node.intake.noteRejected(warnings, from: "") }
        for start in stride(from: 0, to: claims.count, by: Self.toldMax) where !Task.isCancelled {
            let part = claims[start...].prefix(Self.toldMax).map { claim -> JSONTree in
                ["device": .text(claim.device.text), "origin": .text(claim.origin), "key": .number(Double(claim.key))]
            }
            let question = (["claims": .array(part)] as JSONTree).json
            told.withLock { $0 = question }
            defer { told.withLock { $0 = "" } }
            _ = await node.sources.consult(name, question, within: Self.patience)
        }
    }

    private func compare(_ claims: JSONTree) {
        for claim in claims.elements {
            guard let device = claim["device"]?.text.flatMap({ DeviceID($0) }), let origin = claim["origin"]?.text,
                let key = claim["key"]?.number.flatMap({ UInt16(exactly: $0) })
            else { continue }
            book.withLock { $0.compare(.init(device: device, origin: origin, key: key)) }
        }
    }
}
