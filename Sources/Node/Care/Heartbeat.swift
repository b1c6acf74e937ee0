import Foundation
import HTTPClient
import Messages
import Pipeline
import Platform
package import Ports
import Synchronization
package import Telemetry

/// Calls a dead man's switch, which tells a person when the calls stop.
package final class Heartbeat: TroubleSource {
    private let live: LiveSettings
    private let every: Duration
    private let client: SideClient
    /// Why the last call failed.
    private let failure = Mutex<String?>(nil)

    private static let answerBytesMax = 64 << 10
    /// Alertmanager keeps the alert for this many periods.
    private static let periodsKept: Int64 = 3
    private static let patience: Int64 = 90_000_000
    private static let beatLook = Duration.milliseconds(500)
    /// How long the sender's finding that the flock works counts, and the pause after a failed call, in microseconds.
    private static let workedKept: Int64 = 5_000_000
    private static let beatRetry: Int64 = 10_000_000

    package init(_ live: LiveSettings, every: Duration, client: SideClient) {
        (self.live, self.every, self.client) = (live, every, client)
    }

    package func troubles(at time: Instant) -> [Trouble] {
        guard let reason = failure.withLock({ $0 }), let address = live.values.heartbeat else { return [] }
        return [
            Trouble(
                .receiver, of: "--heartbeat", .medium, after: Self.patience,
                "The heartbeat does not reach \(address.label). Check the address in --heartbeat. The cause: \(reason)")
        ]
    }

    /// Makes one request from this node. The words of the answer say why the switch has not taken it.
    func call(at time: Instant) async -> PostAnswer? {
        guard let address = live.values.heartbeat else { return nil }
        let request = address.heartbeat(until: time.advanced(byMicroseconds: Self.periodsKept * every.microseconds))
        do {
            let answer = try await client.send(
                request, authorization: address.authorization, answerBytesMax: Self.answerBytesMax,
                bodyTimeout: .seconds(1))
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
        var (dueAt, known) = (clock.moment, live.values.heartbeat)
        while await Metronome.doze(for: min(Self.beatLook, every / 4), if: known == nil) {
            let now = clock.moment
            let isNew = exchange(&known, with: live.values.heartbeat) != known
            guard standing.isSender, known != nil, !isNew else {
                failure.withLock { $0 = nil }
                if isNew { dueAt = now }
                continue
            }
            guard dueAt <= now, let workedAt = board.state.withLock({ $0.workedAt }),
                now.microseconds(since: workedAt) < Self.workedKept
            else { continue }
            let isTaken =
                await !readings.latest(query).devices.isEmpty ? note(await errands.beat(at: clock.instant)) : false
            dueAt = now.advanced(byMicroseconds: min(every.microseconds, isTaken ? .max : Self.beatRetry))
        }
    }
}
