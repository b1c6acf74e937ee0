import Detection
import Telemetry

/// Which limits a series breaks, and since when.
struct LimitWatch: Hashable, Sendable {
    private struct Breach: Hashable, Sendable {
        let limit: String
        var since: Instant
        /// Whether the breach has lasted long enough to be reported.
        var isTold = false
        var isAbove = false
    }

    private struct Dormant: Hashable, Sendable {
        var breaches: [Breach] = []
        var until = Instant.distantFuture
    }

    /// At most one breach per limit. Empty for nearly all series.
    private var breaches: [Breach] = []
    /// The values beyond a limit that does not apply now, and when the first of those limits does again. Neither is saved.
    @IndirectOptional private var dormant: Dormant?

    /// Maximum breaches tracked per series. The most severe are kept.
    static let countMax = 8

    init() {}

    private init(breaches: [Breach]) { self.breaches = breaches }

    /// Only a change of what is saved counts as a change.
    static func == (one: LimitWatch, other: LimitWatch) -> Bool { one.breaches == other.breaches }
    func hash(into hasher: inout Hasher) { hasher.combine(breaches) }

    var isBreached: Bool { !breaches.isEmpty }
    /// Whether the value is beyond a limit, even if that does not apply now.
    var isBeyond: Bool { isBreached || _dormant.hasValue }

    /// Whether the value with this verdict has been reported as a fault, and its limit has begun to rest since. Its alarm is
    /// then over, so a second record of that reading would ring again.
    func rests(after verdict: Verdict) -> Bool {
        _dormant.hasValue && !isBreached && verdict.result == .anomaly && verdict.priority != nil
    }

    /// The time from which stored readings may show a fault that nobody has heard of, given that of the newest.
    func untold(from time: Instant, _ verdict: Verdict) -> Instant {
        time.advanced(byMicroseconds: rests(after: verdict) ? 1 : 0)
    }

    /// A limit that has been broken for longer than its `for`.
    struct Broken: Hashable, Sendable {
        let limit: AlarmLimit
        /// The time of the reading that broke it.
        let since: Instant
        /// Whether the `for` ran out just now.
        var isNew: Bool
        /// See `AnomalyEpisode.otherSince`.
        var otherSince: Instant?
    }

    /// Checks a value of a series against its limits.
    /// - Parameters:
    ///   - until: The time up to which the value has held. A value holds until the next reading.
    ///   - limits: The limits, most severe first.
    ///   - usual: The series' typical level and spread, for limits without explicit hysteresis.
    ///   - isTimer: Whether the value is the present one, and will be checked again.
    /// - Returns: The most severe broken limit. Of equals, one whose `for` has just run out comes first.
    mutating func take(
        _ value: Double, at time: Instant, until: Instant, _ limits: [AlarmLimit], usual: (mean: Double, width: Double),
        isTimer: Bool = false
    ) -> Broken? {
        var left: [Breach] = []
        var gravest: Broken?
        let resting = _dormant.hasValue ? dormant.take()?.breaches ?? [] : []
        for limit in limits where left.count < Self.countMax {
            let isAbove = limit.isAbove(value)
            let known = breaches.first { $0.limit == limit.id && ($0.isAbove == isAbove || limit.holds(value)) }
            var breach =
                known ?? resting.first { $0.limit == limit.id && $0.isAbove == isAbove }
                ?? Breach(limit: limit.id, since: time, isAbove: isAbove)
            if breach.isTold ? limit.isBack(value, fromAbove: breach.isAbove, usual: usual) : limit.holds(value) {
                continue
            }
            guard !limit.canRest || confine(&breach, of: limit, to: value, at: time, until: until) else { continue }
            let wasTold = breach.isTold
            let waits = limit.canRest && limit.rests?.isUndecided(at: isTimer ? .distantFuture : time) == true
            // Late readings may come newest first.
            if !waits, until.microseconds(since: breach.since).magnitude >= limit.patience { breach.isTold = true }
            let isFurther = !wasTold && gravest?.isNew == false && gravest?.limit.priority == limit.priority
            if breach.isTold, gravest == nil || isFurther {
                gravest = Broken(limit: limit, since: breach.since <= until ? breach.since : time, isNew: !wasTold)
            }
            left.append(breach)
        }
        breaches = left
        if let since = gravest?.since { gravest?.otherSince = left.lazy.map(\.since).filter { $0 < since }.min() }
        return gravest
    }

