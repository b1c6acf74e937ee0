import Formats
import MQTTCore
import Ports
import Telemetry

@testable import MQTT

/// Compares what a reader has stored with the true state of the edge node. It sees nothing of the reader's own state.
struct SparkplugJudge {
    struct Verdict {
        var faults: [String] = []
        var counts: [String: Int] = [:]
    }

    /// When a birth was sent whose loss `seq` does not show, and the place of the next message that arrived.
    private typealias MissedBirth = (at: Int, place: Int)

    private struct Reading {
        let id: Series
        let series: String
        let value: Int
        let time: Int64
        let storedAt: Int
        let round: Int
        /// The oldest message that the reader cannot know to be missing.
        let hidden: SimulatedEdge.Sent?
        let missedBirth: MissedBirth?
        let place: Int
        /// By how much the clock has changed unseen.
        let clockChange: Int
        var marks: [SparkplugCorrection.Kind: Int] = [:]

        var isStruck: Bool { marks[.strike] != nil || marks[.disputed] != nil }

        /// A presumed value stands half a millisecond before its second.
        var seconds: Int { Int((time + 500) / 1_000_000) - SimulatedEdge.start }
    }

    /// By how many seconds a time may be off. The clock's tolerance and the age of a scan come on top of the half minute.
    private static let slack = (rightClock: 12, wrongClock: 37)
    /// Within how many seconds with a journal a reading needs its mark, if a birth was missed before it.
    private static let markPatience = 2
    /// The same for a repetition after a lost change that no message follows.
    private static let silencePatience = 302

    private var sent: [SimulatedEdge.Sent] = []
    private var hidden: [SimulatedEdge.Sent] = []
    private var arrivals: [Int: Int] = [:]
    private var last: SimulatedEdge.Sent?
    private var readings: [Reading] = []
    /// The start of the minute in which a reader is hearing the edge node, and the whole minutes so far.
    private var hearingSince: Int?
    private var heardMinutes: [ClosedRange<Int>] = []
    var record = SparkplugRecord()
    private var signs = SparkplugSigns()
    private var seemingQueue = SparkplugSeemingQueue()
    private var evidence = SparkplugEvidence()
    private var missedBirth: MissedBirth?
    private var clockChange = 0
    /// When the broker got the messages that the reader has not taken yet.
    private var atBroker: [Int: Int] = [:]
    /// The clock of the last prompt message, and since and until when such messages have shown it.
    private var shown: (lead: Int, since: Int, until: Int)?
    /// The clocks that a reader may believe in.
    private var leads: Set<Int> = [0]
    private var saved: (last: SimulatedEdge.Sent?, leads: Set<Int>, missedBirth: MissedBirth?) = (nil, [], nil)
    private var (hasSession, hasReturned) = (true, false)

    /// Whether a message is lost or stuck, and no later one has arrived.
    var awaitsMessage: Bool { !hidden.isEmpty }

    mutating func note(_ message: SimulatedEdge.Sent, isHidden: Bool) {
        sent.append(message)
        if isHidden { hidden.append(message) }
    }

    mutating func noteAtBroker(_ message: SimulatedEdge.Sent, at now: Int) { atBroker[message.number] = now }

    mutating func noteAbsence(at now: Int) {
        hearingSince = nil
        seemingQueue.noteAbsence(at: now)
    }

    mutating func noteReturn(hasSession: Bool) {
        hasReturned = true
        evidence.noteReturn()
        if !hasSession { missedBirth = nil }
        self.hasSession = self.hasSession && hasSession
    }

    mutating func noteArrival(of message: SimulatedEdge.Sent, at now: Int) {
        arrivals[message.number] = arrivals[message.number] ?? now
        hearingSince = hearingSince ?? now
        hidden.removeAll { $0.number <= message.number }
        atBroker = atBroker.filter { $0.key > message.number }
        if message.isOfSession {
            missedBirth = nil
        } else if let last, let before = last.seq, let seq = message.seq, hasSession, message.number > last.number + 1,
            seq == before &+ 1, let birth = sent[last.number..<message.number - 1].first(where: \.isBirth)
        {
            missedBirth = (birth.at, evidence.place)
        }
        evidence.note(message)
        let isPrompt = now - message.at <= 1
        if isPrompt { seemingQueue.note(prompt: message, leads: leads, at: now) }
        if isPrompt { shown = (message.clockLead, shown?.lead == message.clockLead ? shown?.since ?? now : now, now) }
        if let shown, shown.until - shown.since >= 60 { leads = [] }
        if let shown { leads.insert(shown.lead) }
        clockChange = isPrompt ? 0 : leads.map { abs($0 - message.clockLead) }.max() ?? 0
        (last, hasSession, hasReturned) = (message, true, false)
    }

