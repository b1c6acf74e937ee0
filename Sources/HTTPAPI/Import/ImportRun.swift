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
    /// The readings that wait to be deleted, and the most of them in one call of the store.
    private static let heldMax = 200_000
    private static let deletedMax = 20_000

    private let content: UploadContent
    private let caller: Caller
    private let handlers: Handlers
    private var stream: AnswerStream
    private let total: Int
    /// The readings that were looked at, and those of them that were accepted or deleted.
    private var (doneCount, changedCount) = (0, 0)

    private var node: any NodeService { handlers.node }

    init(_ content: UploadContent, for caller: Caller, on handlers: Handlers, telling stream: AnswerStream) {
        (self.content, self.caller, self.handlers, self.stream) = (content, caller, handlers, stream)
        total = content.readingsCount
    }

    mutating func perform(isUndo: Bool) async throws {
        do {
            if isUndo { try await delete() } else { try await store() }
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
            json.member("reason", reason)
        }
        json.endLine()
        try await stream.write(json.buffer)
    }

    /// - Returns: nil at the end.
    private func next() async throws -> [(series: Series, reading: HistoryReading)]? {
        let readings: [HistoryReading]
        do { readings = try await content.next() } catch { throw Stop(reason: "\(error)") }
        return readings.isEmpty
            ? nil : readings.compactMap { one in content.entries[one.series].map { ($0.series, one) } }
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
            values.samples = part.map { series, reading in
                var sample = Sample(series: series, value: reading.value)
                sample.time = reading.time
                return sample
            }
            let left = try await deliver(values)
            (refusal, doneCount) = (refusal ?? left, doneCount + part.count)
            try await tell()
        }
        // An undo finds only what has reached the store.
        var (pauses, end) = (0, node.receiptTime())
        while case let pending = await node.vitals().pendingFor, pending > 0,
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

    // MARK: Deleting

    private mutating func delete() async throws {
        var (lists, heldCount): ([Series: [ReadingChoice.Key]], Int) = ([:], 0)
        while let part = try await next() {
            for (series, reading) in part {
                lists[series, default: []].append(ReadingChoice.Key(time: reading.time, value: reading.value))
            }
            heldCount += part.count
            guard heldCount >= Self.heldMax else { continue }
            try await delete(exchange(&lists, with: [:]))
            heldCount = 0
        }
        try await delete(lists)
    }

    private mutating func delete(_ lists: [Series: [ReadingChoice.Key]]) async throws {
        for (series, keys) in lists {
            for start in stride(from: 0, to: keys.count, by: Self.deletedMax) {
                let part = keys[start...].prefix(Self.deletedMax)
                do {
                    changedCount += try await node.delete(ReadingChoice(series, keys: Set(part)), by: caller.name)
                } catch {
                    guard error.code == .unknownSeries else { throw handlers.problem(of: error) }
                }
                doneCount += part.count
                try await tell()
            }
        }
    }
}
