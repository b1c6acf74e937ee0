import Logging
package import Ports
import Synchronization
import Telemetry

/// The parts of the store that are specific to TimescaleDB.
extension PostgresStore {
    package var troubles: [StoreTrouble] {
        watching.withLock { $0.troubles } + [damage.withLock { $0 }].compactMap(\.self)
    }

    /// Checks the server periodically until the store is closed.
    func watch() {
        watching.withLock { watching in
            watching.begin {
                Task { [weak self] in
                    while !Task.isCancelled {
                        await self?.lookAtServer()
                        try? await Task.sleep(for: .microseconds(PostgresLimits.lookMicroseconds))
                    }
                }
            }
        }
    }

    /// Checks the licence, which a server restart may have changed, and whether background jobs are running.
    package func lookAtServer() async {
        let (log, known) = (log, chunks.server)
        guard known.hasChunks else { return }
        let found = try? await use(upkeep, "looking at TimescaleDB") { link throws(Failure) in
            guard let server = try TimescaleServer.read(link) else { return (known, [StoreTrouble]()) }
            if server != known, server.kind == .community { try Timescale.keepSmall(server, link, log: log) }
            var troubles = try TimescaleWatch.troubles(of: server, link)
            if case .stuck(let trouble) = try Self.clearAverages(link, log) { troubles.append(trouble) }
            return (server, troubles)
        }
        // An unreachable store is reported elsewhere.
        guard let (server, troubles) = found else { return }
        chunks.server = server
        let (begun, over) = watching.withLock { $0.note(troubles) }
        for one in begun {
            log.warning("the store needs attention", metadata: ["cause": "\(one.cause)", "advice": "\(one.advice)"])
        }
        for one in over { log.notice("the store is healthy again", metadata: ["cause": "\(one.cause)"]) }
    }

    /// Creates the chunks that the batches need, then runs the transaction that stores them.
    func storing<T>(
        _ batches: [ScoredBatch], _ link: Link, _ body: () throws(Failure) -> T
    ) throws(Failure) -> T {
        link.settings = chunks.server.settings
        do throws(Failure) {
            try chunks.prepare(for: batches, link)
            return try body()
        } catch {
            guard case .server(let state, _) = error else { throw error }
            chunks.forget()
            // The licence may have changed since the last check.
            guard state.isNotSupported, chunks.server.hasChunks, try Self.clearAverages(link, log) == .dropped else {
                throw error
            }
            try chunks.prepare(for: batches, link)
            return try body()
        }
    }

    private enum Clearing: Hashable {
        /// There are no averages, or the licence allows them.
        case needless
        case dropped
        case stuck(StoreTrouble)
    }

    /// Drops the continuous aggregates if they make inserts fail under the current licence.
    private static func clearAverages(_ link: Link, _ log: Logger) throws(Failure) -> Clearing {
        do throws(Failure) {
            guard try Timescale.dropForbiddenAverages(link) else { return .needless }
            log.warning(
                """
                timescaledb.license is apache now, which blocks inserts while continuous aggregates exist, so the \
                views readings_by_minute and readings_by_hour are dropped
                """)
            return .dropped
        } catch {
            guard case .server(_, let message) = error else { throw error }
            let advice =
                "nothing is stored: timescaledb.license = apache refuses readings as long as there are the views "
                + "readings_by_minute and readings_by_hour, which could not be dropped (\(message)). Drop them with "
                + "what depends on them (CASCADE), or set the licence to timescale again"
            return .stuck(StoreTrouble(.license, advice))
        }
    }
}
