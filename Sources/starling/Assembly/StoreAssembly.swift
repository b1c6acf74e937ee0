import Logging
import Ports
import Store

/// Chooses the store adapter for an address.
enum StoreAssembly {
    /// - Parameter origin: The flag or variable that the address came from, for error messages.
    static func make(
        _ address: StoreAddress, origin: String = Setting.table.store.flag, _ logger: Logger
    ) throws -> any Store {
        switch address {
        case .sqlite(let path): SQLiteStore(path: path, logger: logger, keepsReserve: true)
        case .postgres(let url): PostgresStore(url: try parsed(url, origin), logger: logger)
        }
    }

    /// The adapter that reads and changes the store's flock ID.
    static func keeper(_ address: StoreAddress, origin: String) throws -> any FlockKeeper {
        switch address {
        case .sqlite(let path): SQLiteFlockKeeper(path: path)
        case .postgres(let url):
            PostgresFlockKeeper(url: try parsed(url, origin), logger: Logger(label: "starling.flock"))
        }
    }

    static func parsed(_ url: Secret, _ origin: String) throws -> PostgresURL {
        do { return try PostgresURL(url.revealed) } catch { throw Failure("\(origin): \(error)") }
    }

    /// Opens the store. Startup continues if it is unreachable, but fails if it needs an operator.
    /// - Parameter hasServed: Whether the node has worked before. It then starts with a damaged store too, because only a
    ///   running node can tell of the damage and judge its limits.
    static func open(_ address: StoreAddress, hasServed: Bool, _ logger: Logger) async throws -> any Store {
        let store = try make(address, logger)
        do {
            let flock = try await store.prepare()
            logger.info(
                "store",
                metadata: [
                    "kind": "\(store.kind.name)", "timescaledb": "\(store.kind.timescale)", "address": "\(address)",
                    "flock": "\(flock)",
                ])
        } catch {
            guard error.code == .unavailable || error.code == .refused || (hasServed && error.cause == .damage) else {
                throw error
            }
            logger.warning("the store does not answer yet", metadata: ["reason": "\(error)"])
        }
        return store
    }
}
