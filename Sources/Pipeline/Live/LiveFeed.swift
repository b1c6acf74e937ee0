import Core
import Platform
package import Ports
import Telemetry

/// Buffers recently scored readings and new silences, but only while some node polls for them.
///
/// Nodes poll a few times a second with the cursor from their previous reply. A node that falls behind gets what is
/// still buffered; older data is in the store.
struct LiveFeed {
    /// The buffer's capacity in readings: four seconds at 5,000 per second per owner.
    static let keptMax = 20_000
    /// Maximum number of rows in one reply.
    static let answerMax = 5_000
    /// How long buffering continues after the last poll, in microseconds. It outlasts a stall of the alert sender, which
    /// hears of faults in late uploads only from here.
    static let watchedFor: Int64 = 600_000_000

    private struct Entry {
        let reading: LiveReading
        /// Marks a silence's start or end. Always reported, since both may fall between two polls.
        let isTurn: Bool
        /// The first reading after an anomaly.
        var isBack = false

        var isNotable: Bool { isTurn || isBack || reading.metric.verdict.result == .anomaly }
    }

    private var kept: [Entry] = []
    /// What follows `kept`.
    private var scored = ScoredCalls()
    /// The turns of alarms, each with the sequence number of the entry that came next.
    private var faults: ArraySlice<(before: UInt64, fault: AnomalyEpisode)> = []
    /// Series reported as silent and still silent. Bounded; the ends of further silences are ordinary readings.
    private var silent: Set<Series> = []
    /// Series whose newest reading is an anomaly. Bounded; the ends of further episodes are ordinary readings.
    private var anomalous: Set<Series> = []
    /// The sequence number of the first buffered entry.
    private var first: UInt64 = 0
    private var watchedUntil = Moment(microseconds: .min)

    func isWatched(_ now: Moment) -> Bool { now < watchedUntil }

    /// - Parameter told: The indices of readings that the feed has had already.
    mutating func note(_ call: ScoreCall, _ verdicts: VerdictBatch, but told: Set<Int> = []) {
        scored.append(call, verdicts, but: told)
        if scored.isFull { enterScored() }
        Metronome.stir()
    }

    /// Call it before any other use of the buffer.
    private mutating func enterScored() {
        guard !scored.isEmpty else { return }
        for (call, verdicts, indices, shownFrom) in scored.take(filling: Self.answerMax) {
            for index in indices {
                let isAnomaly = verdicts.results[index] == .anomaly
                guard index >= shownFrom || isAnomaly || !silent.isEmpty || !anomalous.isEmpty else { continue }
                let series = call.series[Int(call.seriesIndices[index])]
                let isTurn = !silent.isEmpty && silent.remove(series) != nil
                if isAnomaly, anomalous.count < Self.keptMax { anomalous.insert(series) }
                let isBack = !isAnomaly && !anomalous.isEmpty && anomalous.remove(series) != nil
                guard index >= shownFrom || isTurn || isAnomaly || isBack else { continue }
                let metric = LatestMetric(
                    metric: series.metric, value: call.values[index], verdict: verdicts[index],
                    time: call.times[index], isSilent: false)
                kept.append(Entry(reading: LiveReading(series, metric), isTurn: isTurn, isBack: isBack))
            }
            trim()
        }
    }

    /// Records the newest row of a series that fell silent.
    mutating func note(silent row: LiveReading) {
        enterScored()
        if silent.count < Self.keptMax { silent.insert(row.series) }
        kept.append(Entry(reading: row, isTurn: true))
        noteGrowth()
    }

    /// Records the newest row of a watched series whose fault lasts, or has ended, without a new reading.
    mutating func note(standing row: LiveReading) {
        enterScored()
        guard !row.metric.isSilent else { return note(silent: row) }
        if row.metric.verdict.result == .anomaly, anomalous.count < Self.keptMax { anomalous.insert(row.series) }
        kept.append(Entry(reading: row, isTurn: true))
        noteGrowth()
    }

    /// Records the newest row of a series whose silence ended with a late reading, which has no row of its own.
    mutating func note(heardAgain row: LiveReading) {
        enterScored()
        guard silent.remove(row.series) != nil else { return }
        kept.append(Entry(reading: row, isTurn: true))
        noteGrowth()
    }

