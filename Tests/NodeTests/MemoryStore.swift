import PlantKit
import Ports
import Simulation
import Synchronization
import Telemetry

/// An in-memory store that can simulate outages and lose the reply to a successful commit.
final class MemoryStore: ReadingStore, PruneStore, SilenceStore, ModelStore, AlertStore, FaultStore {
    struct Content: Sendable {
        var flock = FlockID(high: 1, low: 2)
        var rows: [LogID: Checkpoint] = [:]
        var readings: [Reading: Verdict] = [:]
        var latest: [Series: LatestRow] = [:]
        /// Tests fill these two; commits do not.
        var unscored: [UnscoredSpan] = []
        var backdated: [BackdatedReading] = []
        var devices: [DeviceID: DeviceRow] = [:]
        var models: [Metric: [ModelRow]] = [:]
        var modelsRevision: UInt64 = 1
        var shadowScores: [ShadowScore] = []
        var tombstones: [DeviceID: Instant] = [:]
        var deletions: Int64 = 0
        var silences: [Series: [Silence]] = [:]
        var sourceRecords: [SourceRecord.Key: String] = [:]
        var journal: [JournalEntry] = []
        var isJournalFull = false
        var deletedChoices: [ReadingChoice] = []
        var isAway = false
        /// How many more calls for the plant fail, though all others work.
        var plantFailuresCount = 0
        var answersLost = 0
        /// Makes `latest` hang until the test releases it.
        var latestHangs = false
        var hanging: [CheckedContinuation<Void, Never>] = []
        /// Makes the registration of a first model wait.
        var modelsHang = false
        var samplesCount = 0
        var commits = 0
        /// How many series `firstTimes` has been asked about.
        var searchedCount = 0
        var alerting = AlertTables()
        var pruning = VirtualPruneStore(now: Instant(microseconds: 1_800_000_000_000_000))
    }

    let content = Mutex(Content())
    let settings = MemoryPlant()
    let kind = StoreKind(name: "memory", timescale: .none)
    let continuity: (any ContinuityStore)? = nil
    var isReachable: Bool { content.withLock { !$0.isAway } }

    func access<Answer: Sendable>(
        _ body: (inout Content) throws(StoreError) -> Answer
    ) throws(StoreError) -> Answer {
        try content.withLock { content throws(StoreError) in
            guard !content.isAway else { throw StoreError(.unavailable, "away") }
            return try body(&content)
        }
    }

    func prepare() async throws(StoreError) -> FlockID { try access { $0.flock } }

    func claim(log: LogID, from old: WriterID, by writer: WriterID, reach: LogPosition) async throws(StoreError)
        -> Checkpoint?
    {
        try access { content in
            if let row = content.rows[log], row.writer == old, row.position <= reach {
                content.rows[log]?.writer = writer
            }
            return content.rows[log]
        }
    }

    func register(
        log: LogID, node: String, by writer: WriterID, replacing replaced: LogID?
    ) async throws(StoreError) -> Checkpoint {
        try access { content in
            let row = content.rows[log] ?? Checkpoint(log: log, node: node, writer: writer)
            content.rows[log] = row
            if let replaced, let closed = content.rows[replaced] {
                content.rows[replaced]?.accepted = closed.position
                if closed.writer == writer { content.rows[replaced]?.writer = .retired }
            }
            return row
        }
    }

    func checkpoint(of log: LogID) async throws(StoreError) -> Checkpoint? { try access { $0.rows[log] } }
    func checkpoints() async throws(StoreError) -> [Checkpoint] { try access { Array($0.rows.values) } }