    mutating func note(_ values: PayloadValues, silent: [DeviceID], at now: Int) {
        if let since = hearingSince, now - since >= 60 {
            heardMinutes.append(since...now)
            hearingSince = now
        }
        signs.note(values, silent: silent, at: now)
        // A reader knows that it was away, and could have taken what has long been at the broker.
        let isBlameless = !hasReturned && atBroker.values.allSatisfy { now - $0 <= Self.slack.rightClock }
        for sample in values.samples where sample.series.metric.text != "sparkplug_online" {
            readings.append(
                Reading(
                    id: sample.series, series: "\(sample.series.device) \(sample.series.metric)",
                    value: Int(sample.value),
                    time: sample.time?.microseconds ?? 0, storedAt: now, round: record.round,
                    hidden: isBlameless ? hidden.first : nil,
                    missedBirth: missedBirth, place: evidence.place, clockChange: clockChange))
        }
    }

    mutating func noteSave() {
        saved = (last, leads, missedBirth)
        evidence.noteSave()
    }

    /// The next reader knows only the messages up to the last save.
    mutating func noteLostState(since start: Int, at now: Int) {
        shown = nil
        evidence.noteLostState()
        for second in start...now { seemingQueue.noteAbsence(at: second) }
        (last, leads, missedBirth) = (saved.last, leads.union(saved.leads), saved.missedBirth)
    }

    mutating func verdict(on edge: SimulatedEdge, isHarmless: Bool, isClockRight: Bool) -> Verdict {
        for (index, one) in readings.enumerated() {
            readings[index].marks = record.marks(on: one.id, at: Instant(microseconds: one.time))
        }
        var verdict = Verdict(counts: ["readings": readings.count, "values": edge.truths.count])
        let slack = isClockRight ? Self.slack.rightClock : Self.slack.wrongClock
        let stored = Set(readings.map(\.value))
        for reading in readings {
            let truth = edge.truths[reading.value]
            let isNamed = truth.series == reading.series
            let error = max(truth.from - reading.seconds, reading.seconds - truth.until) - slack
            let (isTrue, isStruck) = (isNamed && error <= 0, reading.isStruck)
            if isStruck { verdict.counts[isTrue ? "struckThoughTrue" : "struckAndWrong", default: 0] += 1 }
            if !isStruck, !reading.marks.isEmpty {
                verdict.counts[isTrue ? "notedThoughTrue" : "notedAndWrong", default: 0] += 1
            }
            if isTrue { continue }
            let isUnseen =
                isNamed && reading.seconds > truth.until && reading.hidden?.at ?? .max <= truth.until
                && isCalledOutdated(reading, since: truth.until)
            let isShifted = isNamed && !isClockRight && error <= reading.clockChange
            // A mark mends only what the reader could not know, because limits have seen the reading by then.
            if isUnseen && isStruck || isShifted && (isStruck || reading.marks[.shifted] != nil) { continue }
            if isUnseen, isMarkedInSilence(reading) {
                verdict.counts["notedInSilence", default: 0] += 1
                continue
            }
            if isMarkedForMissedBirth(reading, stored: stored) { continue }
            if isNamed, isCalledShifted(reading, from: truth, by: error) { continue }
            verdict.faults.append(
                "at \(reading.storedAt): \(reading.series) is stored for \(reading.seconds) with \(truth)")
        }
        findMissing(of: edge.truths, isHarmless: isHarmless, &verdict)
        if isHarmless { verdict.faults += pauses(of: edge.truths) }
        for (series, value) in edge.present where missedBirth == nil {
            let newest = readings.filter { $0.series == series }.max { $0.time < $1.time }
            if let newest, newest.seconds >= edge.now - 60 {
                if newest.value != value, hidden.isEmpty { verdict.faults.append("\(series) ends with an old value") }
            } else if isHarmless || !signs.has(.missing, series, from: edge.truths[value].from, to: .max) {
                verdict.faults.append("\(series) has stopped")
            }
        }
        return verdict
    }

