import MQTTCore
import Telemetry

@testable import MQTT

/// An edge node, its way to the broker, the broker and one reader after another, under seeded faults. A step is a second.
struct SparkplugWorld {
    enum Fault: CaseIterable {
        case swap, copy, restart, stall, edgeRestart, rebirth, deviceBirth
        case loss, delay, clockStep, crash, unqueuedRestart, lostSession

        /// With only these, no value may be missing.
        static let harmless: [Fault] = [.copy, .restart, .stall, .edgeRestart, .rebirth, .deviceBirth]
    }

    private static let faultyTime = 20..<1_200
    private static let length = 1_700
    /// For how much longer the edge node stays silent if its last message is lost.
    private static let silence = 400

    private var random: SeededGenerator
    private let faults: [Fault]
    private let mayAsk: Bool
    private let queuesInCrash: Bool
    private let changeEvery: Int
    private var edge: SimulatedEdge
    private var reader: Interpreter
    private var stored = Sparkplug.Stored()
    private(set) var judge = SparkplugJudge()
    private var way: [(sent: SimulatedEdge.Sent, due: Int)] = []
    private var queue: [SimulatedEdge.Sent] = []
    private var (now, wayOpensAt, edgeReturnsAt) = (0, 0, 0)
    private var absence: (fault: Fault, until: Int)?
    /// The fault that hits the next message.
    private var armed: Fault?
    private let losesLastChange: Bool
    private var end = Self.length

    /// Whether the store fails for a while before each crash.
    private let losesStore: Bool
    private var storeOutage: ClosedRange<Int>?
    /// Whether each unqueued restart hides a birth behind a fitting `seq`, if it has a second for each message.
    private let hidesBirths: Bool
    private var lastRead: (seq: UInt8?, at: Int) = (nil, 0)

    init(seed: UInt64, losesStore: Bool = false, hidesBirths: Bool = false, only: [Fault]? = nil) throws {
        (self.losesStore, self.hidesBirths) = (losesStore, hidesBirths)
        var random = SeededGenerator(seed: seed)
        let drawn = seed.isMultiple(of: 4) ? Fault.harmless : Fault.allCases.filter { _ in random.draw(below: 2) == 0 }
        faults =
            (hidesBirths ? Fault.harmless + [.unqueuedRestart, .unqueuedRestart] : only ?? drawn)
            + (losesStore ? [.crash, .loss] : [])
        (mayAsk, changeEvery) = (random.draw(below: 2) == 0, [1, 3, 10, 60][random.draw(below: 4)])
        edge = SimulatedEdge(seed: random.next(), usesAliases: random.draw(below: 4) > 0)
        (self.random, reader) = (random, try Interpreter())
        losesLastChange = faults.contains(.loss) && !seed.isMultiple(of: 2)
        queuesInCrash = seed % 3 != 1
        if seed % 5 > 2 { edge.clockLead = -3 }
        if faults.contains(.clockStep) { stepClock() }
        reader.sparkplug.resume(hasSession: false, at: time, moment)
    }

    private var moment: Moment { Moment(microseconds: Int64(now) * 1_000_000) }
    private var time: Instant { Instant(microseconds: Int64(SimulatedEdge.start + now) * 1_000_000 + 100_000) }

    mutating func run() throws -> SparkplugJudge.Verdict {
        // The births that answer a request in the last second must still reach the reader.
        while now < end || !edge.outbox.isEmpty {
            edge.now = now
            if Self.faultyTime.contains(now), random.draw(below: 60) == 0,
                let fault = faults.randomElement(using: &random)
            {
                begin(fault)
            }
            if let outage = storeOutage, outage.upperBound == now {
                (storeOutage, absence) = (nil, (.crash, min(now + span(), Self.length - 200)))
                judge.record.write(Array(reader.sparkplug.unsavedDoubts()))
                judge.noteLostState(since: outage.lowerBound, at: now)
            }
            if !edge.isAlive, now >= edgeReturnsAt { edge.sendBirths() }
            if edge.isAlive, random.draw(below: changeEvery) == 0 || now == Self.length - 100, now < Self.length - 60 {
                edge.change()
            }
            if edge.isAlive, now == Self.length - 60, losesLastChange {
                armed = .loss
                edge.change()
            }
            if now == Self.length - 59, judge.awaitsMessage { end += Self.silence }
            if hidesBirths, edge.isAlive, absence?.fault == .unqueuedRestart, absence?.until == now,
                let seq = lastRead.seq, seq >= 2, Int(seq) < now - lastRead.at
            {
                edge.startAgain(upTo: seq &+ 1)
            }
            carry()
            if let absence, now >= absence.until { try comeBack(from: absence.fault) }
            if absence == nil { read() } else { judge.noteAbsence(at: now) }
            now += 1
        }
        return judge.verdict(
            on: edge, isHarmless: faults.allSatisfy(Fault.harmless.contains), isClockRight: !faults.contains(.clockStep)
        )
    }

