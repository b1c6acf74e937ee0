import Core
import Distributed
import Pipeline
import Platform
import Ports
import Telemetry

/// Derives from the store what an owner could not: from live operands that came far apart or out of order, from history
/// that met a failing store, and at a `DerivedSeam`.
struct LateJoin: Sendable {
    /// Tells whether the store has all that this node, and on request its peers, had accepted or derived at some moment.
    typealias Mark = @Sendable (_ asksPeers: Bool) async -> Bool

    let deriver: Deriver
    let names: @Sendable () -> NameCatalogue
    let read: Deriving.Page
    /// Gives the mark of this moment.
    let mark: @Sendable () async -> Mark

    private static let period = Duration.seconds(5)
    /// In pauses of the deriver: an hour for this node's own log, and a minute for those of its peers.
    private static let storeLooksMax = 14_400
    private static let peerLooksMax = 240
    private static let pageMax = 5_000
    /// About this many readings share one wait for the store.
    private static let foundMax = 100_000
    private static let notInTime = "was not derived from late readings, because the store did not have them in time"
    private static let outdated =
        "was derived with an outdated operand in this span, because its change came late; send the operands in one message"
    private static let unpaired =
        "lacks derived readings, because an operand came late and the others have no reading of its time; give them equal times"

    func run(for scoring: Scoring) async {
        var undone = LateRows()
        while !Task.isCancelled {
            try? await Task.sleep(for: Self.period)
            let work = await scoring.whenLocal { ($0.deriving.queue.takeLate(), $0.deriving.queue.takeSeams()) }
            guard let (late, seams) = work else { return }
            undone.add(late)
            undone = await derive(undone, seams)
        }
    }

    /// - Returns: The rows to try again, because the store has failed.
    @discardableResult func derive(_ late: LateRows, _ seams: [Series: DerivedSeam]) async -> LateRows {
        for (series, span) in late.outdated { warn(series, Self.outdated, "\(span.lowerBound)/\(span.upperBound)") }
        var undone = LateRows(live: late.live, history: late.history)
        let wanted = Set(late.live.keys).union(late.history.keys)
        guard !wanted.isEmpty || !seams.isEmpty else { return undone }
        guard await waitForStore() else {
            // Most seams have no hole, so a stop does not report them.
            deriver.report(wanted.union(Task.isCancelled ? [] : Array(seams.keys)), Self.notInTime)
            undone.add(LateRows(history: seams.compactMapValues(\.gap)))
            return undone
        }
        undone.live = await join(late.live, hasPartners: true, isHistory: false)
        undone.history = await join(late.history, hasPartners: true, isHistory: true)
        undone.add(LateRows(history: await join(seams.compactMapValues(\.gap), hasPartners: false, isHistory: true)))
        guard !seams.isEmpty, await waitForStore() else { return undone }
        for (series, seam) in seams { await reportHole(in: series, at: seam) }
        return undone
    }

    private func warn(_ series: Series, _ reason: String, _ sample: String) {
        deriver.reject([
            Rejection(.warning, of: series.device, field: series.metric.text, reason: reason, sample: sample)
        ])
    }

    /// A series that the store never saw has no readings.
    func page(of series: Series, from: Instant, limit: Int) async throws -> [HistoryPoint] {
        do { return try await read(series, from, limit) } catch let error as StoreError
            where error.code == .unknownSeries
        {
            return []
        }
    }

    /// - Returns: false if the store takes too long to catch up with this moment.
    private func waitForStore() async -> Bool {
        let isStored = await mark()
        for look in 0..<Self.storeLooksMax {
            guard await deriver.pause() else { break }
            if await isStored(look < Self.peerLooksMax) { return true }
        }
        return false
    }

    private func columns(of formula: Formula, _ device: DeviceID, from: Instant) async throws -> [[HistoryPoint]] {
        var columns: [[HistoryPoint]] = []
        for metric in formula.operands {
            columns.append(try await page(of: Series(device: device, metric: metric), from: from, limit: Self.pageMax))
        }
        return columns
    }

    /// - Parameter readings: Of one series, oldest first.
    private func unstored(_ readings: [Reading]) async throws -> [Reading] {
        guard let first = readings.first else { return [] }
        let points = try await page(of: first.series, from: first.time, limit: Self.pageMax)
        let known = Set(points.map { Reading(series: first.series, time: $0.time, value: $0.value) })
        return readings.filter { !known.contains($0) }
    }

