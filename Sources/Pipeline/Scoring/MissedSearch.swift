import Core
import Detection
import Distributed
import Platform
import Ports
import Telemetry

/// Drives an owner's `Doubts`, and scores the stored readings that it has missed.
package struct MissedSearch {
    /// Gives the age of the flock's oldest unstored reading in microseconds; nil if that is unknown.
    package typealias Backlog = @Sendable () async -> Int64?

    private var doubts = Doubts()
    /// The spans that had to stay at the last look. Their formulas have been told.
    private var waiting: Set<UnscoredSpan> = []

    private static let pause = Duration.seconds(5)
    private static let spansPerPage = 500
    /// A look begins no further slot once it has compared this many inherited series and retired devices.
    private static let inheritedPerLook = 1_000

    /// Runs until it is cancelled.
    package static func run(on owner: isolated Scoring, backlog: Backlog) async {
        var search = MissedSearch()
        while owner.listens, (try? await Task.sleep(for: pause)) != nil {
            guard owner.store.isReachable else { continue }
            try? await search.lookAtUnscored(on: owner)
            try? await search.lookAtInherited(on: owner, now: owner.clock.moment, backlog: backlog)
        }
    }

    mutating func lookAtUnscored(on owner: isolated Scoring) async throws {
        var (page, staying) = ([UnscoredSpan](), Set<UnscoredSpan>())
        repeat {
            page = try await owner.store.unscoredSpans(after: page.last?.id ?? .min, limit: Self.spansPerPage)
            var done: [UnscoredSpan] = []
            for span in page {
                guard let isSettled = try await Self.settle(span, on: owner) else { continue }
                if !waiting.contains(span) { Deriving.note(found: span.times, of: span.series, on: owner) }
                if isSettled, owner.deriving.queue.hasKept(resultsOf: span.series, owner.names) {
                    done.append(span)
                } else {
                    staying.insert(span)
                }
            }
            if !done.isEmpty { try await owner.store.forget(unscored: done) }
        } while page.count == Self.spansPerPage
        waiting = staying
        // Only a further round of writing shows that refused rows have found a place.
        if !staying.isEmpty { owner.deriving.lateOrders.continuation.yield() }
    }

    /// A state that takes a found reading counts as inherited, so the rest of a long span follows that way.
    /// - Returns: Whether the series' state needs the span no longer; nil if it is not this owner's.
    private static func settle(_ span: UnscoredSpan, on owner: isolated Scoring) async throws -> Bool? {
        let (device, wall) = (span.series.device, owner.clock.instant)
        switch Doubts.step(for: span, in: owner.slot(of: device), now: owner.clock.moment, at: wall) {
        case nil: return nil
        case .forget: return true
        case .wait: return false
        case .compare: try await compare(span.series, on: owner)
        case .lookAmongRetired: try await revive(device, margin: 0, on: owner)
        }
        return span.times.upperBound < wall
    }

    mutating func lookAtInherited(on owner: isolated Scoring, now: Moment, backlog: Backlog) async throws {
        var room = Self.inheritedPerLook
        for pass in Doubts.Pass.allCases {
            var through = now.advanced(byMicroseconds: -pass.delay)
            let due = owner.slots.indices.filter {
                doubts.inherited(in: owner.slots[$0], pass, through: through, now: now) != .nothing
            }
            guard !due.isEmpty, let lag = pass == .last ? await backlog() : 0 else { continue }
            through = min(through, through.advanced(byMicroseconds: -max(0, lag)))
            let retired = Dictionary(grouping: owner.retired.devices, by: Slot.init(of:))
            for index in due where room > 0 {
                let slot = owner.slots[index].slot
                let inherited = doubts.inherited(in: owner.slots[index], pass, through: through, now: now)
                let devices = inherited.includesRetired ? retired[slot] ?? [] : []
                for series in inherited.series { try await Self.compare(series, on: owner) }
                // The last readings before a retirement may come from a fast clock.
                for device in devices { try await Self.revive(device, margin: Alert.aheadMax, on: owner) }
                room -= inherited.series.count + devices.count
                doubts.finish(pass, in: slot, through: through)
            }
        }
    }

    /// - Parameter after: The time that `FaultNews.quiet` gave, if any.
    static func compare(_ series: Series, after: Instant? = nil, on owner: isolated Scoring) async throws {
        let index = Int(Slot(of: series.device).number)
        let start = owner.slots[index].series?[series].map { Doubts.searchStart(of: $0, at: owner.clock.instant) }
        guard let after = after ?? start, let points = try await points(of: series, after: after, on: owner) else {
            return
        }
        take(points, of: series, on: owner) { slot, models, clock in
            slot.catchUp(series, after: after, points, now: clock.moment, at: clock.instant, models: &models)
        }
        owner.noticeFaults(in: index)
    }

    /// Scores what a retired device has sent since it was last heard. The next flush then ends its retirement.
    private static func revive(_ device: DeviceID, margin: Int64, on owner: isolated Scoring) async throws {
        guard owner.retired.devices.contains(device), let row = try await owner.store.device(device), row.isRetired
        else { return }
        let after = row.lastHeard.advanced(byMicroseconds: margin)
        for series in row.metrics.map({ Series(device: device, metric: $0) }) {
            guard let points = try await points(of: series, after: after, on: owner), !points.isEmpty else { continue }
            let listed = ListedSeries(series, firstSeen: row.firstSeen, lastHeard: row.lastHeard)
            take(points, of: series, on: owner) { slot, models, clock in
                RollCall.adopt(listed, saved: nil, points, into: &slot, &models, now: clock.moment, at: clock.instant)
            }
        }
        owner.noticeFaults(in: Int(Slot(of: device).number))
    }

    /// Lets a slot score stored readings, and has the formulas follow those that it took.
    /// - Parameter score: Returns the silences that ended; nil if the slot cannot take readings now.
    @discardableResult static func take(
        _ points: [HistoryPoint], of series: Series, on owner: isolated Scoring,
        score: (inout SlotCore, inout ModelRegistry, SystemClock) -> [SilenceEnd]?
    ) -> Bool {
        let index = Int(Slot(of: series.device).number)
        let before = owner.slots[index].series?[series]?.time
        guard let ended = score(&owner.slots[index], &owner.models, owner.clock) else { return false }
        let newest = owner.slots[index].series?[series]?.time
        if !points.isEmpty || newest != before { owner.noteChange(in: index) }
        for end in ended { owner.hearAgain(end) }
        if let newest, let first = points.first(where: { $0.time > before ?? .distantPast })?.time, first <= newest {
            Deriving.note(found: first...newest, of: series, on: owner)
        }
        return true
    }

    /// - Returns: nil if the store fails for this series alone, which must not hold up the others.
    private static func points(of series: Series, after: Instant, on owner: isolated Scoring) async throws
        -> [HistoryPoint]?
    {
        try Task.checkCancellation()
        let from = after.advanced(byMicroseconds: 1)
        do throws(StoreError) {
            return try await owner.store.history(
                of: series, from: from, to: .distantFuture, after: nil, limit: SlotCore.pointsMax)
        } catch {
            guard error.code == .unknownSeries || error.cause == .damage else { throw error }
            return nil
        }
    }
}
