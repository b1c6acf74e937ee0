import Ports
import Telemetry

/// What an owner notes about a watched series between its readings. Only its `VigilMark`s, `lateFaults` and the spans
/// of its `review` are stored and handed over.
struct Vigil: Hashable, Sendable {
    struct Receipt: Hashable, Sendable {
        let receivedAt: Instant
        let moment: Moment
    }

    /// How long the newest value had held at `heardAt`, in microseconds.
    var heldFor: Int64 = 0
    /// The series' own silence, once that is reported.
    @IndirectOptional var silence: Finding?
    /// When the series was last found to have ended (`NameCatalogue.hasEnded`).
    var restedAt: Moment?
    /// Whether a reading has come since then, which no formula can have given.
    var hasOutlivedEnd = false
    var late: LateRun?
    var lateFaults = LateFaults()
    @IndirectOptional var upload: LateUpload?
    @IndirectOptional var review: UploadReview?
    /// Whether the saved state lacks a span of late readings.
    var hasUnsavedSpan = false
    /// From an import's last reading to the first live one, for an hour. Imports have late verdicts too, but raise no alarm.
    var afterImport: ClosedRange<Instant>?
    /// Whether the last late reading was a sensor's error.
    var wasLateError = false
    /// The first late reading that may come from a node whose clock is behind.
    var behind: Receipt?
    /// The newest time before a clock went back. Stored readings up to then say nothing about the present.
    var timeBeforeStep: Instant?
    /// Whether the owner's own clock has shown that time to be of the future. The state then replaces a stored one.
    var hasStepped = false
    /// The owner's clock at the arrival of the newest reading, while there is a `timeBeforeStep`.
    private var arrivedAt: Instant?
    var clockLead = ClockLead()
    /// The last timestamp of a device's fast clock, until the corrected clock has passed it.
    private(set) var fastThrough: Instant?

    /// The time of a reading that has just been stored unscored, after the newest one and before `timeBeforeStep`.
    var missedBehind: Instant?
    /// Whether the newest value has replaced one of the same time that broke a limit.
    var isTied = false
    /// The time of the newest reading, if a person has struck that out. No formula takes it then.
    var struckAt: Instant?
    /// Whether the newest reading is a `Replacement`, or was found in the store, which may have it without a verdict.
    var isFound = false
    /// Whether the state is a saved one, and the store has not been asked yet for later readings.
    var mayBeOutdated = false
    /// The spans that wait to be compared with the store, the present one last.
    var rechecks: [Recheck] = []

    /// Drops what was noted about the reading before.
    mutating func take(_ reading: SeriesState.Arrival, after time: Instant?, _ now: Moment) {
        if late?.isOver(at: now) == true { late = nil }
        if upload?.isOver(at: reading.receivedAt) == true { upload = nil }
        lateFaults.forget(before: reading.time.advanced(byMicroseconds: -ReadingBatch.bufferedAgeMax))
        if reading.time.microseconds(since: afterImport?.upperBound ?? reading.time) > AnomalyEpisode.gapMax {
            afterImport = nil
        }
        hasOutlivedEnd = hasOutlivedEnd || restedAt != nil
        (heldFor, silence, behind, missedBehind, restedAt, isTied, isFound) = (0, nil, nil, nil, nil, false, false)
        (struckAt, mayBeOutdated) = (nil, false)
        arrivedAt = timeBeforeStep == nil ? nil : reading.arrivedAt
        let latest = max(time ?? .distantPast, fastThrough ?? .distantPast)
        fastThrough = latest > reading.time ? latest : nil
    }

    /// Adds a span to the present one.
    mutating func suspect(from: Instant, _ limits: LimitWatch, through: Instant, isMissed: Bool, lookBack: Int64) {
        let open = rechecks.last?.isBeforeStep == false ? rechecks.popLast() : nil
        var span = open ?? Recheck(from: from, limits: limits, through: through, firstSeen: through)
        if open == nil || from < span.from {
            (span.from, span.limits, span.lasting, span.lookBack) = (from, limits, [], lookBack)
        }
        span.limits.add(waitingIn: from > span.from ? limits : open?.limits ?? limits, by: span.from)
        // A backlog may still be on its way to the store.
        if isMissed, through <= span.through { span.stored = nil }
        span.extend(through: through, isBehindStep: timeBeforeStep ?? through > through)
        if isMissed { span.miss(from: from, limits) }
        rechecks.append(span)
    }

    /// A late reading may change the faults on both sides of it, so all of the present span counts as missed.
    /// - Parameter before: The last span before that reading.
    mutating func noteLate(after before: Recheck?) {
        if rechecks.last?.from != before?.from || before?.missedThrough == nil { hasUnsavedSpan = true }
        if let last = rechecks.indices.last { rechecks[last].judged = nil }
    }

    /// The true time of a reading from a clock that was behind and is right again. At the reading's own time, older
    /// readings would seem to end its fault.
    /// - Parameter heard: When it arrived, by the present clock.
    func corrected(_ time: Instant, heard: Instant) -> Instant? {
        timeBeforeStep.flatMap { max(time, arrivedAt ?? time) < $0 && $0 < heard ? heard : nil }
    }

    /// The time from a reading's arrival until its `for` runs out.
    /// - Parameter left: What was left of the `for` at the time of the reading.
    static func wait(_ left: Int64, heldFor: Int64) -> Int64 {
        let left = min(max(0, left), AlarmLimit.patienceMax)
        return max(left - heldFor, min(left, SeriesState.backlogGrace))
    }
}
