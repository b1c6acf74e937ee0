import Formats
import Gate
import HTTPTypes
import Telemetry

/// The write routes of InfluxDB 1, 2 and 3. Each takes the parameters of all three, and any `Content-Type`.
struct PostLines: WriteFormat {
    private let parser: LineParser
    /// False if one bad line must reject the whole body.
    private let acceptsPartial: Bool

    var dialect: Dialect { .influx }

    init(_ query: Query, rules: TagRules, merges: MergeWatch) throws(Problem) {
        guard let precision = LinePrecision(name: query.text("precision") ?? "") else {
            throw .badParameter("precision", "must be ns, us, ms, s, m, h or auto")
        }
        parser = LineParser(
            rules: rules, database: query.database ?? Query.defaultDatabase, precision: precision, merges: merges)
        acceptsPartial = query.text("accept_partial")?.lowercased() != "false"
    }

    func parse(
        _ body: UnsafeRawBufferPointer, receivedAt: Instant, through gate: AdmissionGate, stamp: () -> Instant
    ) throws(UnreadableBody) -> ParsedReadings {
        guard let parsed = parser.parse(body, receivedAt: receivedAt, through: gate, stamp: stamp) else {
            throw UnreadableBody(problem: .tooManyInBody, rejections: [Rejection(body: .tooManyInBody)])
        }
        if acceptsPartial || parsed.rejected == 0 { return parsed }
        return ParsedReadings(
            batch: parsed.batch.slice(0..<0), rejected: parsed.rejected + parsed.batch.count, errors: parsed.errors,
            rejections: parsed.rejections)
    }

    /// The series limit gives 400 too: a 503 would hold up the sender's queue until an operator makes room.
    func answer(to parsed: ParsedReadings, at gate: AdmissionGate) -> Answer {
        guard let first = parsed.errors.first else { return Answer(.noContent, headers: Answer.influxHeaders) }
        let line = first.index + 1
        if parsed.batch.isEmpty, gate.refusal == .foreignDevices { return Answer(influx: .foreignDevices, line: line) }
        let detail = """
            partial write: line \(line): \(first.field) \(first.reason); \
            accepted=\(parsed.batch.count) dropped=\(parsed.rejected)
            """
        return Answer(influx: .badRequest(detail), line: line)
    }
}

extension Query {
    package static let defaultDatabase = "influx"

    /// The database or bucket that a client of InfluxDB names.
    package var database: String? { [text("db"), text("bucket")].compactMap { $0 }.first { !$0.isEmpty } }
}
