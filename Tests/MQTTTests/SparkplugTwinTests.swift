import Formats
import Telemetry
import Testing

@testable import MQTT

/// Pairs of true histories that give a reader the same bytes at the same times. The reader stores what is true in the
/// ordinary one, and no rule can refuse that in its twin alone. Times are in seconds.
struct SparkplugTwinTests {
    private struct Arrival: Equatable {
        let time: Int64
        let kind: String
        let seq: UInt64
        let payload: [UInt8]
    }

    /// An edge node that follows the specification. A message without a time of arrival is lost.
    private struct History {
        var names = ["door", "leak"]
        var clockLead: Int64 = 0
        private(set) var arrivals: [Arrival] = []
        private var changes: [(time: Int64, name: String, value: UInt64)] = []
        private var seq: UInt64 = 0

        init() { birth(at: 0, arriving: 0) }

        func leak(at time: Int64) -> UInt64 { value(of: "leak", at: time) }

        private func value(of name: String, at time: Int64) -> UInt64 {
            changes.last { $0.name == name && $0.time <= time }?.value ?? 0
        }

        mutating func birth(at time: Int64, arriving: Int64?) {
            seq = 0
            send("NBIRTH", names, at: time, arriving: arriving)
        }

        mutating func set(_ name: String, to value: UInt64, at time: Int64, arriving: Int64?) {
            changes.append((time, name, value))
            send("NDATA", [name], at: time, arriving: arriving)
        }

        private mutating func send(_ kind: String, _ sent: [String], at time: Int64, arriving: Int64?) {
            let stamp = Interpreter.receivedAt.microseconds / 1_000 + (time + clockLead) * 1_000
            var payload = SparkplugTests.field(1, UInt64(stamp))
            for (alias, name) in zip(UInt64(1)..., names) where sent.contains(name) {
                let value = value(of: name, at: time)
                payload += SparkplugTests().metric(kind == "NBIRTH" ? name : nil, alias: alias, type: 4, value)
            }
            if let arriving { arrivals.append(Arrival(time: arriving, kind: kind, seq: seq, payload: payload)) }
            seq = (seq + 1) % 256
        }
    }

    enum Blindness: CaseIterable {
        case lostChange, lostChangeAndReversal
        case clockInQueue, seemingQueue, clockInDelay, seemingPrompt
        case hiddenBirth, aliasesMovedBack, valueReplaced, wholeCycle

        /// Whether no node reads from second 10 to 200.
        var hasAbsence: Bool { ![.lostChange, .lostChangeAndReversal, .clockInDelay, .seemingPrompt].contains(self) }
    }

    private func history(_ blindness: Blindness, isTwin: Bool) -> History {
        var edge = History()
        switch blindness {
        case .lostChange:
            edge.set("leak", to: 1, at: isTwin ? 5 : 280, arriving: nil)
            edge.set("door", to: 1, at: 280, arriving: 280)
        case .clockInDelay:
            edge.set("door", to: 1, at: 20, arriving: 200)
            edge.clockLead = isTwin ? -100 : 0
            edge.set("leak", to: 1, at: isTwin ? 150 : 50, arriving: 200)
            edge.clockLead = -100
            edge.set("door", to: 0, at: 230, arriving: 230)
        case .seemingPrompt:
            edge.clockLead = isTwin ? 100 : 0
            edge.set("leak", to: 1, at: isTwin ? 100 : 200, arriving: 200)
            edge.clockLead = 100
            edge.set("door", to: 1, at: 230, arriving: 230)
        case .lostChangeAndReversal:
            if isTwin {
                edge.set("leak", to: 1, at: 5, arriving: nil)
                edge.set("leak", to: 0, at: 190, arriving: nil)
            }
            edge.birth(at: 200, arriving: 200)
        case .clockInQueue, .seemingQueue:
            let time: Int64 = !isTwin ? 50 : blindness == .clockInQueue ? 150 : 200
            edge.clockLead = 50 - time
            edge.set("leak", to: 1, at: time, arriving: 200)
            // The ordinary clock goes back only now, so later messages do not tell the two apart either.
            edge.clockLead = blindness == .clockInQueue ? -100 : -150
            edge.set("door", to: 1, at: 230, arriving: 230)
        case .hiddenBirth, .aliasesMovedBack:
            if isTwin {
                edge.names.reverse()
                edge.birth(at: 100, arriving: nil)
            }
            edge.set(edge.names[1], to: 1, at: 200, arriving: 200)
            edge.set(edge.names[1], to: 0, at: 260, arriving: 260)
            edge.names.sort()
            if blindness == .aliasesMovedBack { edge.birth(at: 270, arriving: 270) }
        case .valueReplaced, .wholeCycle:
            for value in UInt64(1)...256 where isTwin { edge.set("leak", to: value, at: 100, arriving: nil) }
            if isTwin, blindness == .valueReplaced { edge.birth(at: 100, arriving: nil) }
            edge.set("door", to: 1, at: 200, arriving: 200)
            edge.set("leak", to: 2, at: 260, arriving: 260)
            edge.birth(at: 270, arriving: 270)
        }
        return edge
    }

    @Test(arguments: Blindness.allCases) func twoHistoriesLookTheSame(blindness: Blindness) throws {
        let (ordinary, twin) = (history(blindness, isTwin: false), history(blindness, isTwin: true))
        #expect(ordinary.arrivals == twin.arrivals)
        var (bench, samples, marks) = (try SparkplugTests.Bench(), [Sample](), [SparkplugCorrection]())
        while bench.seconds < 300 {
            if bench.seconds == 10, blindness.hasAbsence { try bench.changeReader(after: 190) }
            for arrival in ordinary.arrivals where arrival.time == bench.seconds {
                bench.seq = arrival.seq
                samples += bench.send(arrival.kind, arrival.payload).samples
            }
            // Each wait saves the state, which allows repetitions.
            bench.wait(0)
            bench.seconds += 1
            samples += bench.reader.sparkplug.chores(mayCommand: false, at: bench.time, bench.now).values.samples
            marks = bench.reader.sparkplug.corrections(bench.now)
        }
        let strikes = marks.filter { $0.kind == .strike || $0.kind == .disputed }
        func isTrue(in history: History, outside marks: [SparkplugCorrection]) -> Bool {
            var record = SparkplugRecord()
            record.write(marks)
            return samples.filter { $0.series.metric.text == "leak" }.allSatisfy { sample in
                guard let time = sample.time, record.marks(on: sample.series, at: time).isEmpty else { return true }
                let second = time.microseconds(since: Interpreter.receivedAt) / 1_000_000
                return sample.value == Double(history.leak(at: second))
            }
        }
        #expect(isTrue(in: ordinary, outside: strikes))
        #expect(!isTrue(in: twin, outside: []))
        #expect(isTrue(in: twin, outside: strikes) == (blindness == .lostChange))
        #expect(isTrue(in: twin, outside: marks))
    }
}
