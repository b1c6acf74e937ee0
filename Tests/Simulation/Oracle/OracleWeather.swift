import Telemetry

/// What will go wrong in the flock, in true seconds since the start.
struct OracleWeather {
    enum Trouble: Hashable {
        case storeAway
        /// Readings reach the store late, and its answers are slow.
        case storeLags
        case repliesLost
        /// The owner crashes, and the next one starts from the store at the end of the period.
        case ownerDown
        /// The owner lives, but no call reaches it, so readings are stored unscored.
        case ownerCutOff
        case handOver
        case senderDown
        /// A second node takes itself for the sender too. At the end either stays.
        case twoSenders
        case feedDrops
        case feedLags
        /// The wall clock is wrong by this many seconds.
        case clock(Int)
    }

    struct Period {
        let trouble: Trouble
        let span: Range<Int>
    }

    /// By how many seconds a lagging store or feed is behind.
    static let lag = 20

    private(set) var periods: [Period] = []
    /// The true time at the start: half an hour before the night begins or ends.
    let origin: Instant

    init(seed: UInt64, periods given: [Period]? = nil) {
        var random = SeededGenerator(seed: seed)
        let start = 20_800 * 86_400 + random.pick([5, 21]) * 3_600 + 1_800
        origin = Instant(microseconds: OracleWorld.micro(start))
        periods = given ?? []
        guard given == nil, !random.oneIn(5) else { return }
        let kinds: [(Trouble, longest: Int)] = [
            (.storeAway, 600), (.storeLags, 300), (.repliesLost, 300), (.ownerDown, 90), (.ownerCutOff, 90),
            (.handOver, 4), (.senderDown, 200), (.twoSenders, 120), (.feedDrops, 300), (.feedLags, 200),
        ]
        var at = 0
        for _ in 0...random.draw(below: 8) {
            // Troubles come together more often than chance would have it.
            at = at > 0 && at < 2_900 && random.oneIn(2) ? at + random.even(in: 0..<100) : random.even(in: 400..<3_000)
            let (trouble, longest) = random.pick(kinds)
            add(trouble, at, for: random.even(in: 2..<longest))
        }
        at = random.even(in: 400..<2_400)
        let isPowerCut = random.oneIn(3)
        if isPowerCut {
            for trouble in [Trouble.ownerDown, .senderDown] { add(trouble, at, for: 10) }
            add(.storeAway, at, for: random.even(in: 10..<900))
        }
        guard random.oneIn(3) else { return }
        let error = random.pick(isPowerCut ? [-86_400, 10 - start - at] : [-3_600, -86_400, 3_600, 86_400])
        let isCorrected = error < -86_400 || !random.oneIn(3)
        add(.clock(error), at, for: isCorrected ? random.even(in: 60..<1_200) : OracleWorld.end)
    }

    /// Periods of one kind that touch become one.
    private mutating func add(_ trouble: Trouble, _ at: Int, for length: Int) {
        var span = at..<at + length
        while let index = periods.firstIndex(where: { $0.trouble == trouble && $0.span.touches(span) }) {
            let other = periods.remove(at: index).span
            span = min(span.lowerBound, other.lowerBound)..<max(span.upperBound, other.upperBound)
        }
        periods.append(Period(trouble: trouble, span: span))
    }

    func has(_ trouble: Trouble, at time: Int) -> Bool {
        periods.contains { $0.span.contains(time) && $0.trouble == trouble }
    }

    func spans(of troubles: Trouble...) -> [Range<Int>] {
        periods.filter { troubles.contains($0.trouble) }.map(\.span)
    }

    func trueTime(_ time: Int) -> Instant { origin.advanced(byMicroseconds: OracleWorld.micro(time)) }

    func wall(_ time: Int) -> Instant {
        for period in periods where period.span.contains(time) {
            if case .clock(let error) = period.trouble { return trueTime(time + error) }
        }
        return trueTime(time)
    }

    /// Whether the flock's clock is so far behind that true timestamps seem to lie in the future.
    func refusesTimestamps(at time: Int) -> Bool { wall(time) < trueTime(time) }

    var clockSteps: [Int] {
        periods.flatMap { if case .clock = $0.trouble { [$0.span.lowerBound, $0.span.upperBound] } else { [Int]() } }
    }

    /// The time since which the flock has worked. A wrong clock counts as trouble only when it steps.
    func wellSince(_ time: Int) -> Int {
        periods.reduce(0) { since, period in
            guard period.span.lowerBound <= time else { return since }
            if case .clock = period.trouble, period.span.contains(time) { return max(since, period.span.lowerBound) }
            return max(since, min(time, period.span.upperBound))
        }
    }

    /// The first time from `time` on at which the store has had all readings for this many seconds.
    func storeSettled(from time: Int, for length: Int) -> Int {
        var time = time
        while let span = spans(of: .storeAway, .storeLags).first(where: { $0.overlaps(time..<time + length) }) {
            time = span.upperBound
        }
        return time + length
    }

    /// The periods whose readings no owner scored, or whose state died with an owner before the store had it.
    var losses: [Range<Int>] {
        let crashes = spans(of: .ownerDown).map { down in
            var from = down.lowerBound - OracleWorld.flushEvery
            while let away = spans(of: .storeAway).first(where: {
                $0.overlaps(from..<down.lowerBound + 1) && $0.lowerBound - OracleWorld.flushEvery < from
            }) {
                from = away.lowerBound - OracleWorld.flushEvery
            }
            return from..<down.upperBound
        }
        return crashes + spans(of: .ownerCutOff)
    }
}

extension Range<Int> {
    func touches(_ other: Self) -> Bool { lowerBound <= other.upperBound && other.lowerBound <= upperBound }
}
