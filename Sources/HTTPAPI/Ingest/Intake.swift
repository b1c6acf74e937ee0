import Formats
import Gate
import HTTPTypes
import NIOCore
import Ports
import Synchronization
import Telemetry

/// The path of every body of readings, whatever its `WriteFormat`. Checks run in the API contract's order: media type,
/// size, syntax, items, limits.
final class Intake: Sendable {
    private let node: any NodeService
    private let admission: AdmissionControl
    private let tagRules: TagRules
    private let merges = MergeWatch()
    private let rates = SumRates()
    private let parser = ReadingParser()
    private let reporting = Atomic(0)

    /// Maximum number of requests whose offline devices are being reported.
    private static let reportingMax = 16
    /// A batch that exceeds one offer goes in parts, which leave room in the node's queue for other senders.
    private static let partReadingsMax = ReadingBatch.offeredMax / 4

    init(node: any NodeService, admission: AdmissionControl, tagRules: TagRules) {
        self.node = node
        self.admission = admission
        self.tagRules = tagRules
    }

    /// - Parameter request: A post to a route that takes readings.
    func format(of request: Request) throws(Problem) -> any WriteFormat {
        switch request.dialect {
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
        let gate = AdmissionGate(admission, of: caller, rating: format.dialect.rating)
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
        if gate.hasFutureTimes, node.isToBlameForFutureTimes() { return finish(format.dialect.answer(.clockBehind)) }
        report(offline: parsed.offline, at: parsed.batch.receivedAt)
        if parsed.batch.isEmpty { return finish(answer(to: parsed, as: format, at: gate, on: channel)) }
        if let (rejection, seconds) = gate.rate(parsed.batch) {
            node.countRejected(parsed.batch.count)
            note([rejection], from: channel)
            let detail = "nothing of the body was accepted: a device " + rejection.reason
            return finish(format.dialect.answer(.retryLater(.tooManyReadings, detail, seconds: seconds)))
        }
        let batch = format.marked(parsed.batch)
        offer(batch, through: gate, on: channel.eventLoop) { refusal in
            if let refusal { return finish(format.dialect.answer(Problem(refusal))) }
            finish(self.answer(to: parsed, as: format, at: gate, on: channel))
        }
    }

    /// A report that is dropped or fails is not repeated here: the sender's next failed scrape makes another.
    private func report(offline devices: [DeviceID], at time: Instant) {
        guard !devices.isEmpty else { return }
        guard reporting.add(1, ordering: .relaxed).newValue <= Self.reportingMax else {
            reporting.subtract(1, ordering: .relaxed)
            return
        }
        Task {
            _ = await node.report(devices.map { OfflineReport(device: $0, cause: .offline, time: time, after: nil) })
            reporting.subtract(1, ordering: .relaxed)
        }
    }

    /// Offers the readings from `start` on, and stops at the first part that the node refuses.
    private func offer(
        _ batch: ReadingBatch, from start: Int = 0, through gate: AdmissionGate, on loop: any EventLoop,
        done: @escaping @Sendable (AcceptError?) -> Void
    ) {
        let end = batch.count <= ReadingBatch.offeredMax ? batch.count : min(batch.count, start + Self.partReadingsMax)
        let part = batch.slice(start..<end)
        node.offer(part) { refusal in
            loop.execute {
                if refusal == nil { gate.admit(part.series) }
                guard refusal == nil, end < batch.count else { return done(refusal) }
                self.offer(batch, from: end, through: gate, on: loop, done: done)
            }
        }
    }

    private func answer(
        to parsed: ParsedReadings, as format: any WriteFormat, at gate: AdmissionGate, on channel: any Channel
    ) -> Answer {
        if parsed.rejected > 0 { node.countRejected(parsed.rejected) }
        note(parsed.rejections, from: channel)
        return format.answer(to: parsed, at: gate)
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
                return ByteBuffer(bytes: try await Handlers.unpacked(call.body, bytesMax: bytesMax, tooLarge: tooLarge))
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
