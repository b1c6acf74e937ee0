import Core
import Ports
import Telemetry
import Testing

/// An `IngestCore` with an in-memory log, store and owner, for testing single decisions. Effects run or fail only when
/// the test requests it. Random faults are left to the simulator.
struct IngestDriver {
    static let owner = Owner(name: "n0", incarnation: 1)
    static let model = ModelID(name: "m", version: 1)

    var core: IngestCore
    var now = Moment(microseconds: 0)

    // The disk.
    var logID = LogID(high: 0, low: 1)
    var base = LogPosition.start
    var records: [LogRecord] = []
    /// The log's end when it was opened. With a damaged tail, it lies beyond the readable records.
    var provenEnd = LogPosition.start
    /// The earlier process runs that wrote this log.
    var lives: [WriterRun] = []
    private var openedEnd = LogPosition.start

    /// Maximum number of records per read.
    var readRecordsMax = 1_000

    // The store.
    var row: Checkpoint?
    var stored: [Reading: Verdict] = [:]
    var isStoreAway = false
    var commits: [StoreTransaction] = []
    /// Returns the store's error for readings that would be new rows, or nil to accept them.
    var refusal: ([Reading]) -> IngestCore.CommitFailure? = { _ in nil }
    /// The number of refusals by the store, and the duration of each in microseconds.
    var refusalsCount = 0
    var refusalTime: Int64 = 0
    var quarantine: [Reading: String] = [:]

    // The owner, and the clients.
    var scoredTimes: [Reading: Int] = [:]
    var acknowledged: [IngestCore.RequestID] = []
    var refused: [IngestCore.RequestID: AcceptError] = [:]

    /// The core's effects that have not been performed yet.
    var orders: [IngestCore.Effect] = []
    private var requestsCount: UInt64 = 0
    private var readingsCount = 0
    private var writersCount: UInt64 = 1

    init(node: String? = nil, limits: IngestLimits = IngestLimits(), copies: CopyPolicy = .one) {
        core = IngestCore(
            log: IngestCore.OpenLog(id: logID, base: .start, end: .start), writer: WriterID(1), node: node,
            limits: limits, copies: copies)
    }

    var opened: IngestCore.OpenLog {
        let end = records.last(where: \.holdsReadings)?.end ?? base
        return IngestCore.OpenLog(id: logID, base: base, end: max(end, provenEnd), lives: lives)
    }

    // MARK: Events

    mutating func step(_ event: IngestCore.Event) {
        for effect in core.handle(event, now: now) {
            switch effect {
            case .acknowledge(let requests): acknowledged += requests
            case .refuse(let requests, let error): for request in requests { refused[request] = error }
            default: orders.append(effect)
            }
        }
    }

    /// Opens the log and sets the ring. The store effects remain pending.
    mutating func start() {
        openedEnd = opened.end
        step(.started(opened))
        step(.ring(Ring([Self.owner])))
    }

    /// Simulates a crash and restart that keeps the log's contents.
    mutating func restart() {
        orders = []
        lives.append(WriterRun(writer: core.writer, start: openedEnd))
        writersCount += 1
        core = IngestCore(log: opened, writer: WriterID(writersCount), limits: core.limits)
        start()
    }

    @discardableResult
    mutating func offer(_ batch: ReadingBatch) -> IngestCore.RequestID {
        requestsCount += 1
        let request = IngestCore.RequestID(requestsCount)
        step(.offered([.init(request: request, batch: batch)]))
        return request
    }

    /// New readings, each with a unique device and time.
    mutating func fresh(_ count: Int) -> ReadingBatch {
        let readings = (0..<count).map { _ in
            readingsCount += 1
            let series = Series(
                device: DeviceID(unchecked: "d\(readingsCount % 11)"),
                metric: Metric(unchecked: "m\(readingsCount % 2)"))
            return Reading(
                series: series, time: Instant(microseconds: Int64(readingsCount)), value: Double(readingsCount))
        }
        return ReadingBatch(receivedAt: Instant(microseconds: Int64(readingsCount)), readings: readings)
    }

    mutating func tick(_ microseconds: Int64) {
        now = now.advanced(byMicroseconds: microseconds)
        step(.tick)
    }

    // MARK: Performing

    /// Removes the first matching effect without performing it.
    mutating func take(_ isWanted: (IngestCore.Effect) -> Bool) -> IngestCore.Effect? {
        orders.firstIndex(where: isWanted).map { orders.remove(at: $0) }
    }

    func isOrdered(_ isWanted: (IngestCore.Effect) -> Bool) -> Bool { orders.contains(where: isWanted) }

    mutating func takeCall() -> ScoreCall? {
        guard case .call(_, let call)? = take({ if case .call = $0 { true } else { false } }) else { return nil }
        return call
    }

    /// Performs pending effects in order until only those that match `leaving` remain.
    mutating func performAll(leaving isLeft: (IngestCore.Effect) -> Bool = { _ in false }) {
        while let order = take({ !isLeft($0) }) { perform(order) }
    }

    /// Performs effects and advances time until all accepted readings are stored.
    mutating func settle(sourceLocation: SourceLocation = #_sourceLocation) {
        for _ in 0..<Self.settleRoundsMax {
            performAll()
            if core.isDrained { return }
            tick(100_000)
        }
        Issue.record("does not settle: \(core.ledger), \(core.phase), \(core.store)", sourceLocation: sourceLocation)
    }