    mutating func note(turn fault: AnomalyEpisode) {
        enterScored()
        faults.append((first + UInt64(kept.count), fault))
        if faults.count > Self.answerMax { faults.removeFirst() }
    }

    /// A turn that no entry follows yet comes again with the next answer.
    func turns(since cursor: UInt64?) -> [AnomalyEpisode] {
        faults.reversed().prefix { $0.before >= cursor ?? .max }.reversed().map(\.fault)
    }

    /// Has the news fetched soon.
    private mutating func noteGrowth() {
        Metronome.stir()
        trim()
    }

    /// Trims the buffer only at twice its capacity, to amortise the cost.
    private mutating func trim() {
        if kept.count > 2 * Self.keptMax { forget(kept.count - Self.keptMax) }
    }

    private mutating func forget(_ count: Int) {
        kept.removeFirst(count)
        first += UInt64(count)
    }

    /// - Parameters:
    ///   - cursor: the cursor from the previous reply; nil starts from now.
    ///   - complete: adds what the owner knows of a series after its newest buffered reading.
    mutating func changes(
        since cursor: UInt64?, now: Moment, complete: (inout LiveReading) -> Void = { _ in }
    ) -> LiveReply {
        enterScored()
        if !isWatched(now) {
            forget(kept.count)
            silent = []
            anomalous = []
        }
        watchedUntil = now.advanced(byMicroseconds: Self.watchedFor)
        let end = first + UInt64(kept.count)
        guard let cursor, cursor <= end else { return LiveReply(cursor: end, readings: []) }
        let start = Int(max(cursor, first) - first)
        let (alarming, edges) = alarming(from: start)
        var wanted = Set(alarming.prefix(Self.answerMax))
        var newest = [Series: Int](minimumCapacity: min(kept.count - start, Self.answerMax))
        // A large fleet fills the answer long before this loop reaches `start`.
        for index in (start..<kept.count).reversed() where wanted.count < Self.answerMax || wanted.contains(index) {
            let series = kept[index].reading.series
            guard newest.index(forKey: series) == nil else { continue }
            newest[series] = index
            wanted.insert(index)
        }
        for index in edges where wanted.count < Self.answerMax { wanted.insert(index) }
        let readings = wanted.sorted().map { index in
            var reading = kept[index].reading
            let saysMore = newest[reading.series] == index && !reading.metric.isSilent
            if saysMore { complete(&reading) }
            return reading
        }
        return LiveReply(cursor: end, readings: readings)
    }

    /// The entries that an answer holds before all others, so that an alarm between two polls is not missed: turns,
    /// ends of alarms, and each series' worst reading. `edges` are the further entries that describe episodes.
    private func alarming(from start: Int) -> (alarming: [Int], edges: [Int]) {
        var worst: [Series: Int] = [:]
        var turns: [Int] = []
        var edges = EpisodeEdges()
        for index in start..<kept.count where kept[index].isNotable {
            let reading = kept[index].reading
            if kept[index].isTurn || kept[index].isBack { turns.append(index) }
            // A silence repeats the verdict of the reading before it.
            guard !reading.metric.isSilent else { continue }
            edges.take(reading, at: index, isBack: kept[index].isBack)
            guard reading.metric.verdict.result == .anomaly else { continue }
            let old = worst[reading.series].map { kept[$0].reading.metric.verdict.score } ?? 0
            if reading.metric.verdict.score >= old { worst[reading.series] = index }
        }
        return (Set(turns).union(worst.values).sorted(), edges.places)
    }
}

extension LiveReading {
    /// The newest row of each series, in arrival order. A silence replaces the reading whose time it shares.
    package static func newest(of readings: [LiveReading]) -> [LiveReading] {
        var places = [Series: Int](minimumCapacity: readings.count)
        var rows: [LiveReading] = []
        rows.reserveCapacity(readings.count)
        for reading in readings {
            if let place = places[reading.series] {
                if reading.metric.time >= rows[place].metric.time { rows[place] = reading }
            } else {
                places[reading.series] = rows.count
                rows.append(reading)
            }
        }
        return rows
    }
}
