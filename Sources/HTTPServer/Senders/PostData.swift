import Formats
import Gate
import HTTPTypes
import Telemetry

/// `POST /data`: readings as JSON or NDJSON.
struct PostData: WriteFormat {
    private let parser: ReadingParser
    private let format: BodyFormat
    private let isHistory: Bool

    var dialect: Dialect { .starling }
    var origin: String? { isHistory ? nil : "/data" }

    init(_ request: Request, parser: ReadingParser) throws(Problem) {
        guard let type = request.headers.contentType else {
            throw Problem(kind: .mediaType, detail: "set Content-Type to application/json or application/x-ndjson")
        }
        guard let format = MediaType.bodyFormat(type) else {
            throw Problem(kind: .mediaType, detail: "send application/json or application/x-ndjson")
        }
        self.parser = parser
        self.format = format
        // Devices may append any query to this route, so a malformed one is no error.
        isHistory = request.target != "/data" && (try? request.query().flag("history")) == true
    }

    func marked(_ batch: ReadingBatch) -> ReadingBatch { isHistory ? batch.markedAsHistory().historyInOrder() : batch }

    func parse(
        _ body: UnsafeRawBufferPointer, receivedAt: Instant, through gate: AdmissionGate, stamp: () -> Instant
    ) throws(UnreadableBody) -> ParsedReadings {
        do {
            return try parser.parse(body, as: format, receivedAt: receivedAt, through: gate, stamp: stamp)
        } catch {
            switch error {
            case .nothingAcceptable(let parsed): return parsed
            case .tooLarge: throw UnreadableBody(problem: .bodyTooLarge(bytesMax: dialect.bodyBytesMax))
            case .empty: throw UnreadableBody(problem: .badRequest(error.description))
            case .syntax(let reason):
                let problem = Problem.badRequest(reason)
                let device = ReadingParser.firstDevice(namedIn: body)
                throw UnreadableBody(problem: problem, rejections: [Rejection(body: problem, of: device)])
            }
        }
    }

    func answer(to parsed: ParsedReadings, at gate: AdmissionGate) -> Answer { Self.answer(to: parsed, at: gate) }

    static func answer(to parsed: ParsedReadings, at gate: AdmissionGate) -> Answer {
        guard parsed.batch.isEmpty else { return Self.accepted(parsed) }
        var problem = Self.problem(at: gate) ?? .badRequest(BodyError.nothingAcceptable(parsed).description)
        problem.items = parsed.errors.map(Problem.Item.init)
        return Answer(problem)
    }

    private static func problem(at gate: AdmissionGate) -> Problem? {
        switch gate.refusal {
        case .tooFast(let seconds):
            .retryLater(
                .tooManyReadings,
                "the sender exceeded its rate limit: `errors` lists the refused messages; send them again later",
                seconds: seconds)
        case .noRoom(let seconds): .retryLater(.tooManySeries, "a new series " + gate.noRoom, seconds: seconds)
        case .foreignDevices: .foreignDevices
        case nil: nil
        }
    }

    static func accepted(_ parsed: ParsedReadings) -> Answer {
        var json = JSONWriter(capacity: 96)
        json.object { json in
            json.key("status")
            json.value("Data accepted")
            json.key("accepted")
            json.value(parsed.batch.count - parsed.dropped)
            if parsed.dropped > 0 {
                json.key("dropped")
                json.value(parsed.dropped)
            }
            json.key("rejected")
            json.value(parsed.rejected)
            if let retry = parsed.retry {
                json.key("retry")
                json.object { json in
                    json.key("index")
                    json.value(retry.index)
                    json.key("rejected_before")
                    json.value(retry.rejectedBefore)
                    json.key("after_seconds")
                    json.value(retry.afterSeconds)
                }
            }
            if !parsed.errors.isEmpty {
                json.key("errors")
                json.array(parsed.errors) { $0.write(Problem.Item($1)) }
            }
        }
        return Answer(.accepted, json: json)
    }
}

extension Problem.Item {
    init(_ error: ItemError) {
        self.init(index: error.index, field: error.field, reason: error.reason)
    }
}
