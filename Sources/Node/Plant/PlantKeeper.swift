import Core
import Distributed
import Logging
import Pipeline
package import Plant
import Platform
package import Ports
import Synchronization
package import Telemetry
import Transport

/// Drives a node's `PlantBook`, and serves its plant to the rest of the program.
package final class PlantKeeper: PlantService {
    /// How often the store is asked. A change reaches all nodes within this time.
    private static let period = Duration.milliseconds(500)
    /// After it has asked its peers, a node rests so many times as long as that took, but no longer than this.
    private static let rest = (times: 10, longest: Duration.seconds(10))
    /// For how many microseconds a node may be without a plant before that is an alarm.
    private static let unknownPatience: Int64 = 10_000_000

    let book: PlantBook
    let courier: PlantCourier
    /// That of the plant's calendars.
    let wallClock: LocalClock
    private let node: String
    private let peers: Peers
    private let neighbourhood: Node.Networking?
    private let store: any PlantStore
    private let home: NodeHome

    /// Reads the copy in the data folder, so that keys, receivers and limits work from the first request on.
    init(
        _ settings: Node.Settings, store: any PlantStore, roles: (Ingest, Scoring), peers: Peers,
        _ neighbourhood: Node.Networking?, logger: Logger
    ) {
        var file = settings.dataDirectory.map { PlantFile(path: $0 + "/plant") }
        let released = settings.dataDirectory.map { ReleasedCopies(folder: $0, setupFacts: settings.setupFacts) }
        let saved = PlantCopy([released?.read()].compactMap(\.self) + (file?.read() ?? []))
        if file?.isDamaged == true { LocalCopy.warn(ofUnreadable: "plant", logger) }
        (self.store, node, self.peers, self.neighbourhood) = (store, settings.name, peers, neighbourhood)
        wallClock = settings.wallClock
        home = NodeHome(saved.plant, file: file, released: released, roles: roles, peers: peers, logger: logger)
        book = PlantBook(store: store, home: home, saved: saved, seed: .random(in: .min ... .max))
        courier = PlantCourier(book: book, peers: peers, flock: neighbourhood?.file.flock)
    }

    package var plant: PlantState { home.present.withLock { $0 } }
    package var names: NameCatalogue { home.present.withLock { $0.names } }
    var hasOlderNodes: Bool { home.hasOlderNodes }

    package func freshPlant() async throws(StoreError) -> PlantState {
        if !plant.isKnown { try await book.sync() } else if store.isReachable { try? await book.sync() }
        return plant
    }

    @discardableResult
    package func change(by author: String?, _ edit: (inout PlantDraft) throws -> Void) async throws -> PlantDraft {
        try await book.change(by: author, edit)
    }

    package func changes(_ query: ChangeQuery) async throws(StoreError) -> [PlantChange] {
        try await store.changes(query)
    }

    package func observe(_ observer: @escaping @Sendable (PlantState, Set<String>?) -> Void) {
        home.observers.withLock {
            observer(plant, nil)
            $0.append(observer)
        }
    }

    func begin() async { await home.instructRoles() }

    /// Asks the members, or the seeds while there are none.
    @discardableResult
    func askPeers() async -> PlantCourier.Outcome {
        guard let neighbourhood else { return .nobodyHasOne }
        let members = peers.flock?.view.present.map(\.id.address).filter { $0 != neighbourhood.address } ?? []
        let asked = members.isEmpty ? await neighbourhood.transport.resolve(neighbourhood.seeds) : members
        return await courier.fetch(from: asked.filter { $0 != neighbourhood.address })
    }

    func run() async {
        async let fromPeers: Void = followPeers()
        await followStore()
        await fromPeers
    }

    private func followPeers() async {
        while await Metronome.pause(for: Self.period, mayRest: true) {
            await courier.tidy()
            guard !store.isReachable || !plant.isKnown else { continue }
            let spent = await ContinuousClock().measure { await askPeers() }
            try? await Task.sleep(for: min(spent * Self.rest.times, Self.rest.longest))
        }
    }

    /// Other parts of the node report a store that is away, and find out when it is back.
    private func followStore() async {
        while await Metronome.pause(for: Self.period, mayRest: true) {
            if store.isReachable { try? await book.look() }
            if home.isSaveDue { await book.saveAgain() }
        }
    }
}

extension PlantKeeper: TroubleSource {
    package func troubles(at time: Instant) -> [Trouble] {
        guard !names.isKnown else { return [] }
        let words: Wording =
            "Node \(node) has got its limits neither from the store nor from a peer, so it watches none. Start the store"
        return [Trouble(.store, of: "plant", .high, after: Self.unknownPatience, haltsWork: true, words)]
    }
}

extension PlantKeeper: NameService {
    package var valueLimits: LimitIndex { plant.limitIndex }

    package func limits() async throws(StoreError) -> [AlarmLimit] { try await freshPlant().limits }

    package func mutes() async throws(StoreError) -> [Mute] {
        try await freshPlant().mutes(at: SystemClock().instant)
    }

    package func rename(_ change: NameChange) async throws(StoreError) -> NameChange.Outcome {
        do { return try await apply(change) } catch {
            throw error as? StoreError ?? StoreError(.unavailable, "\(error)")
        }
    }
}