    private static let settleRoundsMax = 5_000

    mutating func perform(_ order: IngestCore.Effect) {
        switch order {
        case .append(let number, let added):
            records += added
            step(.appended(number))
        case .call(_, let call): answer(call)
        case .claim(let log, let old, let writer):
            answerRow { if $0?.log == log, $0?.writer == old { $0?.writer = writer } }
        case .register(let log, let writer, _):
            answerRow { if $0?.log != log { $0 = Checkpoint(log: log, node: "n0", writer: writer) } }
        case .readCheckpoint: answerRow { _ in }
        case .commit(let transaction): commit(transaction)
        case .rehearse(let batches): rehearse(batches)
        case .readLog(let purpose, let log, let start): read(purpose, log, start)
        case .trim(_, let position): base = max(base, position)
        case .retire: rename()
        case .ship(let number, _, _): step(.shipped(number, nil))
        case .acknowledge, .refuse: break
        }
    }

    private mutating func answerRow(_ change: (inout Checkpoint?) -> Void) {
        guard !isStoreAway else { return step(.checkpointUnavailable) }
        change(&row)
        step(.checkpoint(row.flatMap { $0.log == logID ? $0 : nil }))
    }

    mutating func answer(_ call: ScoreCall) {
        var verdicts = VerdictBatch()
        for index in 0..<call.count {
            let reading = Reading(
                series: call.series[Int(call.seriesIndices[index])], time: call.times[index],
                value: call.values[index])
            scoredTimes[reading, default: 0] += 1
            verdicts.append(Verdict(result: .normal, score: reading.value / 1e6, model: Self.model, isLate: false))
        }
        step(.scored(call.number, ScoreAnswer(verdicts: verdicts)))
    }

    mutating func commit(_ transaction: StoreTransaction) {
        guard !isStoreAway, var row, row.log == transaction.log, row.position == transaction.start,
            row.writer == transaction.writer
        else { return step(.commitFailed(.unknown("no answer"))) }
        if let failure = refusal(added(by: transaction)) {
            refusalsCount += 1
            now = now.advanced(byMicroseconds: refusalTime)
            return step(.commitFailed(failure))
        }
        commits.append(transaction)
        for batch in transaction.batches {
            let aside = transaction.reasonsAside(in: batch)
            for index in 0..<batch.readings.count {
                if let reason = aside[index] {
                    quarantine[batch.readings[index]] = reason
                    row.discarded += 1
                    continue
                }
                let isNew = stored.updateValue(batch.verdicts[index], forKey: batch.readings[index]) == nil
                if isNew { row.stored += 1 } else { row.duplicates += 1 }
            }
        }
        row.damaged += transaction.damaged
        row.position = transaction.end
        row.accepted = transaction.accepted
        self.row = row
        step(.committed(row))
    }

    private func added(by transaction: StoreTransaction) -> [Reading] {
        transaction.batches.flatMap { batch in
            let aside = transaction.reasonsAside(in: batch)
            return (0..<batch.readings.count).filter { aside[$0] == nil }.map { batch.readings[$0] }
                .filter { stored[$0] == nil }
        }
    }

    private mutating func rehearse(_ batches: [ScoredBatch]) {
        guard !isStoreAway else { return step(.rehearsalFailed("away", isAnswer: false)) }
        let readings = added(by: StoreTransaction(rehearsing: batches))
        guard let failure = refusal(readings) else { return step(.rehearsed(readings.count)) }
        refusalsCount += 1
        now = now.advanced(byMicroseconds: refusalTime)
        if case .refused = failure {
            step(.rehearsalFailed("refused", isAnswer: true))
        } else {
            step(.rehearsalFailed("refused", isAnswer: false))
        }
    }

    private mutating func read(_ purpose: IngestCore.ReadPurpose, _ log: LogID, _ start: IngestCore.ReadStart) {
        let from =
            switch start {
            case .position(let position): records.firstIndex { $0.end > position } ?? records.count
            case .cursor(let cursor): Int(cursor.offset)
            }
        let to = min(records.count, from + readRecordsMax)
        step(
            .logRead(
                purpose, from < to ? Array(records[from..<to]) : [],
                next: LogCursor(log: log, segment: .start, offset: UInt64(to)), isAtEnd: to == records.count))
    }

    /// Gives the log a new id and renumbers its untrimmed records from 0.
    private mutating func rename() {
        let old = base
        logID = LogID(high: 0, low: logID.low + 1)
        records = records.filter { $0.position >= old }.map { record in
            switch record {
            case .readings(let position, let batch): .readings(LogPosition(position - old), batch)
            case .verdicts(let position, let batch): .verdicts(LogPosition(position - old), batch)
            }
        }
        base = .start
        provenEnd = .start
        lives = []
        openedEnd = .start
        step(.retired(opened))
    }

    /// Why the log id is being retired, or nil if it is not.
    var retirement: IngestCore.RetireReason? {
        for case .retire(_, let reason) in orders { return reason }
        return nil
    }
}

extension IngestCore.Effect {
    var isCall: Bool { if case .call = self { true } else { false } }
    var isCommit: Bool { if case .commit = self { true } else { false } }
    var isRetirement: Bool { if case .retire = self { true } else { false } }
    var isClaim: Bool { if case .claim = self { true } else { false } }
    var isLook: Bool { if case .readCheckpoint = self { true } else { false } }
}
