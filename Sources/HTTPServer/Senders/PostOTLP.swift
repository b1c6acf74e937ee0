import Formats
import Gate
import HTTPTypes
import NIOCore
import Telemetry

/// `POST /v1/metrics`: OTLP/HTTP, in Protocol Buffers or JSON. Answers have the request's encoding.
struct PostOTLP: WriteFormat {
    private let encoding: OTLPParser.Encoding
    private let parser: OTLPParser

    var dialect: Dialect { .otlp(encoding) }

    init(_ headers: RequestHeaders, rules: TagRules, rates: SumRates, merges: MergeWatch) throws(Problem) {
        guard let encoding = OTLPParser.Encoding(headers) else {
            throw Problem(kind: .mediaType, detail: "send OTLP as application/x-protobuf or application/json")
        }
        self.encoding = encoding
        parser = OTLPParser(encoding, rules: rules, rates: rates, merges: merges)
    }

    func parse(
        _ body: UnsafeRawBufferPointer, receivedAt: Instant, through gate: AdmissionGate, stamp: () -> Instant
    ) throws(UnreadableBody) -> ParsedReadings {
        do { return try parser.parse(body, receivedAt: receivedAt, through: gate, stamp: stamp) } catch {
            throw UnreadableBody(error, expected: "an ExportMetricsServiceRequest of OTLP")
        }
    }

    func answer(to parsed: ParsedReadings, at gate: AdmissionGate) -> Answer {
        guard let first = parsed.errors.first else { return Answer(.ok, encoding, protobuf: [], json: [:]) }
        if parsed.batch.isEmpty, gate.refusal == .foreignDevices { return Answer(otlp: .foreignDevices, encoding) }
        let message = "data point \(first.index + 1): \(first.field) \(first.reason)"
        let partial = Protobuf.field(1, parsed.rejected) + Protobuf.field(2, Array(message.utf8))
        return Answer(
            .ok, encoding, protobuf: Protobuf.field(1, partial),
            json: [
                "partialSuccess": ["rejectedDataPoints": .text("\(parsed.rejected)"), "errorMessage": .text(message)]
            ])
    }
}

extension OTLPParser.Encoding {
    init?(_ headers: RequestHeaders) {
        let type = headers.contentType ?? ""
        guard MediaType.isEssence(MediaType.json, of: type) || MediaType.isEssence(MediaType.protobuf, of: type) else {
            return nil
        }
        self = MediaType.isEssence(MediaType.json, of: type) ? .json : .protobuf
    }
}

extension Answer {
    /// An error as `google.rpc.Status`, with the gRPC code that corresponds to the HTTP status.
    init(otlp problem: Problem, _ encoding: OTLPParser.Encoding) {
        let (status, headers) = problem.forSenders
        let (invalidArgument, permissionDenied, unavailable, unauthenticated) = (3, 7, 14, 16)
        let code = [401: unauthenticated, 403: permissionDenied, 503: unavailable][status.code] ?? invalidArgument
        self.init(
            status, encoding, protobuf: Protobuf.field(1, code) + Protobuf.field(2, Array(problem.detail.utf8)),
            json: ["code": .number(Double(code)), "message": .text(problem.detail)])
        self.headers += headers
    }

    fileprivate init(_ status: HTTPResponse.Status, _ encoding: OTLPParser.Encoding, protobuf: [UInt8], json: JSONTree)
    {
        self.init(
            status, headers: [.contentType: encoding == .json ? MediaType.json : MediaType.protobuf],
            body: .buffer(ByteBuffer(bytes: encoding == .json ? json.bytes : protobuf)))
    }
}

/// Writes fields of Protocol Buffers.
private enum Protobuf {
    static func field(_ number: Int, _ value: Int) -> [UInt8] { varint(number << 3) + varint(value) }

    static func field(_ number: Int, _ bytes: [UInt8]) -> [UInt8] {
        varint(number << 3 | 2) + varint(bytes.count) + bytes
    }

    private static func varint(_ value: Int) -> [UInt8] {
        value < 0x80 ? [UInt8(clamping: value)] : [UInt8(value & 0x7F) | 0x80] + varint(value >> 7)
    }
}
