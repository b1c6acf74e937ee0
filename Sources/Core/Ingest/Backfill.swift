import Ports
import Telemetry

/// Reads back, in log order, the readings between the checkpoint and the first entry in memory. Their verdicts are all
/// in the log, because an entry is evicted only after its verdicts are written.
///
/// Verdicts always follow their readings in the log, so each is attached to its batch as it is read. The batches that
/// are ready to store then form a prefix whose end only moves forward.
struct Backfill: Hashable, Sendable {
    /// Where the next read starts.
    private(set) var next: IngestCore.ReadStart
    private(set) var isReading = false
    /// Whether the last read reached the end of the log, so that no further records exist before `covers`.
    var isAtEnd = false
    /// The end of the gap at the time the last read was requested.
    private(set) var covers = LogPosition.start
    private var batches: [Batch] = []
    /// Index of the first batch that is not stored yet.
    private var head = 0
    /// Batches from `head` to here are ready to be stored.
    private var readyEnd = 0
    private(set) var readyReadings = 0

    private struct Batch: Hashable, Sendable {
        let position: LogPosition
        let readings: ReadingBatch
        var verdicts: VerdictBatch?

        var end: LogPosition { position + readings.count }

        func slice(_ range: Range<Int>) -> Batch {
            Batch(
                position: position + range.lowerBound, readings: readings.slice(range),
                verdicts: verdicts?.slice(range))
        }
    }

    /// The checkpoint position when the backfill began. It may lie inside a record.
    private let start: LogPosition

    init(from position: LogPosition) {
        next = .position(position)
        start = position
    }

    mutating func order(upTo target: LogPosition) -> IngestCore.ReadStart {
        isReading = true
        covers = target
        return next
    }

    mutating func take(_ records: [LogRecord], next: LogCursor, isAtEnd: Bool) {
        isReading = false
        self.next = .cursor(next)
        self.isAtEnd = isAtEnd
        for record in records {
            switch record {
            case .readings(let position, let readings):
                guard batches.last.map({ $0.position < position }) ?? true else { continue }
                let whole = Batch(position: position, readings: readings)
                let isCut = position < start && start < whole.end
                batches.append(isCut ? whole.slice(Int(start - position)..<readings.count) : whole)
            case .verdicts(let position, let verdicts):
                hang(verdicts, at: position)
            }
        }
    }

    private mutating func hang(_ verdicts: VerdictBatch, at position: LogPosition) {
        let end = position + verdicts.count
        var index = batches[head...].partitionPoint { $0.position < position }
        while index < batches.count, batches[index].end <= end {
            let offset = Int(batches[index].position - position)
            batches[index].verdicts = verdicts.slice(offset..<(offset + batches[index].readings.count))
            index += 1
        }
    }

    /// Extends the ready prefix until it reaches `target` or holds `readingsMax` readings.
    ///
    /// At the end of the log, readings whose verdict record was damaged become `unscored`: scoring them again could
    /// change a verdict that a client has already seen.
    mutating func advance(from position: LogPosition, to target: LogPosition, readingsMax: Int) {
        while readyEnd == head, head < batches.count, batches[head].end <= position {
            head += 1
            readyEnd = head
        }
        while readyEnd < batches.count, readyReadings < readingsMax, batches[readyEnd].position < target,
            batches[readyEnd].verdicts != nil || isAtEnd
        {
            readyReadings += batches[readyEnd].readings.count
            readyEnd += 1
        }
    }

    /// Limits the ready prefix to `readingsMax` readings before `target`, splitting a batch if needed. The second half
    /// of a record may still be in memory.
    mutating func cutReady(after readingsMax: Int, before target: LogPosition) {
        var left = readingsMax
        for index in head..<readyEnd {
            let batch = batches[index]
            let count = min(left, Int(clamping: target - batch.position), batch.readings.count)
            left -= count
            guard count < batch.readings.count else { continue }
            readyEnd = index
            if count > 0 {
                batches[index] = batch.slice(count..<batch.readings.count)
                batches.insert(batch.slice(0..<count), at: index)
                readyEnd += 1
            }
            readyReadings = readingsMax - left
            return
        }
    }

    /// Whether the ready prefix holds all remaining readings before `target`. Batches come in order, so either a batch
    /// past the target or the end of the log proves this.
    func isExhausted(before target: LogPosition) -> Bool {
        readyEnd < batches.count ? batches[readyEnd].position >= target : isAtEnd
    }

    mutating func takeReady() -> [ScoredBatch] {
        let ready = batches[head..<readyEnd].map { batch in
            ScoredBatch(
                position: batch.position, readings: batch.readings,
                verdicts: batch.verdicts ?? VerdictBatch(repeating: .unscored, count: batch.readings.count))
        }
        batches.removeFirst(readyEnd)
        head = 0
        readyEnd = 0
        readyReadings = 0
        return ready
    }
}
