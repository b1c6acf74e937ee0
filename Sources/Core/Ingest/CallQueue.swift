import Ports
import Telemetry

/// The readings of one entry that wait in the same queue.
struct Chunk: Hashable, Sendable {
    let position: LogPosition
    /// Indices into the entry, in ascending order.
    let readings: [UInt32]
    var trouble = CallTrouble()
    /// Whether the chunk belongs to the `HistoryLine`.
    var isHistory = false
}

/// The failure history of a chunk. It is kept when the chunk moves to another owner.
struct CallTrouble: Hashable, Sendable {
    /// When a call with these readings first failed, or they first had no owner.
    var since: Moment?
    /// How many owners were lost during calls with these readings, and the last one, so that retries count once.
    var ownersLost = 0
    var lastLost: Owner?

    mutating func note(_ failure: IngestCore.CallFailure, of owner: Owner, _ now: Moment) {
        since = since ?? now
        if failure == .ownerLost, lastLost != owner { (ownersLost, lastLost) = (ownersLost + 1, owner) }
    }
}

/// The chunks queued for one owner, in log order.
struct CallQueue: Hashable, Sendable {
    var chunks: [Chunk] = []
    var outstanding: CallNumber?
    /// Earliest time for a retry after a failed call.
    var heldUntil = Moment(microseconds: .min)
    /// Start of the current run of failed calls, or nil if the last call succeeded.
    var failingSince: Moment?

    /// Dequeues whole chunks up to the call size limit, and at least one (a record never exceeds the limit).
    mutating func take(isOwn: Bool, _ limits: IngestLimits) -> [Chunk] {
        // Once appends wait for scoring, each client waits for a whole call.
        let most = isOwn && chunks.count < limits.crowdedChunksMin ? limits.ownCallReadingsMax : limits.callReadingsMax
        var (count, readings) = (0, 0)
        while count < chunks.count, count == 0 || readings + chunks[count].readings.count <= most {
            readings += chunks[count].readings.count
            count += 1
        }
        defer { chunks.removeFirst(count) }
        return Array(chunks[..<count])
    }
}

/// A call in flight.
struct OpenCall: Hashable, Sendable {
    let owner: Owner
    let chunks: [Chunk]
    /// The index in the call of each reading of the chunks.
    let places: [UInt32]
    let parts: [ScoreCall.Part]
    /// Nil for a call to this node itself, which no network can lose.
    let deadline: Moment?
    /// From then on the lack of an answer means that scoring has stalled.
    let overdueAt: Moment

    var isHistory: Bool { chunks.first?.isHistory == true }

    /// `places` for an answer that has only these parts. The readings of the others get `.max`.
    func places(among judged: [ScoreCall.Part]) -> [UInt32] {
        guard judged.count < parts.count else { return places }
        var answered = [UInt32](repeating: .max, count: places.count)
        for (place, index) in judged.flatMap(\.readings).enumerated() { answered[index] = UInt32(place) }
        return places.map { answered[Int($0)] }
    }

    /// A call that has a deadline fails instead.
    /// - Parameter isTraining: The models for which history waits keep coming.
    func isOverdue(_ now: Moment, _ isTraining: Bool) -> Bool {
        !(isHistory && isTraining) && deadline == nil && overdueAt <= now
    }
}

/// A redirect issued by a slot's owner on the ring. It lasts until the ring changes.
struct SlotRedirect: Hashable, Sendable {
    /// The redirect target, or nil to call the owner on the ring again.
    var owner: Owner?
    /// Number of redirects since the slot last returned verdicts.
    var moves: UInt8
}

/// Why a slot's readings are held back.
enum SlotHold: Hashable, Sendable {
    /// A call for this slot is still in flight to its previous owner.
    case call(CallNumber)
    /// The slot moved to a node that is not in the ring yet, or was redirected too often.
    case until(Moment)
}