    /// - Parameter hasPartners: Whether each operand is known to have readings through the end of its span.
    /// - Returns: The spans for which the store has failed.
    private func join(_ spans: LateRows.Spans, hasPartners: Bool, isHistory: Bool) async -> LateRows.Spans {
        var (found, count, failed) = ([[Reading]](), 0, Set<Series>())
        for (series, times) in spans {
            var from = times.lowerBound
            while from <= times.upperBound, let formula = names().formulas[series.device]?[series.metric] {
                var lacksOperand = false
                let step = await deriver.retrying { () -> (readings: [Reading], end: Instant)? in
                    let columns = try await columns(of: formula, series.device, from: from)
                    guard let end = columns.map({ $0.last?.time ?? .distantPast }).min(), end >= from else {
                        lacksOperand = true
                        return hasPartners ? nil : ([], times.upperBound)
                    }
                    if hasPartners { try await reportUnpaired(columns, of: series, until: min(end, times.upperBound)) }
                    let joined = Derivation.joined(columns, by: formula, as: series, names())
                    return (try await unstored(joined.filter { times.contains($0.time) }), end)
                }
                guard let step else {
                    deriver.report([series], Self.notInTime)
                    if !lacksOperand { failed.insert(series) }
                    break
                }
                if !step.readings.isEmpty { found.append(step.readings) }
                (from, count) = (step.end.advanced(byMicroseconds: 1), count + step.readings.count)
                guard count >= Self.foundMax else { continue }
                failed.formUnion(await log(found, isHistory: isHistory))
                (found, count) = ([], 0)
            }
        }
        if !found.isEmpty { failed.formUnion(await log(found, isHistory: isHistory)) }
        return spans.filter { failed.contains($0.key) }
    }

    /// Warns if an operand has more readings without partners of their time than the owner has derived from those.
    private func reportUnpaired(_ columns: [[HistoryPoint]], of series: Series, until end: Instant) async throws {
        let times = columns.map { Set($0.lazy.map(\.time).filter { $0 <= end }) }
        let lone = Set(times.joined().filter { time in !times.allSatisfy { $0.contains(time) } })
        guard let first = lone.min() else { return }
        let derived = try await page(of: series, from: first, limit: Self.pageMax).count { lone.contains($0.time) }
        if times.contains(where: { $0.intersection(lone).count > derived }) { warn(series, Self.unpaired, "\(first)") }
    }

    /// Looks once more, because the owner's own results reach the store after their operands. A repeat would be scored again.
    /// - Returns: The series for which the store has failed.
    private func log(_ found: [[Reading]], isHistory: Bool) async -> Set<Series> {
        var failed: Set<Series> = []
        let isStored = await waitForStore()
        for readings in found {
            guard isStored, let missing = await deriver.retrying({ try await unstored(readings) }) else {
                failed.formUnion(readings.prefix(1).map(\.series))
                continue
            }
            if !missing.isEmpty { await deriver.log(missing, nil, isHistory: isHistory) }
        }
        deriver.report(failed, Self.notInTime)
        return failed
    }

    private func reportHole(in series: Series, at seam: DerivedSeam) async {
        guard let formula = names().formulas[series.device]?[series.metric] else { return }
        let stored = await deriver.retrying {
            try await (
                page(of: series, from: .epoch, limit: 1) + page(of: series, from: seam.from, limit: Self.pageMax),
                columns(of: formula, series.device, from: seam.from)
            )
        }
        guard let (derived, operands) = stored else { return deriver.report([series], Self.notInTime) }
        let joined = Derivation.joined(operands, by: formula, as: series, names())
        guard let time = seam.hole(in: derived, operands: operands, joined: joined) else { return }
        let reason = "lacks a derived reading from before a restart or a change of nodes; see its operands at that time"
        warn(series, reason, "\(time)")
    }
}

extension LateJoin {
    init(_ deriver: Deriver, on node: Node) {
        self.init(
            deriver: deriver, names: { node.names },
            read: { try await node.history(of: $0, from: $1, to: .distantFuture, after: nil, limit: $2) },
            mark: {
                // The deriver logs or reports each reading within its own limits.
                let count = await node.scoring.whenLocal { $0.deriving.queue.addedCount } ?? 0
                while await node.scoring.whenLocal({ $0.deriving.queue.doneCount < count }) == true,
                    await deriver.pause()
                {}
                let (begin, peers) = (node.clock.moment, node.peers)
                return { asksPeers in
                    let age = node.clock.moment.microseconds(since: begin)
                    guard await node.ingest.backlog() <= age else { return false }
                    let answers = await peers.ask(asksPeers ? peers.owners : [], within: Node.peerTimeout) {
                        try await peers.overview(of: $0).status().backlog
                    }
                    return answers.missing.isEmpty && answers.given.allSatisfy { $0.answer <= age }
                }
            })
    }
}
