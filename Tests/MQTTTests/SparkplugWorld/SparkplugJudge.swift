import Formats
import MQTTCore
import Telemetry

/// Compares what a reader has stored with the true state of the edge node. It sees nothing of the reader's own state.
struct SparkplugJudge {
    /// The reasons for which a reader gets the same messages as from an edge node for which the reading is true.
    enum Excuse: String {
        /// A change is lost or stuck before the broker, and no later message has come.
        case unseenChange
        /// The clock has changed since the last prompt messages, and this one was delayed too.
        case unseenClock
        /// A birth is missing, and `seq` goes on as if it were not.
        case unseenBirth
        /// A birth is missing just where a crashed reader may have read on, and the next message seems to have been queued.
        case birthInCrash
    }

    struct Verdict {
        var faults: [String] = []
        var counts: [String: Int] = [:]
    }

    private struct Reading {
        let series: String
        let value: Int
        let time: Int64
        let storedAt: Int
        /// When the oldest message was sent that the reader cannot know to be missing.
        let hiddenSince: Int?
        let missedBirth: Excuse?
        /// By how much the clock has changed unseen.
        let clockChange: Int

        var seconds: Int { Int(time / 1_000_000) - SimulatedEdge.start }
    }

    /// By how many seconds a time may be off. The clock's tolerance and the age of a scan come on top of the half minute.
    private static let slack = (rightClock: 12, wrongClock: 37)

    private var sent: [SimulatedEdge.Sent] = []
    private var hidden: [SimulatedEdge.Sent] = []
    private var arrivals: [Int: Int] = [:]
    private var last: SimulatedEdge.Sent?
    private var readings: [Reading] = []
    /// The start of the minute in which a reader is hearing the edge node, and the whole minutes so far.
    private var hearingSince: Int?
    private var heardMinutes: [ClosedRange<Int>] = []
    private var signs: [Int] = []
    private var missedBirth: Excuse?
    private var clockChange = 0
    /// When the broker got the messages that the reader has not taken yet.
    private var atBroker: [Int: Int] = [:]
    /// The clock of the last prompt message, and since and until when such messages have shown it.
    private var shown: (lead: Int, since: Int, until: Int)?
    /// The clocks that a reader may believe in.
    private var leads: Set<Int> = [0]
    private var (hasCrashed, hasSession, hasReturned) = (false, true, false)

    mutating func note(_ message: SimulatedEdge.Sent, isHidden: Bool) {
        sent.append(message)
        if isHidden { hidden.append(message) }
    }

    mutating func noteAtBroker(_ message: SimulatedEdge.Sent, at now: Int) { atBroker[message.number] = now }

    mutating func noteAbsence() { hearingSince = nil }

    mutating func noteReturn(fromCrash: Bool, hasSession: Bool) {
        hasReturned = true
        if !hasSession { missedBirth = nil }
        (hasCrashed, self.hasSession) = (hasCrashed || fromCrash, self.hasSession && hasSession)
    }

    mutating func noteArrival(of message: SimulatedEdge.Sent, at now: Int) {
        arrivals[message.number] = arrivals[message.number] ?? now
        hearingSince = hearingSince ?? now
        hidden.removeAll { $0.number <= message.number }
        atBroker = atBroker.filter { $0.key > message.number }
        let seemsQueued = message.at < now || message.clockLead < shown?.lead ?? .min
        if message.isOfSession {
            missedBirth = nil
        } else if let last, let before = last.seq, let seq = message.seq, hasSession, message.number > last.number + 1,
            seq == before &+ 1 || hasCrashed && seq > before && seemsQueued,
            sent[last.number..<message.number - 1].contains(where: \.isBirth)
        {
            missedBirth = seq == before &+ 1 ? .unseenBirth : .birthInCrash
        }
        let isPrompt = now - message.at <= 1
        if isPrompt { shown = (message.clockLead, shown?.lead == message.clockLead ? shown?.since ?? now : now, now) }
        if let shown, shown.until - shown.since >= 60 { leads = [] }
        if let shown { leads.insert(shown.lead) }
        clockChange = isPrompt ? 0 : leads.map { abs($0 - message.clockLead) }.max() ?? 0
        (last, hasCrashed, hasSession, hasReturned) = (message, false, true, false)
    }