    /// Passes a reported breach on to a new limit that finds the same fault, so that a swap is like an edit and no news.
    /// - Parameter verdict: That on `value`.
    mutating func passOn(_ verdict: Verdict, of value: Double, to limits: [AlarmLimit]) {
        guard isBreached, let told = verdict.finding, told.limitID != nil,
            let breach = breaches.first(where: { one in
                one.isTold && (one.limit == told.limitID || !limits.contains { $0.id == one.limit })
            })
        else { return }
        for limit in limits where limit.priority == told.priority && !limit.holds(value) {
            guard !(breaches + (dormant?.breaches ?? [])).contains(where: { $0.limit == limit.id }),
                case let own = limit.finding(value), own.bound == told.bound, own.phrase == told.phrase
            else { continue }
            breaches.append(Breach(limit: limit.id, since: breach.since, isTold: true, isAbove: limit.isAbove(value)))
        }
    }

    /// Cuts a breach down to the time for which its limit has applied without a rest.
    /// - Returns: false if nothing is left of it.
    private mutating func confine(
        _ breach: inout Breach, of limit: AlarmLimit, to value: Double, at time: Instant, until: Instant
    ) -> Bool {
        let times = min(breach.since, until)...max(breach.since, until)
        guard let rests = limit.rests?.spans(around: times).touching(times), let last = rests.last else { return true }
        guard !limit.holds(value) else { return false }
        breach.isTold = false
        guard let present = rests.first(where: { $0.contains(until) }) else {
            breach.since = breach.since <= until ? last.upperBound : time
            return true
        }
        // The limit may get a cue that knows nothing of this rest, and its `for` must then start anew.
        breach.since = until
        let others = dormant ?? Dormant()
        dormant = Dormant(breaches: others.breaches + [breach], until: min(others.until, present.upperBound))
        return false
    }

    /// The mildest limit that the last value is beyond.
    func mildest(of limits: [AlarmLimit]) -> Broken? {
        guard let breach = breaches.last else { return nil }
        return limits.first { $0.id == breach.limit }.map { Broken(limit: $0, since: breach.since, isNew: false) }
    }

    /// The limit whose `for` runs out while a value holds until just before the next reading.
    mutating func hold(
        _ value: Double, from time: Instant, until next: Instant, _ limits: [AlarmLimit],
        usual: (mean: Double, width: Double)
    ) -> Broken? {
        // A `for` may run out between two rests.
        let span = time...max(time, next)
        let starts = limits.flatMap { $0.rests?.spans(around: span).touching(span).map(\.lowerBound) ?? [] }
        for end in starts.filter({ time < $0 }).sorted() + [next] {
            let broken = take(value, at: time, until: max(time, end.advanced(byMicroseconds: -1)), limits, usual: usual)
            if broken?.isNew == true { return broken }
        }
        return nil
    }

    /// When the next `for` runs out or begins, if the value holds.
    func nextDue(_ limits: [AlarmLimit]) -> Instant? {
        let due = breaches.lazy.filter { !$0.isTold }.compactMap { breach in
            limits.first { $0.id == breach.limit }.map { breach.since.advanced(byMicroseconds: $0.patience) }
        }.min()
        guard _dormant.hasValue, let end = dormant?.until, end < due ?? .distantFuture else { return due }
        return end
    }

    /// Has each breach reported again.
    mutating func markUntold() { for index in breaches.indices { breaches[index].isTold = false } }

    /// Follows a step of the clock, in microseconds.
    mutating func shift(by step: Int64) {
        dormant = nil
        for index in breaches.indices { breaches[index].since = breaches[index].since.advanced(byMicroseconds: step) }
    }
}

/// Compares the breaches that an owner has seen with those in stored readings.
extension LimitWatch {
    /// A breach by its limit and its start.
    struct Run: Hashable, Sendable {
        let limit: String
        let since: Instant
    }

    var runs: [Run] { breaches.map { Run(limit: $0.limit, since: $0.since) } }

    var since: Instant? { breaches.lazy.map(\.since).min() }

    /// The earliest start of a breach whose `for` still runs.
    var waitingSince: Instant? { breaches.lazy.filter { !$0.isTold }.map(\.since).min() }

    var isTold: Bool { breaches.contains(where: \.isTold) }

    func continues(_ earlier: LimitWatch) -> Bool { runs.contains(where: earlier.runs.contains) }

