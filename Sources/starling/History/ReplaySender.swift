package import Formats
package import Telemetry

/// The state machine of a replay or import: what to send or retry, when and where. It does no I/O.
///
/// Only one request is in flight, because readings that arrive out of order would count as late.
package struct ReplaySender: Sendable {
    package enum Step: Hashable, Sendable {
        case send(server: Int, body: [UInt8], readings: Int)
        case wait(until: Moment)
        case needBatch
        case giveUp(reason: String)
    }

    /// How long an import retries without progress.
    package static let patienceMicroseconds: Int64 = 600_000_000
    private static let waitSecondsMax = 3600

    package private(set) var counts = FleetCounts()
    private var rotation: ServerRotation
    private let start: Moment
    private let givesUp: Bool
    private var batch: ReplayBatches.Batch?
    /// The first message of `batch` without a final answer.
    private var message = 0
    private var inFlight: Int?
    private var lastProgress: Moment
    private var hasContact = false
    package private(set) var failure: String?

    /// - Parameter givesUp: false to retry for ever, as a device does.
    package init(readingsCount: Int, rotation: ServerRotation, start: Moment, givesUp: Bool) {
        self.rotation = rotation
        self.start = start
        self.givesUp = givesUp
        lastProgress = start
        counts.produced = readingsCount
        counts.buffered = readingsCount
    }

    package mutating func load(_ batch: ReplayBatches.Batch) { (self.batch, message) = (batch, 0) }

    package mutating func step(now: Moment) -> Step {
        precondition(inFlight == nil, "a step of a replay while a request is out")
        if let failure { return .giveUp(reason: failure) }
        guard let batch else { return .needBatch }
        let due = start.advanced(byMicroseconds: batch.dueMicroseconds)
        guard due <= now else { return .wait(until: due) }
        switch rotation.choose(now: now) {
        case .wait(let until): return .wait(until: until)
        case .ask(let server):
            inFlight = server
            let first = batch.messages[message]
            return .send(
                server: server, body: Array(batch.body[first.byte...]), readings: batch.readingsCount - first.reading)
        }
    }

    package mutating func answered(_ reply: PostReply, now: Moment) {
        guard let server = inFlight.take(), let batch else { return }
        let first = batch.messages[message].reading
        hasContact = hasContact || reply.status != nil
        switch reply.outcome {
        case .answered(let accepted, let rejected, _):
            guard let retry = reply.retry, (0..<(batch.messages.count - message)).contains(retry.index) else {
                self.batch = nil
                return settle(accepted: accepted, rejected: rejected, by: server, now: now)
            }
            message += retry.index
            let taken = batch.messages[message].reading - first
            let refused = min(taken, max(0, retry.rejectedBefore))
            settle(accepted: taken - refused, rejected: refused, by: server, now: now)
            let seconds = min(max(1, retry.afterSeconds), Self.waitSecondsMax)
            rotation.failed(server: server, retryAfterMicroseconds: Int64(seconds) * 1_000_000, now: now)
        case .refused:
            self.batch = nil
            settle(accepted: 0, rejected: batch.readingsCount - first, by: server, now: now)
        case .again(let reason, let retryAfter):
            counts.errors += 1
            rotation.failed(server: server, retryAfterMicroseconds: retryAfter, now: now)
            let mayPass = reply.status.map { $0 >= 500 || $0 == 408 || $0 == 429 } ?? hasContact
            if givesUp, !mayPass || now > lastProgress.advanced(byMicroseconds: Self.patienceMicroseconds) {
                failure = reason
            }
        }
    }

    private mutating func settle(accepted: Int, rejected: Int, by server: Int, now: Moment) {
        counts.accepted += accepted
        counts.rejected += rejected
        counts.buffered = max(0, counts.produced - counts.sent)
        rotation.succeeded(server: server)
        lastProgress = now
    }
}
