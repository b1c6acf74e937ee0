import Formats
import Gate
import Telemetry

/// All that distinguishes one way of posting readings from another: its parser and its answers. `Intake` does the rest.
protocol WriteFormat: Sendable {
    var dialect: Dialect { get }

    /// The way in that a warning of equal device names shows; nil for history, and if each message has its own.
    var origin: String? { get }

    /// Marks the old readings of a body as history, unless they are a late upload (docs/send/history.md).
    func marked(_ batch: ReadingBatch) -> ReadingBatch

    /// - Throws: 415 for a `Content-Encoding` that the format does not have.
    func isGzipped(_ headers: RequestHeaders) throws(Problem) -> Bool

    /// The parameters are those of `ReadingParser.parse`. The batch may be empty.
    func parse(
        _ body: UnsafeRawBufferPointer, receivedAt: Instant, through gate: AdmissionGate, stamp: () -> Instant
    ) throws(UnreadableBody) -> ParsedReadings

    /// The answer once the batch, if it has any readings, is synced to the log.
    func answer(to parsed: ParsedReadings, at gate: AdmissionGate) -> Answer
}

extension WriteFormat {
    var origin: String? {
        switch dialect {
        case .starling: "/data"
        case .influx: "line protocol"
        case .prometheus: "remote write"
        case .otlp: "OTLP"
        }
    }

    func marked(_ batch: ReadingBatch) -> ReadingBatch { batch.markedUnlessBuffered() }
    func isGzipped(_ headers: RequestHeaders) throws(Problem) -> Bool { try GzipBody.isPacked(headers) }
}

/// A body that is refused as a whole.
struct UnreadableBody: Error {
    let problem: Problem
    /// The entries for `GET /rejected`.
    var rejections: [Rejection] = []
}

extension Rejection {
    init(body problem: Problem, of device: DeviceID? = nil) {
        self.init(device: device, readings: 1, field: "body", reason: problem.detail)
    }
}
