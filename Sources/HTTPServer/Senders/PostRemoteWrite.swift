import Formats
import Gate
import HTTPTypes
import NIOCore
import Telemetry

/// `POST /api/v1/write`: Prometheus remote write 1.0 and 2.0.
struct PostRemoteWrite: WriteFormat {
    private let parser: RemoteWriteParser

    var dialect: Dialect { .prometheus }

    private static let versions: [String: RemoteWriteParser.Version] = [
        "prometheus.WriteRequest": .first, "io.prometheus.write.v2.Request": .second,
    ]

    init(_ headers: RequestHeaders, rules: TagRules, merges: MergeWatch) throws(Problem) {
        let type = headers.contentType ?? MediaType.protobuf
        let proto = type.split(separator: ";").map(\.trimmingSpaces).first { $0.lowercased().hasPrefix("proto=") }
        let name = proto.map { String($0.dropFirst("proto=".count).filter { $0 != "\"" }) }
        guard MediaType.isEssence(MediaType.protobuf, of: type), let version = name.map({ Self.versions[$0] }) ?? .first
        else {
            throw Problem(
                kind: .mediaType,
                detail: "send application/x-protobuf, for 2.0 with ;proto=io.prometheus.write.v2.Request")
        }
        parser = RemoteWriteParser(version, rules: rules, merges: merges)
    }

    /// The parser unpacks the body, because a Snappy block cannot be read in parts.
    func isGzipped(_ headers: RequestHeaders) throws(Problem) -> Bool {
        guard MediaType.isEssence("snappy", of: headers[.contentEncoding] ?? "snappy") else {
            throw Problem(
                kind: .mediaType, detail: "the only Content-Encoding of remote write is snappy",
                headers: [.acceptEncoding: "snappy"])
        }
        return false
    }

    func parse(
        _ body: UnsafeRawBufferPointer, receivedAt: Instant, through gate: AdmissionGate, stamp: () -> Instant
    ) throws(UnreadableBody) -> ParsedReadings {
        do { return try parser.parse(body, receivedAt: receivedAt, through: gate, stamp: stamp) } catch {
            throw UnreadableBody(error, expected: "a request of Prometheus remote write")
        }
    }

    /// Samples that are left out on purpose count as written, or the sender would report them as lost.
    func answer(to parsed: ParsedReadings, at gate: AdmissionGate) -> Answer {
        var answer = Answer(.noContent)
        if let first = parsed.errors.first {
            let detail = """
                partial write: series \(first.index + 1): \(first.field) \(first.reason); \
                accepted=\(parsed.batch.count) dropped=\(parsed.rejected)
                """
            let isForeign = parsed.batch.isEmpty && gate.refusal == .foreignDevices
            answer = Answer(prometheus: isForeign ? .foreignDevices : .badRequest(detail))
        }
        answer.report(samplesWritten: parsed.batch.count + parsed.unstored.count(of: .dropped))
        return answer
    }
}

extension Answer {
    /// Prometheus logs the body's first line.
    init(prometheus problem: Problem) {
        let (status, headers) = problem.forSenders
        self.init(status, headers: headers, body: .buffer(ByteBuffer(string: problem.detail + "\n")))
        self.headers[.contentType] = "text/plain; charset=utf-8"
        report(samplesWritten: 0)
    }

    fileprivate mutating func report(samplesWritten: Int) {
        for (kind, count) in [("Samples", samplesWritten), ("Histograms", 0), ("Exemplars", 0)] {
            if let name = HTTPField.Name("X-Prometheus-Remote-Write-\(kind)-Written") { headers[name] = String(count) }
        }
    }
}

extension UnreadableBody {
    /// - Parameter expected: What the body should have been.
    init(_ fault: MetricsFault, expected: String) {
        let problem: Problem =
            switch fault {
            case .damaged: .badRequest("the body is not \(expected): check the sender's protocol and Content-Type")
            case .notSnappy: .badRequest("the body is not a Snappy block: compress it in Snappy's block format")
            case .tooLarge: .tooManyInBody
            }
        self.init(problem: problem, rejections: [Rejection(body: problem)])
    }
}
