import Foundation
import HTTPClient
package import Messages
import Pipeline
import Platform
package import Ports
import Synchronization
package import Telemetry

/// Calls a dead man's switch, which tells a person when the calls stop.
package final class Heartbeat: TroubleSource {
    private let address: ReceiverAddress
    private let every: Duration
    private let agent: String
    private let client: HTTPClient
    /// Why the last call failed.
    private let failure = Mutex<String?>(nil)

    private static let timeout = Duration.seconds(10)
    private static let answerBytesMax = 64 << 10
    /// Alertmanager keeps the alert for this many periods.
    private static let periodsKept: Int64 = 3
    private static let patience: Int64 = 90_000_000
    private static let beatLook = Duration.milliseconds(500)
    /// How long the sender's finding that the flock works counts, and the pause after a failed call, in microseconds.
    private static let workedKept: Int64 = 5_000_000
    private static let beatRetry: Int64 = 10_000_000

    /// - Parameter address: a plain webhook, or Alertmanager.
    package init(_ address: ReceiverAddress, every: Duration, version: String, environment: [String: String]) {
        (self.address, self.every, agent) = (address, every, "starling/\(version)")
        var settings = HTTPClient.Settings()
        // No redirect is followed, because a sign-in page would answer 200 in place of the switch.
        settings.environment = environment
        client = HTTPClient(settings)
    }

    package func troubles(at time: Instant) -> [Trouble] {
        guard let reason = failure.withLock({ $0 }) else { return [] }
        return [
            Trouble(
                .receiver, of: "--heartbeat", .medium, after: Self.patience,
                "The heartbeat does not reach \(address.label). Check the address in --heartbeat. The cause: \(reason)")
        ]
    }

    /// Makes one request from this node. The words of the answer say why the switch has not taken it.
    func call(at time: Instant) async -> PostAnswer {
        let request = address.heartbeat(until: time.advanced(byMicroseconds: Self.periodsKept * every.microseconds))
        var call = HTTPCall(
            request.contentType == nil ? .get : .post, request.url, timeout: Self.timeout,
            answerBytesMax: Self.answerBytesMax)
        (call.body, call.bodyTimeout, call.headers) = (request.body, .seconds(1), [("user-agent", agent)])
        if let type = request.contentType { call.headers.append(("content-type", type)) }
        if let authorization = address.authorization { call.headers.append(("authorization", authorization)) }
        do {
            let answer = try await client.send(call)
            var words = ""
            // Healthchecks answers 200 for a check that does not exist.
            if answer.body.starts(with: "OK (not found)".utf8) { words = "it knows no such check" }
            if !(200..<300).contains(answer.status) { words = "it answered \(answer.status)" }
            return .answered(status: answer.status, retryAfter: nil, words: words)
        } catch {
            return .unanswered(reason: error.description)
        }
    }

    /// - Returns: whether the switch has taken the call.
    private func note(_ answer: PostAnswer) -> Bool {
        let outcome = ReceiverTest(answer)
        let reason = outcome.words.isEmpty ? outcome.trouble : outcome.words
        failure.withLock { $0 = reason }
        return reason == nil
    }

    /// The sender calls while no trouble halts the work, some receiver takes messages, and some device reports.
    func run(_ standing: Standing, board: CareBoard, readings: any LatestService, errands: Errands) async {
        let clock = SystemClock()
        board.watch(self)
        var query = LatestQuery()
        query.limit = 1
        var dueAt = clock.moment
        while (try? await Task.sleep(for: min(Self.beatLook, every / 4))) != nil {
            let now = clock.moment
            guard standing.isSender else {
                failure.withLock { $0 = nil }
                continue
            }
            guard dueAt <= now, let workedAt = board.state.withLock({ $0.workedAt }),
                now.microseconds(since: workedAt) < Self.workedKept
            else { continue }
            let isTaken =
                await !readings.latest(query).devices.isEmpty ? note(await errands.beat(at: clock.instant)) : false
            dueAt = now.advanced(byMicroseconds: min(every.microseconds, isTaken ? .max : Self.beatRetry))
        }
        await client.close()
    }
}
