import Core
import Detection
import Distributed
import Platform
import Ports
import Telemetry

/// Drives an owner's `RollCall`, and scores the stored readings that it has missed.
package struct MissedSearch {
    private var roll = RollCall()
    /// The spans that had to stay at the last look. Their formulas have been told.
    private var waiting: Set<UnscoredSpan> = []

    private static let pause = Duration.seconds(2)
    /// The pause between two rounds in microseconds. Within it, all owners together list for a hundredth of the time.
    private static let roundPause: ClosedRange<Int64> = 4_000_000...30_000_000
    private static let firstRoundAfter: Int64 = 5_000_000
    private static let pausePerListing: Int64 = 100
    /// A fleet of over 400,000 series gets a longer pause, so that listing them takes about a twentieth of the time.
    private static let pausePerSeries: Int64 = 75
    private static let longPauseMax: Int64 = 120_000_000
    private static let spansPerPage = 500
    private static let questionsPerQuery = 1_000
    /// After about this many series, waiting readings get their verdicts.
    private static let calledAtOnce = 20_000

    /// Runs until it is cancelled.
    package static func run(on owner: isolated Scoring) async {
        var (search, roundAt) = (MissedSearch(), owner.clock.moment.advanced(byMicroseconds: firstRoundAfter))
        while owner.listens, await Metronome.pause(for: pause) {
            guard owner.store.isReachable else { continue }
            let isRound = roundAt <= owner.clock.moment
            let wait = await search.look(on: owner, isRound: isRound)
            if isRound { roundAt = owner.clock.moment.advanced(byMicroseconds: wait) }
        }
    }

    /// Compares a few quiet series with the store, and scores the readings that their states have missed.
    package static func catchUp(on owner: isolated Scoring) async {
        for _ in 0..<FaultLog.comparedMax where owner.store.isReachable {
            guard let series = owner.faults.queue.popFirst(), let after = owner.faults.quiet.removeValue(forKey: series)
            else { return }
            _ = try? await compare(series, after: after, on: owner)
        }
    }

    /// What the store fails to give holds up nothing else, and comes up again in the next round.
    /// - Returns: The pause that should follow a round.
    @discardableResult mutating func look(on owner: isolated Scoring, isRound: Bool = true) async -> Int64 {
        try? await Self.readBackdated(on: owner)
        try? await readSpans(on: owner)
        var (spent, listedCount): (Int64, Int64) = (0, 0)
        let pages = roll.due(among: owner.slots.statuses, isRound: isRound, now: owner.clock.moment)
        for page in pages where Self.mayAsk(owner) {
            let begin = owner.clock.moment
            guard let listed = try? await owner.store.series(in: page) else { continue }
            let questions = await call(page, listed, on: owner)
            listedCount += Int64(listed.count)
            spent += owner.clock.moment.microseconds(since: begin)
            // Stores keep the readings of neighbouring series together.
            let order = questions.indices.sorted { questions[$0].listed.id < questions[$1].listed.id }
            var saved: [Slot: [Series: LatestRow]] = [:]
            for start in stride(from: 0, to: order.count, by: Self.questionsPerQuery) where Self.mayAsk(owner) {
                await answer(order[start...].prefix(Self.questionsPerQuery).map { questions[$0] }, &saved, on: owner)
            }
        }
        let owners = Int64(max(1, owner.handOver.ring?.owners.count ?? 1))
        let longest = max(
            Self.roundPause.upperBound, min(listedCount * owners * Self.pausePerSeries, Self.longPauseMax))
        return min(max(spent * Self.pausePerListing * owners, Self.roundPause.lowerBound), longest)
    }

    private static func mayAsk(_ owner: isolated Scoring) -> Bool { !Task.isCancelled && owner.store.isReachable }

    private static func readBackdated(on owner: isolated Scoring) async throws {
        var page: [BackdatedReading] = []
        repeat {
            page = try await owner.store.backdatedReadings(after: page.last?.reading, limit: SlotCore.pointsMax)
            var done: [Reading] = []
            for run in BackdatedRun.runs(of: page) {
                let after = run.searchAfter(in: owner.slot(of: run.series.device), at: owner.clock.instant)
                let later =
                    if let after { try await Self.page(of: run.series, after: after, on: owner) } else {
                        [HistoryPoint]()
                    }
                let isPlaced = take(run.points + later, of: run.series, on: owner) { slot, models, clock in
                    run.place(before: later, in: &slot, &models, now: clock.moment, at: clock.instant)
                }
                if isPlaced { done += run.settled(in: owner.slot(of: run.series.device), owner.models) }
            }
            if !done.isEmpty { try await owner.store.forget(backdated: done) }
        } while page.count == SlotCore.pointsMax
    }

    private mutating func call(_ page: [Slot], _ listed: [ListedSeries], on owner: isolated Scoring) async
        -> [RollCall.Question]
    {
        let places = await Self.places(in: listed)
        var (questions, count) = ([RollCall.Question](), 0)
        for slot in page {
            if count >= Self.calledAtOnce {
                count = 0
                await Task.yield()
            }
            guard owner.slots.status(of: Int(slot.number)).isLoaded else { continue }
            guard let own = places[slot] else {
                roll.call(empty: slot)
                continue
            }
            count += own.count
            questions += roll.call(
                own.map { listed[$0] }, in: owner.slots[Int(slot.number)], now: owner.clock.moment,
                at: owner.clock.instant)
        }
        return questions
    }

    @concurrent private static func places(in listed: [ListedSeries]) async -> [Slot: [Int]] {
        Dictionary(grouping: listed.indices) { Slot(of: listed[$0].series.device) }
    }

    /// Formulas need every unscored operand, also one that is older than its series' state.
    private mutating func readSpans(on owner: isolated Scoring) async throws {
        var (page, staying) = ([UnscoredSpan](), Set<UnscoredSpan>())
        repeat {
            page = try await owner.store.unscoredSpans(after: page.last?.id ?? .min, limit: Self.spansPerPage)
            var done: [UnscoredSpan] = []
            for span in page where RollCall.states(of: owner.slot(of: span.series.device)) != nil {
                if !waiting.contains(span) {
                    guard (try? await Self.checkOvertaken(in: span, on: owner)) != nil else { continue }
                    if !span.isScored {
                        roll.suspect(span.series, now: owner.clock.moment)
                        Deriving.note(found: span.times, of: span.series, on: owner)
                    }
                }
                if owner.deriving.queue.hasKept(rowsOf: span.series.device),
                    OvertakenReadings.areKept(of: span.series, in: owner.slot(of: span.series.device))
                {
                    done.append(span)
                } else {
                    staying.insert(span)
                }
            }
            if !done.isEmpty { try await owner.store.forget(unscored: done) }
        } while page.count == Self.spansPerPage
        waiting = staying
    }

    private static func checkOvertaken(in span: UnscoredSpan, on owner: isolated Scoring) async throws {
        let series = span.series
        guard
            let times = OvertakenReadings.times(
                within: span.times, of: series, in: owner.slot(of: series.device), owner.models)
        else { return }
        let to = times.upperBound.advanced(byMicroseconds: 1)
        let lastDay = AnomalyQuery(
            from: to.advanced(byMicroseconds: -ReadingBatch.bufferedAgeMax), to: to, device: series.device,
            metric: series.metric, limit: SlotCore.pointsMax)
        var page: [HistoryPoint] = []
        repeat {
            page = try await owner.store.history(
                of: series, from: times.lowerBound, to: to, after: page.last,
                limit: SlotCore.pointsMax)
            let recorded = page.allSatisfy { $0.result == .unscored } ? [] : try await owner.store.faults(lastDay)
            _ = take(page, of: series, on: owner) { slot, models, clock in
                OvertakenReadings.take(page, recorded: recorded, of: series, into: &slot, models, at: clock.instant)
                return []
            }
        } while page.count == SlotCore.pointsMax
    }

    private mutating func answer(
        _ questions: [RollCall.Question], _ saved: inout [Slot: [Series: LatestRow]], on owner: isolated Scoring
    ) async {
        let times = questions.reduce(into: [Int64: Instant]()) { $0[$1.listed.id] = $1.after }
        guard let firsts = try? await owner.store.firstTimes(after: times) else { return }
        let wall = owner.clock.instant
        for question in questions where Self.mayAsk(owner) {
            let first = firsts[question.listed.id]
            var isDone: Bool? = true
            if question.isStray, first != nil || question.after == nil {
                isDone = try? await Self.adopt(question, &saved, on: owner)
            } else if let after = question.after, first != nil {
                isDone = try? await Self.compare(question.listed.series, after: after, for: question, on: owner)
            }
            if isDone == true { roll.settle(question, first: first, at: wall) }
        }
    }

    /// - Returns: false if the slot cannot take readings now.
    static func compare(
        _ series: Series, after: Instant, for question: RollCall.Question? = nil, on owner: isolated Scoring
    ) async throws -> Bool {
        let stored = try await page(of: series, after: after, on: owner)
        let points = question?.asMissed(stored) ?? stored
        return take(points, of: series, on: owner) { slot, models, clock in
            guard RollCall.states(of: slot) != nil else { return nil }
            return slot.catchUp(series, after: after, points, now: clock.moment, at: clock.instant, models: &models)
        }
    }

    private static func page(of series: Series, after: Instant, on owner: isolated Scoring) async throws
        -> [HistoryPoint]
    {
        try await owner.store.history(
            of: series, from: after.advanced(byMicroseconds: 1), to: .distantFuture, after: nil,
            limit: SlotCore.pointsMax)
    }

    /// If the device is retired, the next flush ends that.
    /// - Parameter saved: The rows of the slots that have been read for other strays.
    private static func adopt(
        _ question: RollCall.Question, _ saved: inout [Slot: [Series: LatestRow]], on owner: isolated Scoring
    ) async throws -> Bool {
        let (stray, slot) = (question.listed, Slot(of: question.listed.series.device))
        if saved[slot] == nil {
            saved[slot] = Dictionary(try await StateLoading.rows(of: [slot], on: owner).rows.map { ($0.series, $0) }) {
                $1
            }
        }
        let row = saved[slot]?[stray.series]
        let points = row == nil ? try await newest(of: stray.series, after: question.after ?? .epoch, on: owner) : []
        return take(points, of: stray.series, on: owner) { slot, models, clock in
            RollCall.adopt(stray, saved: row, points, into: &slot, &models, now: clock.moment, at: clock.instant)
        }
    }

    /// Lets a slot score stored readings, and has the formulas follow those that it took.
    /// - Parameter score: Returns the silences that ended; nil if the slot cannot take readings now.
    private static func take(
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
        if owner.slots[index].hasFaults { owner.noticeFaults(in: index) }
        return true
    }

    /// The last readings of a series. A store reads only forwards, so this tries the last day first.
    private static func newest(of series: Series, after: Instant, on owner: isolated Scoring) async throws
        -> [HistoryPoint]
    {
        var points: [HistoryPoint] = []
        let start = after.advanced(byMicroseconds: 1)
        let dayAgo = owner.clock.instant.advanced(byMicroseconds: -ReadingBatch.bufferedAgeMax)
        for from in [max(start, dayAgo), start] where points.isEmpty {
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
