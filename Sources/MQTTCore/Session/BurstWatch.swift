import Telemetry

/// Does the job of `CopyWatch` for a broker without subscription identifiers, where a copy looks like a repeated value.
///
/// A burst is a run of equal messages on one topic. Leaving some of them out changes neither the order of a topic's values nor
/// its last one. The lengths of bursts show whether the broker sends copies at all (docs/develop/decisions/0034).
struct BurstWatch: Sendable {
    private struct Burst {
        let topic: UInt64
        let content: UInt64
        var time: Moment
        /// The number of filters that match the topic; nil until it is needed.
        var filters: Int?
        /// Whether its length has yet to count as evidence.
        var isProbe: Bool
        var count = 1
        /// Those of its messages that were taken for copies on trial.
        var withheld = 0
    }

    /// A longer pause ends a burst, in microseconds.
    private static let apartMax: Int64 = 200_000
    /// Matching all filters takes time, so only so many bursts are examined in each `apartMax`.
    private static let examinedMax = 64
    /// The highest `evidence`, and what it loses by a burst that copies cannot explain.
    private static let proofsCount = 8
    private static let evidenceMin = -1_000

    private var recent: [Burst] = []
    /// A burst of one message for each filter adds one. While it is negative, no message counts as a copy.
    private var evidence = 0
    private var examined = (count: 0, until: Moment(microseconds: .min))
    /// A connection can end between two copies, so the first message of the next may be the second of them.
    private var isFirst = true

    /// Leaves out a time in which the node did not read, as while its log was full. That can fall between two copies.
    mutating func skip(_ microseconds: Int64) {
        guard evidence > 0 else { return }
        for index in recent.indices { recent[index].time = recent[index].time.advanced(byMicroseconds: microseconds) }
    }

    mutating func noteClosing() {
        isFirst = true
        for index in recent.indices { recent[index].isProbe = false }
    }

    /// - Parameters:
    ///   - topic: a hash of the topic.
    ///   - content: a hash of topic and payload.
    ///   - isLive: false for a retained or redelivered message, whose copies need not come with it.
    ///   - filters: counts the filters that match the topic.
    /// - Returns: how often to read the message: not at all if it is a copy, and more than once if earlier ones were none.
    mutating func take(topic: UInt64, content: UInt64, isLive: Bool, at now: Moment, filters: () -> Int) -> Int {
        let last = recent.lastIndex { $0.topic == topic }
        var goesOn = false
        for index in recent.indices {
            let isNear = now <= recent[index].time.advanced(byMicroseconds: Self.apartMax)
            if index == last { goesOn = isNear && recent[index].content == content }
            if !isNear || (index == last && !goesOn) { weigh(at: index) }
        }
        if let last, goesOn { return lengthen(at: last, at: now, filters: recent[last].filters ?? filters()) }
        if recent.count == CopyWatch.recentMax {
            weigh(at: 0)
            recent.removeFirst()
        }
        let count = isLive && mayExamine(at: now) ? filters() : nil
        recent.append(Burst(topic: topic, content: content, time: now, filters: count, isProbe: count != nil))
        return 1
    }

    private mutating func lengthen(at index: Int, at now: Moment, filters: Int) -> Int {
        (recent[index].time, recent[index].filters) = (now, filters)
        recent[index].count += 1
        guard filters > 1, evidence >= 0, recent[index].count <= filters || evidence == Self.proofsCount else {
            return 1 + exchange(&recent[index].withheld, with: 0)
        }
        if evidence == Self.proofsCount { return (recent[index].count - 1).isMultiple(of: filters) ? 1 : 0 }
        recent[index].withheld += 1
        return 0
    }

    private mutating func weigh(at index: Int) {
        guard exchange(&recent[index].isProbe, with: false), let filters = recent[index].filters, filters > 1 else {
            return
        }
        let mayBeRest = exchange(&isFirst, with: false)
        if recent[index].count == filters {
            evidence = min(evidence + 1, Self.proofsCount)
        } else if !recent[index].count.isMultiple(of: filters), !mayBeRest {
            evidence = max(min(evidence, 0) - Self.proofsCount, Self.evidenceMin)
        }
    }

    private mutating func mayExamine(at now: Moment) -> Bool {
        if examined.until <= now { examined = (0, now.advanced(byMicroseconds: Self.apartMax)) }
        examined.count += 1
        return examined.count <= Self.examinedMax
    }
}
