import Detection
import Ports
import Telemetry

/// A span in which the store may have readings of a watched series that its owner did not see in their order.
struct Recheck: Hashable, Sendable {
    /// The start of a missed span may be a mere gap, in which an owner has judged each reading that is not stored unscored.
    struct Judged: Hashable, Sendable {
        /// Where that part ends, and the breaches at that time.
        let through: Instant
        let limits: LimitWatch
    }

    /// The time of the first stored reading to check, and the breaches at that time.
    var from: Instant
    var limits: LimitWatch
    /// The time of the last reading before which others may be missing; `distantFuture` if the clock has since gone back.
    var through: Instant
    /// The first value of `through`; for a span before a step of the clock, the time of the first reading since.
    let firstSeen: Instant
    /// Readings up to this time were missed even if none is stored unscored: they came late, or went to another owner.
    var missedThrough: Instant?
    var judged: Judged?
    /// The newest reading that the store was seen to have, and when.
    var stored: Vigil.Receipt?
    /// The breaches that the owner has taken over, and reports itself.
    var adopted: Set<LimitWatch.Run> = []
    /// The last times of readings that are known to have come since the clock went back.
    var gapEnds: [Instant] = []
    var ties = Ties()
    /// The faults that have outlasted the page before.
    var lasting: [AnomalyEpisode] = []
    /// How many microseconds before `from` are read too, because `limits` may lack a breach that is over by now.
    var lookBack: Int64 = 0

    private static let gapEndsMax = 64

    var isBeforeStep: Bool { through == .distantFuture }

    /// Takes the store's answer to any question about the series.
    static func take(
        _ points: [HistoryPoint], after: Instant, of name: Series, in open: inout SlotCore.Open,
        _ faults: inout FaultWatch, _ models: ModelRegistry, _ now: Moment
    ) {
        guard open.series[name]?.recheckAfter == after else { return }
        let isCut = points.count >= SlotCore.pointsMax
        let breaches = open.series[name]?.limits
        let found = open.series[name]?.recheck(points, isCut: isCut, in: name, models, now)
        // A due timer has the whole slot checked, which must not happen for each of its series.
        let due = open.series[name]?.limits == breaches ? nil : now
        faults.take(SeriesState.Watched(faults: found ?? [], due: due))
        if let next = open.series[name]?.recheckAfter, isCut || next < after { faults.news.quiet[name] = next }
    }

    mutating func extend(through time: Instant, isBehindStep: Bool) {
        through = max(through, time)
        if isBehindStep { note(sinceStep: [time]) }
    }

    /// Notes that readings have been missed from this time to the end of the span.
    mutating func miss(from time: Instant, _ breaches: LimitWatch) {
        if missedThrough == nil {
            judged = from < time ? Judged(through: time, limits: breaches) : nil
        } else if time < judged?.through ?? time {
            judged = nil
        }
        missedThrough = through
    }

    /// The span without its start, if the store shows that all of that was judged. A newer limit must not judge it again.
    /// - Parameter reach: Up to when the points count as whole.
    func withoutJudged(_ points: ArraySlice<HistoryPoint>, through reach: Instant) -> Recheck {
        guard let judged, judged.through <= reach,
            !points.contains(where: { $0.result == .unscored && $0.time <= judged.through })
        else { return self }
        var rest = self
        (rest.from, rest.limits, rest.lasting) = (judged.through, judged.limits, [])
        return rest
    }

    mutating func note(sinceStep times: [Instant]) {
        gapEnds = (gapEnds + times.suffix(Self.gapEndsMax).filter { !gapEnds.contains($0) }).suffix(Self.gapEndsMax)
    }

    /// Moves `from` back to the start of the breach that it lies in, but not before `floor`.
    /// - Returns: false if the readings must be read again.
    mutating func findStart(among points: [HistoryPoint], isCut: Bool, floor: Instant, _ known: [AlarmLimit]) -> Bool {
        let earlier = points.prefix { $0.time < from }
        guard let first = points.dropFirst(earlier.count).first else {
            if isCut { lookBack = 0 }
            return !isCut
        }
        let unknown = known.filter { limit in
            !limit.holds(first.value) && limit.applies(at: first.time) && !limits.runs.contains { $0.limit == limit.id }
        }
        let breach = earlier.reversed().prefix { point in
            point.time > floor
                && unknown.contains {
                    !$0.holds(point.value) && $0.isAbove(point.value) == $0.isAbove(first.value)
                        && $0.applies(at: point.time)
                }
        }
        guard let start = breach.last?.time else { return true }
        (from, limits) = (start, limits.begun(by: start))
        return breach.count < earlier.count
    }

    /// The points in their order. Of several values at `from`, `limits` shows which has held.
    func withoutReplaced(_ points: [HistoryPoint], _ known: [AlarmLimit]) -> [HistoryPoint] {
        let points = ties.ordered(points, known)
        let first = points.prefix { $0.time == from }
        guard first.count > 1, !first.contains(where: { $0.result == .unscored }) else { return points }
        let held = first.filter { known.areBroken(by: $0.value) == limits.isBreached }
        return held.isEmpty ? points : held + points.dropFirst(first.count)
    }

    /// Whether a stored reading may date from before the clock went back from `step`.
    func mayBeOlder(_ point: HistoryPoint, thanStepFrom step: Instant?) -> Bool {
        !isBeforeStep && point.result != .unscored && point.time < min(through, step ?? .distantPast)
            && !gapEnds.contains(point.time)
    }
}

extension [Recheck] {
    /// Maximum number of spans that wait. Each step of the clock adds one.
    private static let countMax = 4

    /// A span before a step covers all later readings. So if too many wait, the one that begins last gives way.
    mutating func insert(beforeStep span: Recheck) {
        insert(span, at: 0)
        guard count > Self.countMax,
            let last = indices.filter({ self[$0].isBeforeStep }).max(by: { self[$0].from < self[$1].from })
        else { return }
        remove(at: last)
    }
}
