import Ports
import Testing

/// The database of one test case, empty at the start and removed afterwards.
struct StorePlace: Sendable {
    /// Opens an unprepared store on the same data, as another node would.
    let open: @Sendable () -> any Store
    /// Makes a keeper that reads which cluster the data belongs to.
    let keeper: @Sendable () -> any FlockKeeper

    init(open: @escaping @Sendable () -> any Store, keeper: @escaping @Sendable () -> any FlockKeeper) {
        self.open = open
        self.keeper = keeper
    }

    func prepared() async throws -> any Store {
        let store = open()
        _ = try await store.prepare()
        return store
    }
}

/// One behaviour that every `Store` must have. An adapter's tests run all cases:
///
///     @Test(arguments: ConformanceCase.all) func conforms(_ one: ConformanceCase) async throws {
///         try await withFreshPlace { try await one.run($0) }
///     }
struct ConformanceCase: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let run: @Sendable (StorePlace) async throws -> Void
    /// Whether the case must find the place as it is before the first node.
    let needsNoFlock: Bool

    /// A case with one store.
    init(_ description: String, _ run: @escaping @Sendable (any Store) async throws -> Void) {
        self.init(stores: description) { place in
            let store = try await place.prepared()
            do {
                try await run(store)
            } catch {
                await store.close()
                throw error
            }
            await store.close()
        }
    }

    init(
        stores description: String, needsNoFlock: Bool = false,
        _ run: @escaping @Sendable (StorePlace) async throws -> Void
    ) {
        testDescription = description
        self.needsNoFlock = needsNoFlock
        self.run = run
    }

    static let all =
        identity + keepers + commits + aside + writers + ledgers + deletions + latestRows + histories + anomalies
        + devices + continuity
        + models + naming
        + concurrency + elections + runs + silent + pruned + retention + silences + alerts + alarms + reach + mutes
        + names
        + mqtt + plant + care + spans + journal + imports
}