    func commit(_ transaction: StoreTransaction) async throws(StoreError) -> Checkpoint {
        try access { content throws(StoreError) in
            guard var row = content.rows[transaction.log], row.position == transaction.start,
                row.writer == transaction.writer
            else {
                throw StoreError(.conflict(content.rows[transaction.log]), "the row stands elsewhere")
            }
            for batch in transaction.batches {
                let aside = transaction.reasonsAside(in: batch)
                for index in 0..<batch.readings.count {
                    let reading = batch.readings[index]
                    let deleted = content.tombstones[reading.series.device]
                    if aside[index] != nil || deleted.map({ batch.readings.receivedAt <= $0 }) == true {
                        row.discarded += 1
                    } else if content.readings.updateValue(batch.verdicts[index], forKey: reading) == nil {
                        row.stored += 1
                    } else {
                        row.duplicates += 1
                    }
                }
            }
            row.position = transaction.end
            row.accepted = transaction.accepted
            row.damaged += transaction.damaged
            content.rows[transaction.log] = row
            content.commits += 1
            if content.answersLost > 0 {
                content.answersLost -= 1
                throw StoreError(.unavailable, "the answer was lost")
            }
            return row
        }
    }

    func rehearse(_ batches: [ScoredBatch]) async throws(StoreError) -> Int {
        try access { content in
            let readings = Set(batches.flatMap { batch in (0..<batch.readings.count).map { batch.readings[$0] } })
            return readings.count { content.readings[$0] == nil }
        }
    }

    func flush(latest rows: [LatestRow]) async throws(StoreError) -> [Series] {
        try access { content in
            let known = Set(content.readings.keys.map(\.series))
            for row in rows where known.contains(row.series) { content.latest[row.series] = row }
            return rows.map(\.series).filter { !known.contains($0) }
        }
    }

    func saved(in slots: [Slot]) async throws(StoreError) -> SavedRows {
        await hang()
        let wanted = Set(slots)
        return try access { content in
            var saved = SavedRows()
            for series in Set(content.readings.keys.map(\.series)).union(content.latest.keys) {
                let slot = Slot(of: series.device)
                guard wanted.contains(slot), content.devices[series.device]?.isRetired != true else { continue }
                if let row = content.latest[series] { saved.rows.append(row) } else { saved.lacking.insert(slot) }
            }
            return saved
        }
    }

    func series(in slots: [Slot]) async throws(StoreError) -> [ListedSeries] {
        let (wanted, content) = (Set(slots), try access { $0 })
        let counts = Dictionary(content.readings.keys.map { ($0.series, Int64(1)) }, uniquingKeysWith: +)
        return counts.filter { wanted.contains(Slot(of: $0.key.device)) }.map { series, count in
            let (id, device) = (Int64(series.hashValue), content.devices[series.device])
            var one = ListedSeries(
                id: id, series, readingsCount: count, firstSeen: .epoch, lastHeard: device?.lastHeard ?? .epoch)
            if device?.isRetired == true { (one.isRetired, one.retiredWith) = (true, content.latest[series]?.time) }
            return one
        }
    }

    func firstTimes(after times: [Int64: Instant]) async throws(StoreError) -> [Int64: Instant] {
        try access { content in
            content.searchedCount += times.count
            let all = content.readings.keys.map { (Int64($0.series.hashValue), $0.time) }
            return Dictionary(all.filter { $1 > times[$0] ?? .distantFuture }, uniquingKeysWith: min)
        }
    }

    func unscoredSpans(after id: Int64, limit: Int) async throws(StoreError) -> [UnscoredSpan] {
        try access { Array($0.unscored.filter { $0.id > id }.prefix(limit)) }
    }

    func forget(unscored spans: [UnscoredSpan]) async throws(StoreError) {
        try access { $0.unscored.removeAll(where: spans.contains) }
    }

    func backdatedReadings(after last: Reading?, limit: Int) async throws(StoreError) -> [BackdatedReading] {
        try access { Array($0.backdated.filter { $0.reading.time > last?.time ?? .distantPast }.prefix(limit)) }
    }

    func forget(backdated readings: [Reading]) async throws(StoreError) {
        try access { $0.backdated.removeAll { readings.contains($0.reading) } }
    }

    func states(of series: [Series]) async throws(StoreError) -> [Series: [UInt8]] {
        try access { $0.latest.filter { series.contains($0.key) }.mapValues(\.state) }
    }

