import Ports
import Telemetry

/// The stream of one log to one keeper. It ends with its first failure; the next one resumes where the copy ends.
struct CopyLink: Hashable, Sendable {
    enum Stage: Hashable, Sendable {
        /// The keeper has not said where its copy ends. → behind, live
        case opening
        /// The next records come from the log. → reading
        case behind(IngestCore.ReadStart)
        /// A read is in flight, and these records were written since it began. → behind, live
        case reading(written: [LogRecord])
        /// The next records come from the appends. The copy is complete once it reaches `goal`.
        case live(goal: LogPosition)
    }

    struct Flight: Hashable, Sendable {
        let number: IngestCore.ShipmentNumber
        let sentAt: Moment
    }

    let keeper: Owner
    var stage = Stage.opening
    /// The keeper has synced the readings before this position.
    private(set) var secured = LogPosition.start
    /// The end of the last readings that the log could not give back, and that the copy therefore lacks.
    private(set) var gapEnd = LogPosition.start
    var flight: Flight?
    /// The number of slow answers in a row.
    private(set) var slowCount = 0
    private var countMax = CopyLimits.shipmentCountFirst
    /// Whether `countMax` has limited the last shipment.
    private var isCut = false
    private var queue: [LogRecord] = []
    /// The readings plus verdicts in `queue`, and those written during a read.
    private(set) var waitingCount = 0
    /// The position after the last reading that is queued, in flight or secured.
    private var queuedEnd = LogPosition.start
    private var queuedAt: Moment?

    init(keeper: Owner) {
        self.keeper = keeper
    }

    var isQueueEmpty: Bool { queue.isEmpty }

    var isCaughtUp: Bool {
        if case .live(let goal) = stage { goal <= secured } else { false }
    }

    /// - Parameter unstored: All records from the copy's end on, if they are in memory.
    mutating func open(at end: LogPosition, unstored: [LogRecord]?, _ now: Moment) {
        (secured, queuedEnd) = (end, end)
        guard let unstored else { return stage = .behind(.position(end)) }
        enqueue(unstored, now)
        stage = .live(goal: queuedEnd)
    }

    /// Takes the records of an append. In the other stages, a later read finds them.
    mutating func written(_ records: [LogRecord], _ now: Moment) {
        if case .live = stage { return enqueue(records, now) }
        guard case .reading(let written) = stage else { return }
        stage = .reading(written: written + records)
        waitingCount += records.reduce(0) { $0 + $1.count }
    }

    mutating func read(_ records: [LogRecord], next: LogCursor, isAtEnd: Bool, _ now: Moment) {
        guard case .reading(let written) = stage else { return }
        waitingCount = 0
        enqueue(isAtEnd ? records + written : records, now)
        stage = isAtEnd ? .live(goal: queuedEnd) : .behind(.cursor(next))
    }

    private mutating func enqueue(_ records: [LogRecord], _ now: Moment) {
        for record in records where !record.holdsReadings || record.end > queuedEnd {
            if record.holdsReadings, record.position > queuedEnd { gapEnd = record.position }
            if record.holdsReadings { queuedEnd = record.end }
            queue.append(record)
            waitingCount += record.count
            queuedAt = queuedAt ?? now
        }
    }

    /// The records of the next shipment, or none if no shipment is due.
    mutating func take(stored: LogPosition, _ limits: CopyLimits, _ now: Moment) -> [LogRecord] {
        guard let queuedAt else { return [] }
        if case .live = stage, queuedEnd <= secured, now.microseconds(since: queuedAt) < limits.verdictsDelay {
            return []
        }
        var (records, takenCount, count): ([LogRecord], Int, Int) = ([], 0, 0)
        for record in queue {
            let isNeeded = record.holdsReadings || record.end > stored
            if isNeeded {
                guard records.isEmpty || count + record.count <= countMax else { break }
                records.append(record)
                count += record.count
            }
            takenCount += 1
            waitingCount -= record.count
        }
        queue.removeFirst(takenCount)
        isCut = !queue.isEmpty
        if !isCut { self.queuedAt = nil }
        return records
    }

    /// - Parameter time: How long the keeper took to answer, in microseconds.
    mutating func secure(through end: LogPosition, after time: Int64, _ limits: CopyLimits) {
        secured = end
        slowCount = time >= limits.slowAnswer ? slowCount + 1 : 0
        if slowCount > 0 { countMax = max(countMax / 2, CopyLimits.shipmentCountFirst) }
        if isCut, 2 * time < limits.slowAnswer { countMax = min(2 * countMax, CopyLimits.shipmentCountMax) }
    }
}
