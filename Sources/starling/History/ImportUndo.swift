import Formats
import HTTPClient
import Telemetry

/// Tells a node what an import will send, or has it delete what that import added (docs/develop/decisions/0062).
struct ImportUndo {
    struct Counts: Decodable {
        var deleted = 0
        var kept = 0
        var announced = true
        var warning: String?
    }

    private struct Announced: Decodable { let warning: String? }
    private struct Removed: Decodable { let deleted: Int }

    private static let requestSeconds: Int64 = 300
    private static let pause = Duration.milliseconds(250)
    /// A shorter wait is not worth a message.
    private static let quietWait = Duration.seconds(3)

    private let url: String
    private let total: Int
    private let start = ContinuousClock.now
    private var parts: ImportParts
    private var hasContact = false
    /// Whether the undo takes all equal readings, whoever sent them. A node of release 0.3 can do nothing else.
    var takesAllEqual = false

    init(_ readings: SortedReadings, of files: HistoryFiles, at url: String) {
        (self.url, total, parts) = (url, files.extent.count, ImportParts(readings, of: files.entries))
    }

    mutating func prepare() async throws {
        let bar = StepBar(steps: 1)
        var (count, warning) = (0, String?.none)
        defer {
            bar.end()
            if let warning { StandardError.put("\(warning)") }
        }
        while let part = try parts.next() {
            let (status, body) = try await send(part, to: "announce")
            // A proxy may pass only the routes that take readings.
            guard ![403, 404, 405, 413].contains(status) else {
                warning =
                    "\(url) takes no note of this import (\(status)), so an undo cannot tell its readings from equal ones that were there before"
                return
            }
            guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
            warning = try NodeClient.decode(Announced.self, body, from: url).warning ?? warning
            count += part.count
            bar.show(count, of: total, "comparing with the stored readings")
        }
    }

    mutating func perform() async throws -> Counts {
        let bar = StepBar(steps: 1)
        defer { bar.end() }
        var (all, count) = (Counts(), 0)
        while let part = try parts.next() {
            do {
                let done = try await undo(part)
                all = Counts(
                    deleted: all.deleted + done.deleted, kept: all.kept + done.kept,
                    announced: all.announced && done.announced, warning: all.warning ?? done.warning)
            } catch {
                throw Failure("stopped after deleting \(all.deleted) readings: \(error). Then run the command again")
            }
            count += part.count
            bar.show(count, of: total, "\(all.deleted) readings deleted")
        }
        return all
    }

    private mutating func undo(_ part: ImportPart) async throws -> Counts {
        if !takesAllEqual {
            let answer = try await send(part, to: "undo")
            guard [404, 405].contains(answer.status) else { return try decode(answer) }
            takesAllEqual = true
        }
        var done = Counts(announced: false)
        for list in part.series {
            let lines = list.times.indices.map {
                "\(Instant(microseconds: list.times[$0])),\(list.states?[$0].map(StateWord.number) ?? list.values[$0])\n"
            }
            let query = NodeClient.query([("device_id", list.series.device.text), ("type", list.series.metric.text)])
            let removed: Removed = try decode(
                await NodeClient.ask(
                    .post, "/history/remove" + query, of: url, body: ("text/csv", Array(lines.joined().utf8)),
                    seconds: Self.requestSeconds))
            done.deleted += removed.deleted
        }
        return done
    }

    private func decode<Answer: Decodable>(_ answer: (status: Int, body: [UInt8])) throws -> Answer {
        switch answer.status {
        case 200: return try NodeClient.decode(Answer.self, answer.body, from: url)
        case 403: throw Failure("that needs a key with the scope admin")
        case 404, 405: throw Failure("that needs a node of Starling 0.3 or later")
        default: throw NodeClient.failure(answer.status, answer.body, from: url)
        }
    }

    /// Waits for a node that is busy or restarting, as long as the import itself would.
    private mutating func send(_ part: ImportPart, to route: String) async throws -> (status: Int, body: [UInt8]) {
        let (json, first) = (try part.json(), ContinuousClock.now)
        var isTold = false
        while true {
            let path = "/import/\(route)?waited_ms=\(Int(start.duration(to: .now) / .milliseconds(1)))"
            let reason: Failure
            do {
                let answer = try await NodeClient.ask(.post, path, of: url, json: json, seconds: Self.requestSeconds)
                hasContact = true
                guard [408, 429, 502, 503, 504].contains(answer.status) else { return answer }
                reason = NodeClient.failure(answer.status, answer.body, from: url)
            } catch let failure as Failure where hasContact {
                reason = failure
            }
            let waited = first.duration(to: .now)
            guard waited < .microseconds(ReplaySender.patienceMicroseconds) else { throw reason }
            if waited > Self.quietWait, !exchange(&isTold, with: true) {
                StandardError.put("Waiting: \(reason.description)")
            }
            try await Task.sleep(for: Self.pause)
        }
    }
}
