import Distributed
import Logging
import Pipeline
package import Plant
import Platform
package import Ports
import Synchronization
import Telemetry

/// Drives a node's `PlantBook`, and serves its plant to the rest of the program.
package final class PlantKeeper: PlantService {
    /// How often the store is asked. A change reaches all nodes within this time.
    private static let period = Duration.milliseconds(500)

    let book: PlantBook
    private let store: any PlantStore
    private let home: NodeHome

    /// Reads the copy in the data folder, so that keys, receivers and limits work from the first request on.
    init(_ settings: Node.Settings, store: any PlantStore, scoring: Scoring, peers: Peers, logger: Logger) {
        var file = settings.dataDirectory.map { PlantFile(path: $0 + "/plant") }
        let released = settings.dataDirectory.map { ReleasedCopies(folder: $0, setupFacts: settings.setupFacts) }
        let saved = PlantCopy([released?.read()].compactMap(\.self) + (file?.read() ?? []))
        if file?.isDamaged == true { LocalCopy.warn(ofUnreadable: "plant", logger) }
        self.store = store
        home = NodeHome(saved.plant, file: file, released: released, scoring: scoring, peers: peers, logger: logger)
        book = PlantBook(store: store, home: home, saved: saved, seed: .random(in: .min ... .max))
    }

    package var plant: PlantState { home.present.withLock { $0 } }
    var names: NameCatalogue { home.present.withLock { $0.names } }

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

    func begin() async { await home.instructScoring() }

    /// Other parts of the node report a store that is away, and find out when it is back.
    func run() async {
        while (try? await Task.sleep(for: Self.period)) != nil {
            if store.isReachable { try? await book.look() }
            if home.isSaveDue { await book.saveAgain() }
        }
    }
}
