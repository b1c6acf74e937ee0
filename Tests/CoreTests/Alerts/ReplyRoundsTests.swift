import Alerting
import Ports
import Telemetry
import Testing

struct ReplyRoundsTests {
    private func time(_ seconds: Int64) -> Instant { AlertBench().time.advanced(byMicroseconds: seconds * 1_000_000) }

    @Test func receiversTakeTurnsAndAreReadOnceMoreAfterTheEnd() {
        var rounds = ReplyRounds(since: time(0))
        let read = [["a", "b"], ["a", "b"], [], [], [], [], []].map { unseen in
            let first = Array(rounds.next(unseen: Set(unseen)).prefix(1))
            rounds.note(read: first)
            return first.joined()
        }
        #expect(read == ["a", "b", "a", "b", "a", "", ""])
    }

    @Test func anOldReplyTakesNothingBackAndCoversNoLaterFault() throws {
        var alarm = Alarm(Alert(AlertBench.episode("d", 0), fate: .told))
        let link = SeenLink(alarm: alarm.id, priority: alarm.alert.priority, receiver: "phone")
        let (rounds, successor) = (ReplyRounds(since: time(0)), ReplyRounds(since: time(900)))
        #expect(
            rounds.acknowledges(link, sentAt: time(10), alarm) && !rounds.acknowledges(link, sentAt: time(-400), alarm))
        for (kind, second) in [(AlarmAct.Kind.acknowledge, 5), (.unacknowledge, 8)] {
            if case .done(let next) = alarm.after(AlarmAct(kind, by: "Anna", at: time(Int64(second)))) { alarm = next }
        }
        // By a slow clock, the node before took this very reply at second 5.
        #expect(
            rounds.acknowledges(link, sentAt: time(10), alarm) && !successor.acknowledges(link, sentAt: time(10), alarm)
        )
        alarm.alert.priority = .high
        #expect(!rounds.acknowledges(link, sentAt: time(10), alarm))
    }
}
