import Core
import Distributed
import Platform
import Ports
import Telemetry

/// Drives an owner's `RollCall`.
package struct StraySearch {
    private var roll = RollCall()

    /// The pause between two searches in microseconds. Within it, counting takes a hundredth of the time.
    private static let pause: ClosedRange<Int64> = 5_000_000...30_000_000
    private static let pausePerCount: Int64 = 100
    /// The pause after a series was absent for the first time.
    private static let absentPause: Int64 = 2_000_000
    /// The series of this many slots are in memory at once.
    private static let listedSlotsMax = 64

    /// Runs until it is cancelled.
    package static func run(on owner: isolated Scoring) async {
        var (search, wait) = (StraySearch(), pause.lowerBound)
        while owner.listens, (try? await Task.sleep(for: .microseconds(wait))) != nil {
            guard owner.store.isReachable else { continue }
            wait = (try? await search.look(on: owner)) ?? pause.lowerBound
        }
    }

    /// - Returns: The pause until the next search.
    mutating func look(on owner: isolated Scoring) async throws -> Int64 {
        let begin = owner.clock.moment
        let owned = owner.slots.indices.filter { owner.slots[$0].holder == .me }.map { Slot(UInt16($0)) }
        let counts = try await owner.store.seriesCounts(in: owned)
        let paced = owner.clock.moment.microseconds(since: begin) * Self.pausePerCount
        let due = owner.slots.compactMap { roll.isDue($0, stored: counts[$0.slot] ?? 0) ? $0.slot : nil }
        for start in stride(from: 0, to: due.count, by: Self.listedSlotsMax) {
            let listed = try await owner.store.series(in: Array(due[start...].prefix(Self.listedSlotsMax)))
            for (slot, series) in Dictionary(grouping: listed, by: { Slot(of: $0.series.device) }) {
                try Task.checkCancellation()
                let strays = roll.strays(among: series, in: owner.slots[Int(slot.number)])
                if !strays.isEmpty, await !Self.adopt(strays, in: slot, on: owner) { roll.retry(slot) }
            }
        }
        return roll.hasAbsent ? Self.absentPause : min(max(paced, Self.pause.lowerBound), Self.pause.upperBound)
    }

    /// - Returns: false if some must be tried again.
    private static func adopt(_ strays: [ListedSeries], in slot: Slot, on owner: isolated Scoring) async -> Bool {
        guard let rows = try? await owner.store.latest(in: [slot]) else { return false }
        let (saved, index) = (Dictionary(rows.map { ($0.series, $0) }) { $1 }, Int(slot.number))
        var doneCount = 0
        for stray in strays {
            let row = saved[stray.series]
            guard let points = row == nil ? try? await newest(of: stray.series, on: owner) : [] else { continue }
            let isTaken = MissedSearch.take(points, of: stray.series, on: owner) { slot, models, clock in
                RollCall.adopt(stray, saved: row, points, into: &slot, &models, now: clock.moment, at: clock.instant)
            }
            if isTaken { doneCount += 1 }
        }
        owner.noticeFaults(in: index)
        return doneCount == strays.count
    }

    /// The last readings of a series. A store reads only forwards, so this tries the last day first.
    private static func newest(of series: Series, on owner: isolated Scoring) async throws -> [HistoryPoint] {
        var points: [HistoryPoint] = []
        let dayAgo = owner.clock.instant.advanced(byMicroseconds: -ReadingBatch.bufferedAgeMax)
        for from in [dayAgo, .epoch] where points.isEmpty {
            var page: [HistoryPoint]
            repeat {
                try Task.checkCancellation()
                page = try await owner.store.history(
                    of: series, from: from, to: .distantFuture, after: points.last, limit: SlotCore.pointsMax)
                points = (points + page).suffix(SlotCore.pointsMax)
            } while page.count == SlotCore.pointsMax
        }
        return points
    }
}