    private func hang() async {
        await withCheckedContinuation { continuation in
            let hangs = content.withLock { content in
                if content.latestHangs { content.hanging.append(continuation) }
                return content.latestHangs
            }
            if !hangs { continuation.resume() }
        }
    }

    func letLatestBeAnswered() {
        let hanging = content.withLock { content in
            content.latestHangs = false
            defer { content.hanging = [] }
            return content.hanging
        }
        for continuation in hanging { continuation.resume() }
    }

    func tombstones(in slots: [Slot], limit: Int) async throws(StoreError) -> [Tombstone] {
        let wanted = Set(slots)
        return try access { content in
            let found = content.tombstones.filter { wanted.contains(Slot(of: $0.key)) }
                .map { Tombstone(device: $0.key, time: $0.value) }
            return Array(found.sorted { ($1.time, $0.device) < ($0.time, $1.device) }.prefix(limit))
        }
    }

    func history(
        of series: Series, from: Instant, to: Instant, after: HistoryPoint?, limit: Int
    ) async throws(StoreError) -> [HistoryPoint] {
        let points = try access { content in
            content.readings.filter { $0.key.series == series && from <= $0.key.time && $0.key.time < to }.map {
                HistoryPoint(time: $0.key.time, value: $0.key.value, score: $0.value.score, result: $0.value.result)
            }
        }
        let rest = points.filter { point in after.map { ($0.time, $0.value) < (point.time, point.value) } ?? true }
        return Array(rest.sorted { ($0.time, $0.value) < ($1.time, $1.value) }.prefix(limit))
    }

    func deletePart(of choice: ReadingChoice) -> DeletedPart? {
        content.withLock { $0.deletedChoices.append(choice) }
        return nil
    }

    func anomalies(_ query: AnomalyQuery) async throws(StoreError) -> [AnomalyRow] { [] }
    func devices(after: DeviceID?, limit: Int) async throws(StoreError) -> [DeviceRow] { [] }
    func device(_ device: DeviceID) async throws(StoreError) -> DeviceRow? { content.withLock { $0.devices[device] } }

    func delete(_ device: DeviceID, isKnown: Bool, leaving lines: [JournalEntry]) async throws(StoreError) -> Instant? {
        try access { content in
            guard isKnown || content.readings.keys.contains(where: { $0.series.device == device }) else { return nil }
            content.readings = content.readings.filter { $0.key.series.device != device }
            content.latest = content.latest.filter { $0.key.device != device }
            content.silences = content.silences.filter { $0.key.device != device }
            let time = Instant(microseconds: 1_000)
            content.tombstones[device] = time
            content.deletions += 1
            return time
        }
    }

    func sweep(for microseconds: Int64) async {}
    func deletions() async throws(StoreError) -> Int64 { try access { $0.deletions } }

    func note(_ silences: [Silence], ended: [SilenceEnd]) async throws(StoreError) -> [Series] {
        try access { content in
            let known = Set(content.readings.keys.map(\.series))
            for one in silences where known.contains(one.series) {
                guard content.silences[one.series]?.contains(where: { $0.start == one.start }) != true else { continue }
                content.silences[one.series, default: []].append(one)
            }
            for end in ended {
                content.silences[end.series] = content.silences[end.series]?.map { one in
                    guard one.start == end.start, one.end ?? one.start == one.start else { return one }
                    return Silence(
                        series: one.series, start: one.start, noticed: one.noticed, end: end.end, value: one.value,
                        usualInterval: one.usualInterval, cause: one.cause, heard: one.heard)
                }
            }
            return silences.map(\.series).filter { !known.contains($0) }
        }
    }

    func silences(_ query: AnomalyQuery) async throws(StoreError) -> [Silence] {
        try access { content in
            let found = content.silences.values.joined().filter { one in
                (query.device ?? one.series.device) == one.series.device
                    && (query.metric ?? one.series.metric) == one.series.metric && one.start < query.to
                    && one.end.map { query.from <= $0 } ?? true
            }
            return Array(found.sorted { ($1.start, $1.series) < ($0.start, $0.series) }.prefix(query.limit))
        }
    }

    func close() async {}
}
