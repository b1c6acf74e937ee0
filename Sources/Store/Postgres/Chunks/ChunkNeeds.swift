import Ports
import Telemetry

/// The existing and missing chunks that a set of readings falls into.
struct ChunkNeeds {
    /// The map indices of the existing chunks that receive readings.
    private(set) var touched: Set<Int> = []
    /// The chunks to create for readings that no chunk covers, in time order.
    private(set) var missing: [NewChunk] = []
    /// The number of one-day chunks that the server would create automatically for those readings.
    var missingDays: Int { days.count }
    private var days: Set<Int64> = []

    /// - Parameter now: This node's time, used only to choose the width of new chunks.
    init(of batches: [ScoredBatch], in map: ChunkMap, now: Instant) {
        var found: Set<NewChunk.Place> = []
        // Readings mostly arrive in time order, so cache the last chunk.
        var last: (range: Range<Instant>, index: Int)?
        for batch in batches {
            for time in batch.readings.times {
                if let last, last.range.contains(time) { continue }
                // A reading with an unrepresentable time is quarantined and needs no chunk.
                guard PostgresTime.isExact(time) else { continue }
                if let index = map.chunk(at: time) {
                    last = (map.chunks[index], index)
                    touched.insert(index)
                } else {
                    guard days.insert(time.microseconds / NewChunk.day).inserted else { continue }
                    let new = NewChunk(at: time, now: now)
                    if found.insert(new.place).inserted { missing.append(new) }
                }
            }
        }
        missing.sort { $0.time < $1.time }
    }
}

/// A chunk to create.
///
/// One-day chunks suit live data, but backfilling a year would create hundreds. Old chunks are therefore wider, up to a
/// fraction of their age. Any number of years then needs a few hundred chunks, and retention overshoots by at most that
/// fraction.
struct NewChunk: Hashable {
    /// Times with the same place are in the same new chunk.
    struct Place: Hashable {
        let days: Int64
        let number: Int64
    }

    let time: Instant
    let place: Place

    static let day: Int64 = 86_400_000_000

    init(at time: Instant, now: Instant) {
        let age = now.microseconds(since: time) / Self.day
        var days: Int64 = 1
        while days * 10 * PostgresLimits.chunkAgeParts <= age { days *= 10 }
        // Rounds down, also before 1970, to match the server's intervals.
        let width = days * Self.day
        let number = time.microseconds / width - (time.microseconds % width < 0 ? 1 : 0)
        self.time = time
        place = Place(days: days, number: number)
    }
}
