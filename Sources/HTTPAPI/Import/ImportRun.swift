import Formats
import Gate
import HTTPServer
import Ports
import Telemetry

/// Stores or deletes the readings of an upload, and tells its progress in lines of JSON.
///
/// It stops when its client goes. Running it again stores nothing twice.
struct ImportRun {
    private struct Stop: Error { let reason: String }

    /// How long the run waits for a node that is busy, or for the store, in pauses.
    private static let pausesMax = 1_200
    private static let pause = Duration.milliseconds(500)

    private let content: UploadContent
    private let caller: Caller
    private let handlers: Handlers
    private var stream: AnswerStream
    private let total: Int
    /// The readings that were looked at, and those of them that were accepted or deleted.
    private var (doneCount, changedCount) = (0, 0)
    /// The readings of the file that an undo left in the store.
    private var keptCount = 0
    /// False once an undo has kept readings for want of a note.
    private var isNoted = true

    private var node: any NodeService { handlers.node }

    init(_ content: UploadContent, for caller: Caller, on handlers: Handlers, telling stream: AnswerStream) {
        (self.content, self.caller, self.handlers, self.stream) = (content, caller, handlers, stream)
        total = content.readingsCount
    }

    mutating func perform(isUndo: Bool) async throws {
        do {
            try await goThroughParts(isUndo: isUndo)
            if !isUndo { try await store() }
            try await tell(state: "done")
        } catch let stop as Stop {
            try await tell(state: "stopped", stop.reason)
        } catch let problem as Problem {
            try await tell(state: "stopped", problem.detail)
        }
    }

    private mutating func tell(state: String = "running", _ reason: String? = nil) async throws {
        var json = JSONWriter()
        json.object { json in
            json.member("state", state)
            for (name, count) in [("readings", total), ("done", doneCount), ("changed", changedCount)] {
                json.key(text: name)
                json.value(count)
            }
            if keptCount > 0 {
                json.key("kept")
                json.value(keptCount)
            }
            if !isNoted {
                json.key("announced")
                json.value(false)
            }
            json.member("reason", reason)
        }
        json.endLine()
        try await stream.write(json.buffer)
    }

    /// - Returns: nil at the end.
    private func next() async throws -> [(entry: SeriesCatalog.Entry, reading: HistoryReading)]? {
        let readings: [HistoryReading]
        do { readings = try await content.next() } catch { throw Stop(reason: "\(error)") }
        return readings.isEmpty
            ? nil : readings.compactMap { one in content.entries[one.series].map { ($0, one) } }
    }

    private mutating func wait(_ count: inout Int, because reason: String) async throws {
        count += 1
        guard count <= Self.pausesMax else { throw Stop(reason: reason) }
        try await tell(state: "waiting", reason)
        try await Task.sleep(for: Self.pause)
    }

    // MARK: Storing

    private mutating func store() async throws {
        var refusal: String?
        while let part = try await next() {
            var values = PayloadValues()
            values.samples = part.map { entry, reading in
                var sample =
                    entry.states[reading.value].map { Sample(series: entry.series, state: $0) }
                    ?? Sample(series: entry.series, value: reading.value)
                sample.time = reading.time
                return sample
            }
            let left = try await deliver(values)
            (refusal, doneCount) = (refusal ?? left, doneCount + part.count)
            try await tell()
        }
        // The charts show only what has reached the store.
        var (pauses, end) = (0, node.receiptTime())
        while case let pending = await node.status.vitals().pendingFor, pending > 0,
            pending >= node.receiptTime().microseconds(since: end)
        {
            try await wait(&pauses, because: "the readings are safe on the node, and wait for the store")
        }
        try await setUnits()
        if let refusal { throw Stop(reason: "\(total - changedCount) readings were not stored: \(refusal)") }
    }

    /// - Returns: Why some of the values were left out.
    private mutating func deliver(_ values: PayloadValues) async throws -> String? {
        let (sink, node) = (handlers.sink, node)
        let gate = sink.gate(of: caller, rating: .nothing)
        defer { gate.release() }
        var writer = SampleWriter(receivedAt: node.receiptTime(), through: gate, stamp: node.receiptTime)
        writer.write(values)
        let parsed = writer.finish()
        // A batch has fewer readings than the log takes at once, so it is refused whole or not at all.
        var pauses = 0
        while true {
            switch await sink.deliver(parsed, through: gate, from: "import", mark: { $0.markedAsHistory() }) {
            case .accepted(let count):
                changedCount += count
                guard count < values.samples.count else { return nil }
                return parsed.errors.first.map { "a metric \($0.reason)" } ?? "their series has the role dropped"
            case .clockBehind: throw Problem.clockBehind
            case .tooFast(let rejection, _): throw Stop(reason: "a device " + rejection.reason)
            case .refused(let error, _):
                switch error {
                case .overloaded, .logFull, .diskFull, .noCopy: try await wait(&pauses, because: Problem(error).detail)
                case .draining, .unfit, .logFailed: throw Problem(error)
                }
            }
        }
    }

    /// Gives series the units that the file names, unless the node has a unit for them already.
    private func setUnits() async throws {
        var change = NameChange(by: .person(caller.name))
        let names = node.names
        for case let entry? in content.entries where names.unit(of: entry.series) == nil {
            let field = NameField.unit(entry.series.metric)
            guard let unit = entry.unit, field.fault(of: unit) == nil else { continue }
            change.values[entry.series.device, default: [:]][field] = unit
        }
        if !change.values.isEmpty { try await handlers.rename(change) }
    }

    // MARK: Announcing and undoing

    private mutating func goThroughParts(isUndo: Bool) async throws {
        let (book, start) = (try ImportBook(on: handlers, for: caller), ContinuousClock.now)
        var (pauses, warning) = (0, String?.none)
        var next = try await nextPart()
        while let part = next {
            do throws(Problem) {
                let ledger = try await book.ledger(waited: Int64(start.duration(to: .now) / .microseconds(1)))
                if isUndo {
                    let done = try await book.undo(part, ledger)
                    warning = warning ?? done.warning
                    if done.kept > 0, !done.isNoted { isNoted = false }
                    (changedCount, keptCount, doneCount) = (
                        changedCount + done.deleted, keptCount + done.kept, doneCount + part.count
                    )
                } else {
                    try await book.announce(part)
                }
            } catch {
                guard error.kind == .storeUnavailable else { throw error }
                try await wait(&pauses, because: error.detail)
                continue
            }
            (next, pauses) = (try await nextPart(), 0)
            try await tell()
        }
        if let warning { throw Stop(reason: warning) }
    }

    private func nextPart() async throws -> ImportPart? {
        do { return try await content.nextPart() } catch { throw Stop(reason: "\(error)") }
    }
}
