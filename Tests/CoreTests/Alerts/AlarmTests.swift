import Alerting
import Core
import Ports
import Telemetry
import Testing

/// Alarm states: recurrence, priority and operator actions.
@Suite struct AlarmTests {
    private static func change(_ bench: AlertBench) -> Alert? { bench.records.last?.change.alerts.last }

    @Test func whatBeginsAgainSoonIsTheSameAlarm() throws {
        var bench = AlertBench.sender()
        bench.give(.heard([AlertBench.episode("fan", 0, 1)]))
        bench.wait(3)
        #expect(bench.deliverAll() == ["fan/t/1795359600000000/start", "fan/t/1795359600000000/end"])
        var told: [String] = []
        for start in stride(from: 8.0, to: 80, by: 8) {
            bench.wait(8)
            bench.give(.heard([AlertBench.episode("fan", start)]))
            bench.give(.heard([AlertBench.episode("fan", start, start + 1)]))
            told += bench.deliverAll()
        }
        // The receiver had heard of the end, and so hears of the return. The stutter stays that one message.
        #expect(told == ["fan/t/1795359600000000/again-1/start"])
        bench.wait(3)
        let alert = try #require(Self.change(bench))
        #expect(alert.id == "fan/t/1795359600000000" && alert.times == 10)
        #expect(alert.episode.end == AlertBench.episode("fan", 0, 73).end)
        #expect(bench.deliverAll() == [])
        #expect(bench.core.knownCount == 1)
        // An episode an hour later is a new alarm.
        bench.wait(3_700)
        #expect(bench.deliverAll() == ["fan/t/1795359600000000/again-2/end"])
        bench.give(.heard([AlertBench.episode("fan", 3_790)]))
        bench.wait(3)
        #expect(bench.deliverAll() == ["fan/t/1795363390000000/start"])
    }

    /// A slight deviation must not hide the fault that follows it.
    @Test func whatIsMuchWorseIsToldAnew() throws {
        var bench = AlertBench.sender()
        bench.give(.heard([AlertBench.episode("d", 0, 1, score: 0.55)]))
        bench.wait(3)
        #expect(bench.deliverAll().count == 2)
        bench.give(.heard([AlertBench.episode("d", 5, score: 0.6)]))
        bench.wait(3)
        #expect(bench.deliverAll() == ["d/t/1795359600000000/again-1/start"])
        bench.give(.heard([AlertBench.episode("d", 5, score: 0.95)]))
        bench.wait(3)
        #expect(bench.deliverAll() == ["d/t/1795359600000000/again-2/end", "d/t/1795359605000000/start"])
        bench.give(.heard([AlertBench.episode("d", 5, 9, score: 0.95)]))
        #expect(bench.deliverAll() == ["d/t/1795359605000000/end"])
        // Later episodes belong to the more severe alarm.
        bench.give(.heard([AlertBench.episode("d", 12, score: 0.9)]))
        bench.wait(3)
        #expect(Self.change(bench)?.id == "d/t/1795359605000000")
        #expect(bench.deliverAll() == ["d/t/1795359605000000/again-1/start"])
    }

    @Test func alarmsAreStoredEvenWithoutTargets() throws {
        var bench = AlertBench.sender { $0.targets = [] }
        bench.give(.heard([AlertBench.episode("d", 0)]))
        bench.wait(3)
        #expect(Self.change(bench)?.fate == .unwanted)
        bench.recordAll()
        bench.give(.heard([AlertBench.episode("d", 0, 9)]))
        bench.wait(3)
        #expect(Self.change(bench)?.episode.end != nil)
        #expect(bench.deliverAll() == [])
    }