    private mutating func span() -> Int { 1 + random.draw(below: [8, 60, 300][random.draw(below: 3)]) }

    private mutating func stepClock() {
        edge.clockLead = [0, span(), -span(), 3_600, -3_600, 1_000 - SimulatedEdge.start][random.draw(below: 6)]
    }

    private mutating func begin(_ fault: Fault) {
        switch fault {
        case .swap, .copy, .loss: armed = fault
        case .delay: wayOpensAt = max(wayOpensAt, now + span())
        case .clockStep: stepClock()
        case .rebirth: if edge.isAlive { edge.sendBirths() }
        case .deviceBirth: if edge.isAlive { edge.sendBirth(of: "a") }
        case .edgeRestart:
            if edge.isAlive { edge.die() }
            edgeReturnsAt = now + span()
        case .restart, .stall, .crash, .unqueuedRestart, .lostSession:
            guard absence == nil, storeOutage == nil else { return }
            if fault == .crash, losesStore { return storeOutage = now...now + span() }
            if fault != .crash, fault != .stall { save(isFinal: true) }
            absence = (fault, now + span())
        }
    }

    private mutating func carry() {
        for sent in exchange(&edge.outbox, with: []) {
            // A will comes from the broker itself, with QoS 1.
            let (fault, due) = (sent.seq == nil ? nil : armed.take(), max(now, wayOpensAt))
            judge.note(sent, isHidden: fault == .loss || fault == .swap || due > now)
            if fault != .loss { way.append((sent, due + (fault == .swap ? 1 + random.draw(below: 7) : 0))) }
            if fault == .copy { way.append((sent, due)) }
        }
        for (sent, due) in way where due <= now { judge.noteAtBroker(sent, at: now) }
        queue += way.filter { $0.due <= now }.map(\.sent)
        way.removeAll { [now] in $0.due <= now }
        if absence?.fault == .lostSession { queue = [] }
        if absence?.fault == .unqueuedRestart || absence?.fault == .crash && !queuesInCrash {
            queue.removeAll { $0.seq != nil }
        }
    }

    private mutating func comeBack(from fault: Fault) throws {
        absence = nil
        guard fault != .stall else { return }
        reader = try Interpreter()
        reader.sparkplug.adopt(stored)
        reader.sparkplug.resume(hasSession: fault != .lostSession, at: time, moment)
        judge.noteReturn(hasSession: fault != .lostSession)
        // Some readers can save nothing from their connection until they crash.
        if losesStore, hidesBirths, fault == .unqueuedRestart, Self.faultyTime.contains(now), now.isMultiple(of: 2) {
            storeOutage = now...now + span()
        }
    }

    private mutating func read() {
        let chores = reader.sparkplug.chores(mayCommand: mayAsk, at: time, moment)
        judge.note(chores.values, silent: chores.silent, at: now)
        let corrections = storeOutage == nil ? reader.sparkplug.corrections(moment) : []
        if storeOutage == nil { judge.record.write(corrections) }
        reader.sparkplug.settle(corrections)
        // Not every request is answered.
        if !chores.commands.isEmpty, edge.isAlive, random.draw(below: 3) > 0 {
            edge.sendBirths()
            // The strikes that follow from the answer need their time.
            end = max(end, now + 15)
        }
        save(isFinal: false)
        for sent in queue.prefix(50) {
            judge.noteArrival(of: sent, at: now)
            let meaning = reader.meaning(of: sent.message, receivedAt: time, moment)
            judge.note(meaning.values, silent: meaning.availability.filter { !$0.value }.map(\.key), at: now)
            // The reader writes a birth at once.
            if sent.isBirth || sent.isOfSession { save(isFinal: false) }
        }
        lastRead = (queue.prefix(50).last.map(\.seq) ?? lastRead.seq, now)
        queue = Array(queue.dropFirst(50))
    }

    private mutating func save(isFinal: Bool) {
        guard storeOutage == nil else { return }
        let new = reader.sparkplug.takeRecords(isFinal: isFinal, moment)
        for name in new.states.keys { reader.sparkplug.endSave(of: name) }
        if !new.states.isEmpty { judge.noteSave() }
        for (key, text) in new.births { stored.births[key] = text.isEmpty ? nil : text }
        for (key, text) in new.states { stored.states[key] = text.isEmpty ? nil : text }
    }
}
