import Detection
import Telemetry

/// What an owner keeps while a series receives history (docs/send/history.md). It is neither stored nor handed over.
///
/// History that is older than the series' newest reading teaches a second detector. It is thus compared with its own
/// past, and today's detector stays as it is. A series that is still new adopts the second detector afterwards.
struct SeriesPast: Hashable, Sendable {
    /// An import is over after a pause of this many microseconds.
    static let overAfter: Int64 = 10_000_000
    /// A busy node makes the sender pause for longer, so the second detector stays for this many microseconds.
    static let keptFor: Int64 = 600_000_000
    /// History that ended longer ago says too little about today to be adopted: 30 days.
    static let adoptedAgeMax: Int64 = 2_592_000_000_000
    /// Readings whose age stays within `lagJitter` for `lagSteadyFor` come from a live device with a slow clock.
    static let lagJitter: Int64 = 300_000_000
    static let lagSteadyFor: Int64 = 900_000_000

    @IndirectOptional private var detector: DetectorState?
    /// The newest reading that `detector` has learned.
    private var newest = Instant.distantPast
    private var receivedAt = Instant.distantPast
    /// Whether the series has had its chance to adopt `detector`.
    private var wasOffered = false
    /// The age at receipt that readings have had since `lagSince`, in microseconds.
    private var lag: Int64 = 0
    private var lagSince = Instant.distantFuture
    /// The rhythm of the timestamps of the history that was newer than the series' newest reading.
    var rhythm = Rhythm()

    /// Scores history that is older than the series' newest reading.
    mutating func replay(_ reading: SeriesState.Arrival, of series: Series, _ models: inout ModelRegistry) -> Verdict {
        // Another import starts from an earlier time.
        if reading.time < newest, isOver(at: reading.receivedAt) { (detector, newest) = (nil, .distantPast) }
        var state = detector.take() ?? DetectorState()
        let verdict = state.verdict(on: reading, of: series, isLate: reading.time <= newest, &models)
        detector = state
        newest = max(newest, reading.time)
        (receivedAt, wasOffered) = (reading.receivedAt, false)
        return verdict
    }

    /// Whether old readings keep arriving at the pace of their timestamps. An import catches up much faster.
    mutating func isOfSlowClock(_ reading: SeriesState.Arrival) -> Bool {
        let age = max(0, reading.receivedAt.microseconds(since: reading.time))
        if abs(age - lag) > Self.lagJitter { (lag, lagSince) = (age, reading.receivedAt) }
        return reading.receivedAt.microseconds(since: lagSince) >= Self.lagSteadyFor
    }

    func isOver(at now: Instant) -> Bool { now.microseconds(since: receivedAt) >= Self.overAfter }

    /// What stays of an import that seems over, in case it goes on.
    func remainder(at now: Instant) -> SeriesPast? {
        guard _detector.hasValue, now.microseconds(since: receivedAt) < Self.keptFor else { return nil }
        var kept = self
        (kept.wasOffered, kept.rhythm, kept.lag, kept.lagSince) = (true, Rhythm(), 0, .distantFuture)
        return kept
    }

    /// The detector that history taught, if it knows more than today's and agrees with what that has seen.
    /// - Parameter reading: The first live reading after the import.
    func successor(of today: DetectorState, for reading: SeriesState.Arrival) -> DetectorState? {
        guard !wasOffered, let detector, reading.time.microseconds(since: newest) <= Self.adoptedAgeMax,
            detector.supersedes(today)
        else { return nil }
        return detector
    }
}