    /// The next sender resumes the alarm from its stored state.
    @Test func theNextSenderGoesOnWithIt() throws {
        var alert = Alert(AlertBench.episode("d", 0, 9), fate: .told)
        alert.times = 4
        var bench = AlertBench()
        bench.give(.sending(true))
        let later = bench.time.advanced(byMicroseconds: 1)
        let end = AlertDelivery(
            key: AlertDelivery.Key(alert: alert.id, event: .end, target: AlertBench.target.id), body: [],
            created: later,
            state: .delivered, next: later)
        bench.answerLook { [start = bench.start(of: alert)] in ($0.alerts, $0.told) = ([alert], [start, end]) }
        bench.give(.heard([AlertBench.episode("d", 20)]))
        bench.wait(3)
        let next = try #require(Self.change(bench))
        #expect(next.id == alert.id && next.times == 5 && next.episode.end == nil)
        // The sender before may have used the low numbers without storing them.
        let numbers = bench.deliverAll().map { $0.wholeMatch(of: /d\/t\/1795359600000000\/again-(\d+)\/start/)?.1 }
        #expect(numbers.map { $0.flatMap { Int($0) } ?? 0 > 100 } == [true])
    }

    // MARK: Joining views

    @Test func viewsJoinInAnyOrder() {
        var random = SeededGenerator(seed: 3)
        for _ in 0..<2_000 {
            let views = (0..<3).map { _ -> Alert in
                let start = Double(random.draw(below: 3))
                let through = start + Double(random.draw(below: 4)) * 10
                let end = random.draw(below: 2) == 0 ? nil : through + 1 + Double(random.draw(below: 3))
                let score = 0.5 + Double(random.draw(below: 1_000)) / 2_000
                var alert = Alert(AlertBench.episode("d", start, end, score: score, id: "a"), fate: .told)
                alert.through = AlertBench.episode("d", through).start
                alert.times = 1 + random.draw(below: 4)
                return alert
            }
            let joined = views[0].joined(with: views[1]).joined(with: views[2])
            let other = views[2].joined(with: views[0].joined(with: views[1]))
            let last = views[1].joined(with: views[2]).joined(with: views[0])
            // If two views tie for the worst score, the resulting text may differ.
            guard Set(views.map(\.episode.score)).count == 3 else { continue }
            #expect(joined == other && joined == last)
            #expect(joined.joined(with: joined) == joined)
        }
    }

    // MARK: States

    @Test func theStateFollowsFromThreeFacts() throws {
        let time = AlertBench().time
        var alarm = Alarm(Alert(AlertBench.episode("d", 0), fate: .told))
        #expect(alarm.state(at: time) == .open)
        let old = alarm.rev
        guard case .done(let seen) = alarm.after(AlarmAct(.acknowledge, by: "anna", at: time, rev: old)) else {
            Issue.record("it was not acknowledged")
            return
        }
        #expect(seen.state(at: time) == .acknowledged && seen.rev == old + 1)
        #expect(seen.after(AlarmAct(.acknowledge, by: "ben", at: time, rev: old)) == .changed(seen))
        #expect(seen.after(AlarmAct(.acknowledge, by: "anna", at: time)) == .done(seen))
        let twice = try #require(seen.after(AlarmAct(.acknowledge, by: "ben", at: time), beside: []).changed.first)
        #expect(twice.acknowledgement == seen.acknowledgement && twice.rev == seen.rev)
        #expect(twice.history.map(\.seen.by) == ["anna", "ben"])
        let until = time.advanced(byMicroseconds: 1_000)
        guard case .done(let shelved) = seen.after(AlarmAct(.shelve(until: until), by: "anna", at: time)) else {
            Issue.record("it was not shelved")
            return
        }
        #expect(shelved.state(at: time) == .shelved && shelved.state(at: until) == .acknowledged)
        // The priority rises, so the alarm needs a new acknowledgement.
        alarm = seen
        alarm.alert.priority = .medium
        #expect(alarm.state(at: time) == .open)
        alarm.alert.episode = AlertBench.episode("d", 0, 1)
        #expect(alarm.state(at: time) == .unseen)
        #expect(alarm.state(at: time.advanced(byMicroseconds: 8 * 86_400_000_000)) == .ended)
    }

    @Test(arguments: ["press-7/temperature/1795359845000000", "a b/ü%2F~x:1/3", "d/t/silence/9"])
    func idsAreSafeInAnAddress(id: String) {
        let id = AlertID(id)
        #expect(id.address.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && !"/%?#".utf8.contains($0) })
        #expect(AlertID(address: id.address) == id)
        #expect(AlertID(address: id.text) == id)
        for bad in ["", "~", "~Z1", "~FF"] { #expect(AlertID(address: bad) == nil) }
    }
}
