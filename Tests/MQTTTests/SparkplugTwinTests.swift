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

        init(clockLead: Int64 = 0, delay: Int64 = 0) {
            self.clockLead = clockLead
            birth(at: -delay, arriving: 0)
        }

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
        case lostChange, lostLastChange, lostChangeAndReversal
        case steadyDelay, steadyDelayFromTheStart, steadyDelayOfAFastClock, clockThereAndVisiblyBack
        case clockInQueue, seemingQueue, clockInDelay, seemingPrompt
        case hiddenBirth, aliasesMovedBack, valueReplaced, wholeCycle

        /// Whether no node reads from second 10 to 200.
        var hasAbsence: Bool {
            [
                .clockInQueue, .seemingQueue, .clockThereAndVisiblyBack, .hiddenBirth, .aliasesMovedBack,
                .valueReplaced, .wholeCycle,
            ].contains(self)
        }

        var length: Int64 {
            [.lostLastChange, .steadyDelay, .steadyDelayFromTheStart, .steadyDelayOfAFastClock].contains(self)
                ? 900 : 300
        }
    }

    /// Either all messages take 100 s, or the clock is that much further behind.
    private func lagging(isDelayed: Bool, lead: Int64, fromTheStart: Bool) -> History {
        let (delay, later): (Int64, Int64) = isDelayed ? (100, lead) : (0, lead - 100)
        var edge = fromTheStart ? History(clockLead: later, delay: delay) : History(clockLead: lead)
        if !fromTheStart { edge.set("door", to: 1, at: 10, arriving: 10) }
        edge.clockLead = later
        for time in stride(from: Int64(120), to: 900, by: 20) {
            edge.set("leak", to: UInt64(time), at: time - delay, arriving: time)
        }
        return edge
    }

    private func history(_ blindness: Blindness, isTwin: Bool) -> History {
        var edge = History()
        switch blindness {
        case .lostChange:
            edge.set("leak", to: 1, at: isTwin ? 5 : 280, arriving: nil)
            edge.set("door", to: 1, at: 280, arriving: 280)
        case .lostLastChange:
            if isTwin { edge.set("leak", to: 1, at: 5, arriving: nil) }
        case .steadyDelay, .steadyDelayFromTheStart, .steadyDelayOfAFastClock:
            let lead: Int64 = blindness == .steadyDelayOfAFastClock ? 3_600 : 0
            return lagging(isDelayed: isTwin, lead: lead, fromTheStart: blindness == .steadyDelayFromTheStart)
        case .clockThereAndVisiblyBack:
            edge.clockLead = isTwin ? 100 : 0
            edge.set("leak", to: 1, at: isTwin ? 50 : 150, arriving: 200)
            edge.clockLead = isTwin ? 0 : -100
            edge.set("leak", to: 2, at: isTwin ? 60 : 160, arriving: 200)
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

    private struct Outcome {
        private var samples: [Sample] = []
        private(set) var marks: [SparkplugCorrection] = []

        init(of arrivals: [Arrival], hasAbsence: Bool, length: Int64) throws {
            var bench = try SparkplugTests.Bench()
            while bench.seconds < length {
                if bench.seconds == 10, hasAbsence { try bench.changeReader(after: 190) }
                for arrival in arrivals where arrival.time == bench.seconds {
                    bench.seq = arrival.seq
                    samples += bench.send(arrival.kind, arrival.payload).samples
                }
                // Each wait saves the state, which allows repetitions.
                bench.wait(0)
                bench.seconds += 1
                samples += bench.reader.sparkplug.chores(mayCommand: false, at: bench.time, bench.now).values.samples
                marks = bench.reader.sparkplug.corrections(bench.now)
            }
        }

        func isTrue(in history: History, outside marks: [SparkplugCorrection]) -> Bool {
            var record = SparkplugRecord()
            record.write(marks)
            return samples.filter { $0.series.metric.text == "leak" }.allSatisfy { sample in
                guard let time = sample.time, record.marks(on: sample.series, at: time).isEmpty else { return true }
                let second = time.microseconds(since: Interpreter.receivedAt) / 1_000_000
                return sample.value == Double(history.leak(at: second))
            }
        }
    }

    @Test(arguments: Blindness.allCases) func twoHistoriesLookTheSame(blindness: Blindness) throws {
        let (ordinary, twin) = (history(blindness, isTwin: false), history(blindness, isTwin: true))
        #expect(ordinary.arrivals == twin.arrivals)
        let stored = try Outcome(of: ordinary.arrivals, hasAbsence: blindness.hasAbsence, length: blindness.length)
        let strikes = stored.marks.filter { $0.kind == .strike || $0.kind == .disputed }
        #expect(stored.isTrue(in: ordinary, outside: strikes))
        #expect(!stored.isTrue(in: twin, outside: []))
        #expect(stored.isTrue(in: twin, outside: strikes) == (blindness == .lostChange))
        #expect(stored.isTrue(in: twin, outside: stored.marks))
    }

    /// In the ordinary history, the clock is always right and nothing is lost. So a mark would be on every healthy plant.
    @Test(arguments: [true, false]) func aClockThatMakesUpForAWaitLooksHealthy(isInQueue: Bool) throws {
        func history(isTwin: Bool) -> History {
            guard isInQueue else { return lagging(isDelayed: isTwin, lead: 100, fromTheStart: true) }
            var edge = History()
            // A high `seq` at a slow pace rules out a missed birth.
            for value in UInt64(1)...100 { edge.set("door", to: value, at: 0, arriving: 0) }
            edge.set("door", to: 1, at: 9, arriving: 9)
            edge.clockLead = isTwin ? -100 : 0
            edge.set("leak", to: 1, at: isTwin ? 115 : 15, arriving: 200)
            edge.clockLead = 0
            edge.set("door", to: 0, at: 180, arriving: 200)
            // Not even a rebirth tells them apart.
            edge.birth(at: 203, arriving: 203)
            return edge
        }
        let (ordinary, twin) = (history(isTwin: false), history(isTwin: true))
        #expect(ordinary.arrivals == twin.arrivals)
        let stored = try Outcome(of: ordinary.arrivals, hasAbsence: isInQueue, length: 300)
        #expect(!stored.marks.contains { $0.kind == .shifted })
        #expect(stored.isTrue(in: ordinary, outside: []) && !stored.isTrue(in: twin, outside: stored.marks))
    }

    @Test(arguments: [-100, -200_000] as [Int64]) func theNoteOfAClockThatIsBehindEndsWhenItIsSet(lead: Int64) throws {
        var edge = History(clockLead: lead)
        for time in stride(from: Int64(20), to: 900, by: 20) {
            if time == 300 { edge.clockLead = 0 }
            edge.set("leak", to: UInt64(time), at: time, arriving: time)
        }
        let marks = try Outcome(of: edge.arrivals, hasAbsence: false, length: 900).marks
        let noted = [150, 600].map { (second: Int64) in
            marks.contains { $0.span.contains(Interpreter.receivedAt.advanced(byMicroseconds: second * 1_000_000)) }
        }
        #expect(noted == [lead == -100, false])
    }
}
