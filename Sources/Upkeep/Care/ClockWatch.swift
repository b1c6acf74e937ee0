package import Ports
package import Telemetry

/// Finds a wrong wall clock: by its jumps, by what the store has seen, and by other clocks. Times are in microseconds.
package struct ClockWatch: Sendable {
    /// The state in which the clock was last believed.
    private struct Base {
        /// The wall clock's lead over the monotonic one.
        let offset: Int64
        let isSynchronised: Bool
        let isBehind: Bool
        let at: Moment
    }

    /// Two clocks that are this far apart disagree.
    package static let apartMax: Int64 = 60_000_000
    /// A smaller jump, or a smaller lag behind the store, refuses no reading.
    private static let harmless = Alert.aheadMax
    /// After this time, a jump is taken for a correction.
    private static let believedAfter: Int64 = 86_400_000_000
    /// For how long refused readings, and a comparison with another clock, count.
    private static let refusalKept: Int64 = 600_000_000
    private static let comparisonKept: Int64 = 30_000_000
    private static let patience: Int64 = 20_000_000
    private static let advice: Wording = "Turn on the machine's time service with 'timedatectl set-ntp true'"

    private var base: Base?
    private var steady: (time: Instant, at: Moment)?
    private var others: [Wording: (lead: Int64, at: Moment)] = [:]
    private var refusedAt: Moment?

    package init() {}

    package mutating func take(_ clocks: StoreClocks, now: Moment, at time: Instant) {
        steady = clocks.steady.map { ($0, now) }
        compare(with: "the database server", clocks.time, now: now, at: time)
    }

    package mutating func compare(with name: Wording, _ theirs: Instant, now: Moment, at time: Instant) {
        others[name] = (theirs.microseconds(since: time), now)
    }

    /// How far the clock is behind a time that the store has seen; nil unless it is, and no time service vouches for it.
    private func lag(isSynchronised: Bool, now: Moment, at time: Instant) -> Int64? {
        guard !isSynchronised, let steady else { return nil }
        let lag = steady.time.advanced(byMicroseconds: now.microseconds(since: steady.at)).microseconds(since: time)
        return lag > Self.apartMax ? lag : nil
    }

    /// See `CareService.isToBlameForFutureTimes`.
    package mutating func isToBlame(isSynchronised: Bool, now: Moment, at time: Instant) -> Bool {
        guard lag(isSynchronised: isSynchronised, now: now, at: time) != nil else { return false }
        refusedAt = now
        return true
    }

    /// - Parameter now: by a monotonic clock that includes suspension.
    package mutating func look(node: String, isSynchronised: Bool, now: Moment, at time: Instant) -> Trouble? {
        others = others.filter { now.microseconds(since: $0.value.at) < Self.comparisonKept }
        let lag = lag(isSynchronised: isSynchronised, now: now, at: time)
        let jump = jump(
            to: Base(
                offset: time.microseconds &- now.microseconds, isSynchronised: isSynchronised, isBehind: lag != nil,
                at: now))
        let refuses = refusedAt.map { now.microseconds(since: $0) < Self.refusalKept } ?? false
        func trouble(_ words: Wording, offBy error: Int64, halts: Bool = false) -> Trouble {
            var trouble = Trouble(
                .clock, halts ? .high : .medium, after: Self.patience, haltsWork: halts,
                "The clock of node \(node) \(words). \(Self.advice)")
            trouble.since = time.advanced(byMicroseconds: 0 &- error)
            return trouble
        }
        func span(_ difference: Int64) -> SpanText { SpanText(microseconds: Int64(clamping: difference.magnitude)) }
        if let lag, refuses || lag > Self.harmless {
            let effect: Wording = refuses ? ", so it refuses readings with the right time" : ""
            return trouble(
                "is at least \(span(lag)) behind and not synchronised\(apart: effect)", offBy: -lag, halts: refuses)
        }
        if let jump {
            let way: Wording = jump > 0 ? "ahead" : "back"
            let words: Wording = "jumped \(span(jump)) \(way); if the new time is right, this ends in a day"
            return trouble(words, offBy: jump)
        }
        let apart = others.filter { $0.value.lead.magnitude > Self.apartMax }
        return apart.min { $0.key.text(in: .english) < $1.key.text(in: .english) }.map { name, other in
            let way: Wording = other.lead > 0 ? "behind" : "ahead of"
            return trouble("is \(span(other.lead)) \(way) that of \(apart: name)", offBy: 0)
        }
    }

    /// - Returns: how far the clock has jumped, unless that was a correction.
    private mutating func jump(to present: Base) -> Int64? {
        if let base, case let jump = present.offset &- base.offset, jump.magnitude > Self.harmless,
            present.isSynchronised == false || base.isSynchronised, present.isBehind || !base.isBehind,
            present.at.microseconds(since: base.at) < Self.believedAfter
        {
            return jump
        }
        base = present
        return nil
    }
}
