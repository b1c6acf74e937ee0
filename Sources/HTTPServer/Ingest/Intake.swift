package import Formats
package import Gate
import HTTPTypes
import NIOCore
package import Ports
import Telemetry

/// The path of every body of readings, whatever its `WriteFormat`. Checks run in this order: media type,
/// size, syntax, items, limits.
package final class Intake: Sendable {
    let node: any IntakeService
    private let sink: Sink
    private let tagRules: TagRules
    private let merges = MergeWatch()
    private let rates = SumRates()
    private let parser = ReadingParser()

    package init(node: any IntakeService, sink: Sink, tagRules: TagRules) {
        self.node = node
        self.sink = sink
        self.tagRules = tagRules
    }

    /// - Parameter request: A post to a route that takes readings.
    func format(of request: Request) throws(Problem) -> any WriteFormat {
        switch request.dialect {
        case .starling where request.route?.senders == .webhooks: return try PostWebhook(request)
        case .starling: return try PostData(request, parser: parser)
        case .influx: return try PostLines(try request.query(), rules: tagRules, merges: merges)
        case .prometheus: return try PostRemoteWrite(request.headers, rules: tagRules, merges: merges)
        case .otlp: return try PostOTLP(request.headers, rules: tagRules, rates: rates, merges: merges)
        }
    }

    /// Turns a complete body into readings, offers them to the node and replies once: with success only after the node
    /// has synced them to its log. `reply` runs before this returns if nothing is offered, otherwise on the channel's
    /// event loop.
    func ingest(
        _ body: UnsafeRawBufferPointer, as format: any WriteFormat, of caller: Caller, on channel: any Channel,
        reply: @escaping @Sendable (Answer) -> Void
    ) {
        let gate = sink.gate(of: caller, rating: format.dialect.rating)
        @Sendable func finish(_ answer: Answer) {
            gate.release()
            reply(answer)
        }
        let parsed: ParsedReadings
        do {
            parsed = try format.parse(body, receivedAt: node.receiptTime(), through: gate, stamp: node.receiptTime)
        } catch {
            note(error.rejections, from: channel)
            return finish(format.dialect.answer(error.problem))
        }
        for (origin, devices) in parsed.origins { sink.namesakes.note(devices, from: origin, by: caller) }
        if let origin = format.origin {
            sink.namesakes.note(parsed.batch.series.map { $0.device }, from: origin, by: caller)
        }
        let loop = channel.eventLoop
        sink.deliver(
            parsed, through: gate, from: { channel.remoteAddress?.ipAddress ?? "" }, mark: format.marked,
            execute: { loop.execute($0) },
            done: { outcome in
                switch outcome {
                case .accepted(let readings):
                    var delivered = parsed
                    delivered.dropped = parsed.batch.count - readings
                    finish(format.answer(to: delivered, at: gate))
                case .clockBehind: finish(format.dialect.answer(.clockBehind))
                case .refused(let refusal, _): finish(format.dialect.answer(Problem(refusal)))
                case .tooFast(let rejection, let seconds):
                    let detail = "nothing of the body was accepted: a device " + rejection.reason
                    finish(format.dialect.answer(.retryLater(.tooManyReadings, detail, seconds: seconds)))
                }
            })
    }

    /// Reads a large, chunked or compressed body in a task and passes it to `ingest`.
    func readAndIngest(_ call: Call) async throws -> Answer {
        let (bytesMax, tooLarge) = (call.body.bytesMax, call.body.tooLarge)
        let (format, isPacked) = try await noting(call) {
            let format = try self.format(of: call.request)
            let form = (format, try format.isGzipped(call.headers))
            if let announced = call.body.announcedCount, announced > bytesMax { throw tooLarge }
            return form
        }
        call.continueIfExpected()
        var body = try await noting(call) {
            try await wanted {
                guard isPacked, call.request.hasBody else { return try await call.body.collect() }
                return ByteBuffer(bytes: try await GzipBody.unpacked(call.body, bytesMax: bytesMax, tooLarge: tooLarge))
            }
        }
        return await withCheckedContinuation { continuation in
            // The body's memory is freed here, before the task waits for the disk.
            exchange(&body, with: ByteBuffer()).withUnsafeReadableBytes { bytes in
                ingest(bytes, as: format, of: call.caller, on: call.channel) { continuation.resume(returning: $0) }
            }
        }
    }

    /// Records rejections for `GET /rejected`. The client itself finds them in its response.
    private func note(_ rejections: [Rejection], from channel: any Channel) {
        if !rejections.isEmpty { node.noteRejected(rejections, from: channel.remoteAddress?.ipAddress ?? "") }
    }

    /// Records request-level errors under the client's address, because no device ID has been parsed yet.
    private func noting<Value>(_ call: Call, _ take: () async throws -> Value) async throws -> Value {
        do {
            return try await take()
        } catch let problem as Problem {
            switch problem.kind {
            case .mediaType, .tooLarge, .badRequest, .requestTimeout:
                note([Rejection(body: problem)], from: call.channel)
            default: break
            }
            throw problem
        }
    }

    /// Reads the whole body to keep the connection usable, then refuses it unparsed if the node cannot accept readings.
    private func wanted<Body>(_ read: () async throws -> Body) async throws -> Body {
        let refusal: AcceptError
        do {
            let body = try await read()
            guard let reason = node.refusal(waited: 0) else { return body }
            refusal = reason
        }
        try? await Task.sleep(for: .milliseconds(HTTPLimits.busyPauseMilliseconds))
        throw Problem(refusal)
    }
}
