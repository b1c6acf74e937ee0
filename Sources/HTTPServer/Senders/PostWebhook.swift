import Formats
import Gate
import Telemetry

/// `POST /ingest/…`: the payloads of other systems, with any `Content-Type` and the answers of `POST /data`.
struct PostWebhook: WriteFormat {
    private let parser: WebhookParser

    var dialect: Dialect { .starling }
    var origin: String? { nil }

    init(_ request: Request) throws(Problem) {
        let name = request.route?.template.split(separator: "/").last ?? ""
        parser = WebhookParser(
            .init(rawValue: String(name)) ?? .json, device: try request.query().device("device")?.text)
    }

    /// A device's buffered readings are late, not history.
    func marked(_ batch: ReadingBatch) -> ReadingBatch { batch }

    func parse(
        _ body: UnsafeRawBufferPointer, receivedAt: Instant, through gate: AdmissionGate, stamp: () -> Instant
    ) throws(UnreadableBody) -> ParsedReadings {
        do { return try parser.parse(body, receivedAt: receivedAt, through: gate, stamp: stamp) } catch {
            let problem =
                error == .tooLarge
                ? Problem.bodyTooLarge(bytesMax: dialect.bodyBytesMax) : .badRequest(error.description)
            throw UnreadableBody(problem: problem, rejections: [Rejection(body: problem)])
        }
    }

    /// A network server also posts joins and acknowledgements, and turns off a webhook that keeps failing.
    func answer(to parsed: ParsedReadings, at gate: AdmissionGate) -> Answer {
        parsed.rejected == 0 ? PostData.accepted(parsed) : PostData.answer(to: parsed, at: gate)
    }
}
