import Platform
import Ports
import Synchronization
import Telemetry

/// Caches the chunk layout of `readings` for all connections of a store, and creates chunks before they are needed.
final class ChunkManager: Sendable {
    private struct State {
        var server = TimescaleServer.none
        var map: ChunkMap?
        var readAt = Moment(microseconds: .min)
        var swept: [Int64: SweepSQL.Place] = [:]
    }

    private let state = Mutex(State())

    /// The server's TimescaleDB capabilities as of the last check.
    var server: TimescaleServer {
        get { state.withLock { $0.server } }
        set { state.withLock { $0.server = newValue } }
    }

    /// The chunk map, reloaded once it is a minute old or the number of chunks has changed. Another session may have
    /// created thousands, and a window that covered them all would exhaust the server's locks.
    func map(_ link: Link) throws(Failure) -> ChunkMap {
        guard server.hasChunks else { return .none }
        let now = SystemClock().moment
        let known = state.withLock { state in
            now < state.readAt.advanced(byMicroseconds: PostgresLimits.chunkMapMicroseconds) ? state.map : nil
        }
        if let known, try ChunkSQL.count(link) == known.chunks.count { return known }
        return try readAgain(link)
    }

    private func readAgain(_ link: Link) throws(Failure) -> ChunkMap {
        let now = SystemClock().moment
        let map = try ChunkSQL.read(link)
        state.withLock { state in
            state.map = map
            state.readAt = now
        }
        return map
    }

    /// Invalidates the map. Call it after dropping or creating chunks, and after a chunk-related server error.
    func forget() {
        state.withLock { $0.map = nil }
    }

    /// Also forgets the progress of sweeps, which a step back of the store undoes.
    func forgetAll() {
        state.withLock { ($0.map, $0.swept) = (nil, [:]) }
    }

    func sweptPlace(of series: Int64) -> SweepSQL.Place {
        state.withLock { $0.swept[series] } ?? .readings(from: .distantPast)
    }

    /// - Parameter place: nil removes the series' entry.
    func noteSwept(_ series: Int64, through place: SweepSQL.Place?) {
        state.withLock { state in
            if state.swept.count > PostgresLimits.sweptPlacesMax { state.swept = [:] }
            state.swept[series] = place
        }
    }

    /// Prepares a commit. Creates the missing chunks for old readings, a few per separate transaction, and refuses
    /// batches that would touch more chunks than the server can lock.
    ///
    /// Readings that arrive in time order need no query, except at the start of a day.
    func prepare(for batches: [ScoredBatch], _ link: Link) throws(Failure) {
        guard server.hasChunks else { return }
        var map = state.withLock { $0.map } ?? .none
        var needs = ChunkNeeds(of: batches, in: map, now: SystemClock().instant)
        if !needs.missing.isEmpty || needs.touched.count > PostgresLimits.chunksTouchedUnseen {
            // The cached map may be stale and list chunks that have been dropped.
            map = try self.map(link, needs)
            needs = ChunkNeeds(of: batches, in: map, now: SystemClock().instant)
        }
        // The server truncates new chunks at existing ones, so one round may not cover all readings.
        for _ in 0..<PostgresLimits.chunkRoundsMax where needs.missingDays > PostgresLimits.chunksMadeByCommitMax {
            var rest = needs.missing[...]
            while let days = rest.first?.place.days {
                let part = rest.prefix { $0.place.days == days }.prefix(PostgresLimits.chunksMadeAtOnce)
                try ChunkSQL.make(part, link)
                rest = rest.dropFirst(part.count)
            }
            map = try readAgain(link)
            needs = ChunkNeeds(of: batches, in: map, now: SystemClock().instant)
        }
        let count = needs.touched.count + needs.missingDays
        guard count <= PostgresLimits.chunksTouchedMax else {
            throw .store(StoreError(.refused, "the readings lie in \(count) chunks, too many for one transaction"))
        }
    }

    private func map(_ link: Link, _ needs: ChunkNeeds) throws(Failure) -> ChunkMap {
        needs.missing.isEmpty ? try map(link) : try readAgain(link)
    }
}