    /// A note is enough only if no message has ever followed the lost one.
    private func isMarkedInSilence(_ reading: Reading) -> Bool {
        hidden.contains { $0.number == reading.hidden?.number }
            && reading.marks[.unconfirmed] ?? .max <= reading.round + Self.silencePatience
    }

    /// A note is enough until the next birth moves an alias that was in use, or changes a value that no data has replaced.
    private func isMarkedForMissedBirth(_ reading: Reading, stored: Set<Int>) -> Bool {
        guard let birth = reading.missedBirth,
            signs.has(.outdated, reading.series, from: birth.at, to: reading.storedAt),
            reading.marks.values.contains(where: { $0 <= reading.round + Self.markPatience })
        else { return false }
        if reading.isStruck { return true }
        let next = evidence.around(reading.place, of: reading.series, stored: stored, since: birth.place)
        return reading.marks[.unverified] != nil && next?.movesAliases != true && next?.changesValue != true
    }

    /// A value that holds needs a reading each minute, also after a change of readers.
    private func pauses(of truths: [SimulatedEdge.Truth]) -> [String] {
        heardMinutes.flatMap { minute in
            let stored = Set(readings.filter { minute.contains($0.storedAt) }.map(\.value))
            return truths.enumerated().filter { value, truth in
                truth.from < minute.lowerBound && truth.until > minute.upperBound && !stored.contains(value)
            }.map { "\($0.element.series) pauses in \(minute)" }
        }
    }

    /// When the first of these messages to arrive has waited its turn; nil if none has arrived.
    private func deadline(after messages: some Sequence<SimulatedEdge.Sent>) -> Int? {
        messages.compactMap { arrivals[$0.number] }.min().map(signs.deadline)
    }

    private func isCalledOutdated(_ reading: Reading, since change: Int) -> Bool {
        let last = sent.lastIndex { $0.at <= change } ?? 0
        guard let end = deadline(after: sent[last...]) else { return true }
        return signs.has(.outdated, reading.series, from: reading.storedAt, to: end)
    }

    private func isCalledShifted(_ reading: Reading, from truth: SimulatedEdge.Truth, by error: Int) -> Bool {
        guard let shift = seemingQueue.shifts[reading.value], reading.seconds < truth.from, error <= shift else {
            return false
        }
        let end = seemingQueue.proof(after: reading.storedAt).map(signs.deadline) ?? .max
        return reading.marks[.shifted] != nil
            && signs.hasSpan(around: reading.seconds...truth.from, reading.series, from: reading.storedAt, to: end)
    }

    /// A value that is not stored needs a sign on its own device, once its message or a later one has arrived.
    private func findMissing(of truths: [SimulatedEdge.Truth], isHarmless: Bool, _ verdict: inout Verdict) {
        let stored = Set(readings.map(\.value))
        // A strike is its own sign.
        let struck = stored.subtracting(readings.filter { !$0.isStruck }.map(\.value))
        verdict.counts["missingByStrike"] = struck.count
        // A restart with other aliases at the next birth gives the same messages as a birth that the restart has hidden.
        for reading in readings where isHarmless && struck.contains(reading.value) {
            if evidence.around(reading.place, of: reading.series, stored: stored)?.movesAliases == true { continue }
            verdict.faults.append("at \(reading.storedAt): all readings of a value of \(reading.series) are struck")
        }
        if isHarmless { verdict.counts["struckAfterHarmlessRestart"] = struck.count }
        for message in sent {
            let missing = message.values.filter { !stored.contains($0) }
            guard let series = missing.first.map({ truths[$0].series }) else { continue }
            verdict.counts["missing", default: 0] += missing.count
            let end = deadline(after: [message]) ?? deadline(after: sent[message.number...])
            if !isHarmless, signs.has(.missing, series, from: message.at, to: end ?? .max) { continue }
            verdict.faults.append("\(series), sent at \(message.at), is missing without a sign")
        }
    }
}
