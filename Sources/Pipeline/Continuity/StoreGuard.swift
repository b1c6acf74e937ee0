import Distributed
package import Logging
import Platform
package import Ports
import Synchronization
package import Telemetry
import Upkeep

/// Drives a node's `StoreWatch` and `StoreSplit`, and reports their troubles.
package final class StoreGuard: TroubleSource {
    private struct State {
        var split: StoreSplit
        var alarm: StepAlarm?
        var marks: [String: StoreMark] = [:]
    }

    private static let lookPeriod = Duration.seconds(1)
    private static let peerPatience = Duration.seconds(2)

    let watch: StoreWatch
    package let journal: JournalGuard
    private let node: String
    private let store: any ContinuityStore
    private let log: IngestLog
    private let clock: LocalClock
    private let state: Mutex<State>

    /// Nil for a store that cannot step back.
    package init?(node: String, store: any Store, log: IngestLog, clock: LocalClock, logger: Logger) {
        let isFile = store.kind.name == "sqlite"
        let folder = WatchFolder(beside: log, logger: logger)
        journal = JournalGuard(store: store, folder: folder)
        guard let store = store.continuity else { return nil }
        state = Mutex(State(split: StoreSplit(isFile: isFile)))
        let (memory, deeds) = folder.open()
        watch = StoreWatch(node: node, store: store, home: folder, memory: memory, deeds: deeds, isFile: isFile)
        (self.node, self.store, self.log, self.clock) = (node, store, log, clock)
        // If the store is away, only the memory tells which segments may give way to new readings.
        if let sight = memory?.sight { log.note(stored: sight.position, of: sight.log) }
    }

    package var witness: any StoreWitness { watch }

    /// The readings of all nodes that steps back have lost.
    package var lost: UInt64 { state.withLock { $0.marks.values.reduce(0) { $0 &+ $1.lost } } }

    /// A number that changes whenever any node has noticed a step back, or is new.
    package var era: Int64 { state.withLock { $0.marks.values.reduce(0) { $0 &+ $1.since.microseconds } } }

    package func troubles(at time: Instant) -> [Trouble] {
        state.withLock {
            [$0.alarm?.trouble(clock: clock), $0.split.trouble(of: node)].compactMap(\.self)
        }
    }

    /// Runs until it is cancelled.
    package func run(among peers: Peers) async {
        repeat {
            let view = try? await watch.look()
            let alarm = await watch.alarm
            state.withLock { ($0.alarm, $0.marks) = (alarm, view?.marks ?? $0.marks) }
            guard let view, let mark = view.marks[node] else { continue }
            try? await watch.shareDeeds()
            await journal.look(in: view.flock, since: mark.since)
            await show(MarkCall(node: node, count: mark.count, since: mark.since), to: peers)
        } while await Metronome.pause(for: Self.lookPeriod)
        await journal.save()
        await watch.save()
    }

    private func show(_ call: MarkCall, to peers: Peers) async {
        let owners = peers.owners
        let name = state.withLock { $0.split.next(among: owners.map(\.name), now: SystemClock().moment) }
        let answers = await peers.ask(owners.filter { $0.name == name }, within: Self.peerPatience) {
            try await peers.overview(of: $0).objects(call)
        }
        for (owner, answer) in answers.given { state.withLock { $0.split.hear(owner.name, objects: answer.isTrue) } }
        store.shut(because: state.withLock { $0.split.trouble(of: node) }?.words)
    }

    /// - Throws: if this node's store takes no writes, as the old one during a move to another server.
    func objects(to call: MarkCall) async throws(StoreError) -> Bool {
        guard state.withLock({ $0.split.trouble(of: node) }) == nil,
            StoreSplit.objects(node, to: call.mark, of: call.node, try await store.view(of: []))
        else { return false }
        try await store.advanceMark()
        return true
    }
}