    var told: LimitWatch { LimitWatch(breaches: breaches.filter(\.isTold)) }

    func begun(by time: Instant) -> LimitWatch { LimitWatch(breaches: breaches.filter { $0.since <= time }) }

    /// Adds the breaches of a later time whose `for` already ran at this one.
    mutating func add(waitingIn later: LimitWatch, by time: Instant) {
        let new = later.begun(by: time).breaches.filter { one in
            !one.isTold && !breaches.contains { $0.limit == one.limit }
        }
        breaches += new.prefix(Self.countMax - breaches.count)
    }

    /// Takes the start of each breach that also lasts in `other`, if that is earlier or sure.
    /// - Parameter seenThrough: The time of the last reading that `other` has checked.
    /// - Returns: The breaches of `other` that last here.
    mutating func adopt(from other: LimitWatch, seenThrough: Instant, isSure: Bool = false) -> [Run] {
        breaches.indices.compactMap { index in
            let own = breaches[index]
            guard own.since <= seenThrough,
                let same = other.breaches.first(where: { $0.limit == own.limit && $0.isAbove == own.isAbove })
            else { return nil }
            breaches[index].since = isSure && own.isTold ? same.since : min(own.since, same.since)
            return Run(limit: own.limit, since: same.since)
        }
    }

    /// Lets the `for` of each breach that had begun by a time, and also lasts in `other`, be over at `time`.
    /// - Returns: The breaches of `other` that last here.
    mutating func runOut(continuing other: LimitWatch, _ limits: [AlarmLimit], begunBy: Instant, at time: Instant)
        -> [Run]
    {
        var moved = other
        for (index, breach) in other.breaches.enumerated() {
            let patience = limits.first { $0.id == breach.limit }?.patience ?? 0
            moved.breaches[index].since = time.advanced(byMicroseconds: -patience)
        }
        let lasting = adopt(from: moved, seenThrough: begunBy).map(\.limit)
        return other.runs.filter { lasting.contains($0.limit) }
    }

    func adding(_ marks: [Run]) -> LimitWatch {
        LimitWatch(
            breaches: Array((breaches + marks.map { Breach(limit: $0.limit, since: $0.since) }).prefix(Self.countMax)))
    }

    mutating func remove(_ limits: [String]) -> [Run] {
        defer { breaches.removeAll { limits.contains($0.limit) } }
        return runs.filter { limits.contains($0.limit) }
    }
}

extension LimitWatch {
    static let encodedCountMax = 1 + countMax * (1 + AlarmLimit.idBytesMax + 9)

    func encoded() -> [UInt8] {
        guard !breaches.isEmpty else { return [] }
        var bytes = [UInt8(breaches.count)]
        for breach in breaches {
            bytes.append(UInt8(breach.limit.utf8.count))
            bytes += Array(breach.limit.utf8)
            bytes += withUnsafeBytes(of: breach.since.microseconds.littleEndian) { Array($0) }
            bytes.append((breach.isTold ? 1 : 0) | (breach.isAbove ? 2 : 0))
        }
        return bytes
    }

    /// - Returns: nil if the bytes are not a valid encoding.
    init?(decoding bytes: some Collection<UInt8>) {
        var rest = Array(bytes)[...]
        guard let count = rest.popFirst(), count <= Self.countMax else { return nil }
        for _ in 0..<count {
            guard let length = rest.popFirst(), rest.count >= Int(length) + 9,
                let limit = String(validating: rest.prefix(Int(length)), as: UTF8.self)
            else { return nil }
            rest = rest.dropFirst(Int(length))
            let time = rest.prefix(8).reversed().reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
            let flags = rest[rest.startIndex + 8]
            rest = rest.dropFirst(9)
            breaches.append(
                Breach(
                    limit: limit, since: Instant(microseconds: Int64(bitPattern: time)), isTold: flags & 1 != 0,
                    isAbove: flags & 2 != 0))
        }
        guard rest.isEmpty else { return nil }
    }
}

extension [AlarmLimit] {
    package func areBroken(by value: Double) -> Bool { contains { !$0.holds(value) } }

    /// Whether a value is beyond a limit that does not apply at its time.
    func excuse(_ value: Double, at time: Instant) -> Bool {
        contains { $0.canRest && !$0.holds(value) && !$0.applies(at: time) }
    }
}