    mutating func note(_ values: PayloadValues, at now: Int) {
        if let since = hearingSince, now - since >= 60 {
            heardMinutes.append(since...now)
            hearingSince = now
        }
        // A note on the clock or on a quality does not say that a value is missing.
        let notes = values.unstored.entries.filter { $0.field != "timestamp" && !$0.reason.contains("quality") }
        if notes.contains(where: { $0.outcome != .dropped }) { signs.append(now) }
        // A reader knows that it was away, and could have taken what has long been at the broker.
        let isBlameless = !hasReturned && atBroker.values.allSatisfy { now - $0 <= Self.slack.rightClock }
        for sample in values.samples where sample.series.metric.text != "sparkplug_online" {
            readings.append(
                Reading(
                    series: "\(sample.series.device) \(sample.series.metric)", value: Int(sample.value),
                    time: sample.time?.microseconds ?? 0, storedAt: now,
                    hiddenSince: isBlameless ? hidden.first?.at : nil,
                    missedBirth: missedBirth, clockChange: clockChange))
        }
    }

    func verdict(on edge: SimulatedEdge, isHarmless: Bool, isClockRight: Bool) -> Verdict {
        var verdict = Verdict(counts: ["readings": readings.count, "values": edge.truths.count])
        let slack = isClockRight ? Self.slack.rightClock : Self.slack.wrongClock
        for reading in readings {
            let truth = edge.truths[reading.value]
            let isNamed = truth.series == reading.series
            let error = max(truth.from - reading.seconds, reading.seconds - truth.until) - slack
            if isNamed, error <= 0 { continue }
            let isUnseen = isNamed && reading.seconds > truth.until && reading.hiddenSince ?? .max <= truth.until
            let isShifted = isNamed && !isClockRight && error <= reading.clockChange
            // After a gap, nothing excuses an outdated value.
            let birth = isNamed && reading.missedBirth == .birthInCrash ? nil : reading.missedBirth
            if let excuse = isUnseen ? .unseenChange : isShifted ? .unseenClock : birth {
                verdict.counts[excuse.rawValue, default: 0] += 1
            } else {
                verdict.faults.append(
                    "at \(reading.storedAt): \(reading.series) is stored for \(reading.seconds) with \(truth)")
            }
        }
        findMissing(isHarmless: isHarmless, &verdict)
        if isHarmless { verdict.faults += pauses(of: edge.truths) }
        for (series, value) in edge.present where missedBirth == nil {
            let newest = readings.filter { $0.series == series }.max { $0.time < $1.time }
            if let newest, newest.seconds >= edge.now - 60 {
                if newest.value != value, hidden.isEmpty { verdict.faults.append("\(series) ends with an old value") }
            } else if isHarmless || signs.last ?? -1 < edge.truths[value].from {
                verdict.faults.append("\(series) has stopped")
            }
        }
        return verdict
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

    /// A value that is not stored needs a sign by the time at which the next message has waited its turn.
    private func findMissing(isHarmless: Bool, _ verdict: inout Verdict) {
        let stored = Set(readings.map(\.value))
        for message in sent {
            let missing = message.values.count { !stored.contains($0) }
            guard missing > 0 else { continue }
            verdict.counts["missing", default: 0] += missing
            let later = sent[message.number...].lazy.filter { arrivals[$0.number] != nil }
            let deadline = later.dropFirst(8).first.flatMap { arrivals[$0.number] }.map { $0 + 10 } ?? .max
            if !isHarmless, signs.contains(where: { $0 >= message.at && $0 <= deadline }) { continue }
            // Nothing shows the loss of a session's last message.
            if !isHarmless, arrivals[message.number] == nil, later.first?.isOfSession ?? true {
                verdict.counts["lostAtTheEnd", default: 0] += missing
            } else {
                verdict.faults.append("the values that were sent at \(message.at) are missing without a sign")
            }
        }
    }
}
