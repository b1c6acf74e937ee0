package import Ports
package import Telemetry

/// Follows the free space of one disk, and says when it will be full.
///
/// It keeps the last four samples at each of several paces. A disk fills steadily if it lost room in all three steps of one
/// pace, and the smallest loss gives the rate. So one large copy, or a log that grows and is trimmed, predicts nothing.
package struct DiskWatch: Hashable, Sendable {
    /// The samples at one pace.
    package struct Pace: Hashable, Sendable {
        package var frees: [Int64] = []
        /// Microseconds since the last sample.
        package var waited: Int64 = 0

        package init() {}
    }

    /// What Starling keeps on the disk, in bytes.
    package typealias Uses = [(name: Wording, bytes: Int64)]

    package static let samplesMax = 4
    /// The time between two samples at each pace, in microseconds: 20 s, 5 min, 1 h, 8 h and a day.
    private static let steps: [Int64] = [20, 300, 3_600, 28_800, 86_400].map { $0 * 1_000_000 }
    /// The first pace that a restart does not spoil.
    private static let slowFrom = 2
    /// A warning looks ahead at most this many steps of its pace, and at most two weeks.
    private static let stepsAheadMax: Int64 = 90
    private static let aheadMax: Int64 = 14 * 86_400_000_000
    private static let roomMin: Int64 = 1 << 20
    private static let patience: Int64 = 2_000_000

    private var paces = steps.map { _ in Pace() }
    private var (size, free, freeBefore): (Int64, Int64, Int64) = (0, .max, .max)
    /// Whether the last look found it full, or soon full. Either then ends later than it began.
    private var (wasFull, wasLow) = (false, false)

    /// - Parameter slowPaces: those of the node's last run.
    package init(slowPaces: [Pace] = []) {
        if slowPaces.count == paces.count - Self.slowFrom { paces[Self.slowFrom...] = slowPaces[...] }
    }

    package var slowPaces: [Pace] { Array(paces[Self.slowFrom...]) }

    /// - Parameter elapsed: microseconds since the last call.
    package mutating func look(size: Int64, free: Int64, after elapsed: Int64) {
        (self.size, self.free, freeBefore) = (size, free, self.free)
        for (index, step) in Self.steps.enumerated() {
            paces[index].waited = min(paces[index].waited, step) + min(elapsed, step)
            guard paces[index].frees.isEmpty || paces[index].waited >= step else { continue }
            paces[index].frees = (paces[index].frees + [free]).suffix(Self.samplesMax)
            paces[index].waited = 0
        }
        wasFull = free < min(size / 16, 32 << 20) * (wasFull ? 5 : 4) / 4
        wasLow = warning != nil || free < min(size / 10, 1 << 30) * (wasLow ? 5 : 4) / 4
    }

    /// Whether the last two looks both found room for a write. One alone may have seen the store's reserve.
    package var hasRoom: Bool { min(free, freeBefore) >= Self.roomMin }

    /// Microseconds until the disk is full, by the slowest pace that shows it to fill; nil if none does.
    package var fullIn: Int64? { warning ?? paces.indices.dropFirst(Self.slowFrom).reversed().compactMap(left).first }

    private var warning: Int64? {
        paces.indices.compactMap { index in
            let ahead = min(Self.stepsAheadMax * Self.steps[index], Self.aheadMax) * (wasLow ? 2 : 1)
            return left(at: index).flatMap { $0 <= ahead ? $0 : nil }
        }.min()
    }

    private func left(at index: Int) -> Int64? {
        let frees = paces[index].frees.map(Double.init)
        guard frees.count == Self.samplesMax, let loss = zip(frees, frees.dropFirst()).map(-).min(), loss > 0 else {
            return nil
        }
        return Int64(min(Double(free) / loss * Double(Self.steps[index]), 0x1p56))
    }

    /// - Parameters:
    ///   - subject: the same for all nodes that share the disk.
    ///   - isRefusing: whether a write has failed for lack of room, whatever the free space is.
    package func trouble(
        of subject: String, folder: String, uses: Uses, isRefusing: Bool, clock: LocalClock, at time: Instant
    ) -> Trouble? {
        guard wasFull || wasLow || isRefusing else { return nil }
        let others = size - free - uses.reduce(0) { $0 + $1.bytes }
        let room = (uses + [("other files", others)]).map { use -> Wording in
            "\(apart: "\(RoomText(use.bytes)) for \(use.name)")"
        }
        let rest: Wording =
            "Of \(RoomText(size)), \(RoomText(free)) are free. It holds \(apart: Wording(joining: room, with: ", ")). "
            + "Remove other files, move to a larger disk, or let old readings be deleted with --retention 365d"
        guard !wasFull, !isRefusing else {
            let state: Wording = isRefusing ? "is full, so readings wait or are refused" : "is all but full"
            return Trouble(
                .disk, of: subject, .high, after: Self.patience, haltsWork: isRefusing,
                "The disk of \(folder) \(state). \(rest)")
        }
        let when: Wording? = fullIn.map {
            "will be full on \(clock.date(of: time.advanced(byMicroseconds: $0))), in about \(SpanText(microseconds: $0))"
        }
        return Trouble(
            .disk, of: subject, .medium, after: Self.patience,
            "The disk of \(folder) \(when ?? "is running out of room"). \(rest)")
    }
}
