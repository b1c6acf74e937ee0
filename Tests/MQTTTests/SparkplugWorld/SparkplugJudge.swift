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
        let excuse: Excuse?

        var seconds: Int { Int(time / 1_000_000) - SimulatedEdge.start }
    }

    private var sent: [SimulatedEdge.Sent] = []
    private var hidden: [SimulatedEdge.Sent] = []
    private var arrivals: [Int: Int] = [:]
    private var last: SimulatedEdge.Sent?
    private var readings: [Reading] = []
    private var signs: [Int] = []
    private var excuse: Excuse?
    /// The clock of the last prompt message, and since and until when such messages have shown it.
    private var shown: (lead: Int, since: Int, until: Int)?
    private var (hasCrashed, hasSession, isBirthUnseen) = (false, true, false)

    mutating func note(_ message: SimulatedEdge.Sent, isHidden: Bool) {
        sent.append(message)
        if isHidden { hidden.append(message) }
    }

    mutating func noteReturn(fromCrash: Bool, hasSession: Bool) {
        (hasCrashed, self.hasSession) = (hasCrashed || fromCrash, self.hasSession && hasSession)
    }

    mutating func noteArrival(of message: SimulatedEdge.Sent, at now: Int) {
        arrivals[message.number] = arrivals[message.number] ?? now
        hidden.removeAll { $0.number <= message.number }
        if message.isOfSession {
            isBirthUnseen = false
        } else if let last, let before = last.seq, let seq = message.seq, hasSession, message.number > last.number + 1,
            seq == before &+ 1 || hasCrashed && seq > before,
            sent[last.number..<message.number - 1].contains(where: \.isBirth)
        {
            isBirthUnseen = true
        }
        let isPrompt = now - message.at <= 1
        if isPrompt { shown = (message.clockLead, shown?.lead == message.clockLead ? shown?.since ?? now : now, now) }
        let isKnown = shown.map {
            $0.lead == message.clockLead && ($0.until - $0.since >= 60 || $0.since == 0 && $0.lead == 0)
        }
        excuse = isBirthUnseen ? .unseenBirth : !isPrompt && isKnown != true ? .unseenClock : nil
        (last, hasCrashed, hasSession) = (message, false, true)
    }

    mutating func note(_ values: PayloadValues, at now: Int) {
        if values.unstored.entries.contains(where: { $0.outcome != .dropped && !$0.reason.contains("quality") }) {
            signs.append(now)
        }
        for sample in values.samples where sample.series.metric.text != "sparkplug_online" {
            readings.append(
                Reading(
                    series: "\(sample.series.device) \(sample.series.metric)", value: Int(sample.value),
                    time: sample.time?.microseconds ?? 0, storedAt: now, hiddenSince: hidden.first?.at, excuse: excuse))
        }
    }

    func verdict(on edge: SimulatedEdge, isHarmless: Bool, isClockRight: Bool) -> Verdict {
        var verdict = Verdict(counts: ["readings": readings.count, "values": edge.truths.count])
        // The clock's tolerance and the age of a scan come on top of the half minute.
        let slack = isClockRight ? 12 : 37
        for reading in readings {
            let truth = edge.truths[reading.value]
            let isNamed = truth.series == reading.series
            if isNamed, (truth.from - slack...truth.until + slack).contains(reading.seconds) { continue }
            let isUnseen = isNamed && reading.seconds > truth.until && reading.hiddenSince ?? .max <= truth.until
            if let excuse = isUnseen ? .unseenChange : reading.excuse, isNamed || excuse == .unseenBirth {
                verdict.counts[excuse.rawValue, default: 0] += 1
            } else {
                verdict.faults.append(
                    "at \(reading.storedAt): \(reading.series) is stored for \(reading.seconds) with \(truth)")
            }
        }
        findMissing(isHarmless: isHarmless, &verdict)
        for (series, value) in edge.present where !isBirthUnseen {
            let newest = readings.filter { $0.series == series }.max { $0.time < $1.time }
            if let newest, newest.seconds >= edge.now - 60 {
                if newest.value != value, hidden.isEmpty { verdict.faults.append("\(series) ends with an old value") }
            } else if isHarmless || signs.last ?? -1 < edge.truths[value].from {
                verdict.faults.append("\(series) has stopped")
            }
        }
        return verdict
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
