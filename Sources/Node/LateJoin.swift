import Core
import Distributed
import Pipeline
import Platform
import Ports
import Telemetry

/// Derives from the store what an owner could not: from live operands that came one series after the other, from history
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

    func run(for scoring: Scoring) async {
        while !Task.isCancelled {
            try? await Task.sleep(for: Self.period)
            let work = await scoring.whenLocal { ($0.deriving.queue.takeLate(), $0.deriving.queue.takeSeams()) }
            guard let (late, seams) = work else { return }
            await derive(late, seams)
        }
    }

    func derive(_ late: [Series: ClosedRange<Instant>], _ seams: [Series: DerivedSeam]) async {
        guard !late.isEmpty || !seams.isEmpty else { return }
        guard await waitForStore() else {
            // Most seams have no hole, so a stop does not report them.
            return deriver.report(Set(late.keys).union(Task.isCancelled ? [] : Array(seams.keys)), Self.notInTime)
        }
        await join(late, hasPartners: true)
        await join(seams.compactMapValues(\.gap), hasPartners: false)
        guard !seams.isEmpty, await waitForStore() else { return }
        for (series, seam) in seams { await reportHole(in: series, at: seam) }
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
    private func join(_ spans: [Series: ClosedRange<Instant>], hasPartners: Bool) async {
        var (found, count) = ([[Reading]](), 0)
        for (series, times) in spans {
            var from = times.lowerBound
            while from <= times.upperBound, let formula = names().formulas[series.device]?[series.metric] {
                let step = await deriver.retrying { () -> (readings: [Reading], end: Instant)? in
                    let columns = try await columns(of: formula, series.device, from: from)
                    guard let end = columns.map({ $0.last?.time ?? .distantPast }).min(), end >= from else {
                        return hasPartners ? nil : ([], times.upperBound)
                    }
                    let joined = Derivation.joined(columns, by: formula, as: series, names())
                    return (try await unstored(joined.filter { times.contains($0.time) }), end)
                }
                guard let step else {
                    deriver.report([series], Self.notInTime)
                    break
                }
                if !step.readings.isEmpty { found.append(step.readings) }
                (from, count) = (step.end.advanced(byMicroseconds: 1), count + step.readings.count)
                guard count >= Self.foundMax else { continue }
                await log(found)
                (found, count) = ([], 0)
            }
        }
        if !found.isEmpty { await log(found) }
    }

    /// Looks once more, because the owner's own results reach the store after their operands. A repeat would be scored again.
    private func log(_ found: [[Reading]]) async {
        let isStored = await waitForStore()
        for readings in found {
            guard isStored, let missing = await deriver.retrying({ try await unstored(readings) }) else {
                deriver.report(readings.prefix(1).map(\.series), Self.notInTime)
                continue
            }
            if !missing.isEmpty { await deriver.log(missing, nil, isHistory: true) }
        }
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
        deriver.reject([
            Rejection(.warning, of: series.device, field: series.metric.text, reason: reason, sample: "\(time)")
        ])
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
