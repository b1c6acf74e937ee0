package import Telemetry

/// One version of a limit, with the times for which it held for a series.
package struct DatedLimit: Hashable, Sendable {
    package let limit: AlarmLimit
    package private(set) var spans: TimeSpans
    /// The times that its hours or its circumstance have taken from `spans`.
    package private(set) var rests = TimeSpans()

    package init(_ limit: AlarmLimit, in spans: [Range<Instant>] = [.distantPast ..< .distantFuture]) {
        (self.limit, self.spans) = (limit, TimeSpans(spans))
    }

    package mutating func rest(in times: TimeSpans) {
        let left = spans.subtracting(times)
        (spans, rests) = (left, spans.subtracting(left))
    }
}

/// A time for which a series was beyond a limit for longer than its delay.
package struct Excursion: Hashable, Sendable {
    package fileprivate(set) var span: Range<Instant>
    /// The gravest of those that it broke.
    package fileprivate(set) var limit: AlarmLimit
    package fileprivate(set) var worst: Double

    fileprivate mutating func extend(to end: Instant, by value: Double, breaking other: AlarmLimit) {
        span = span.lowerBound..<max(span.upperBound, end)
        if other.score(value) > limit.score(worst) { (limit, worst) = (other, value) }
    }
}

/// Finds the excursions of one series.
struct Excursions: Sendable {
    /// Beyond this number, only the longest are kept.
    private static let countMax = 1_000

    private let range: Range<Instant>
    /// By the id of the limit, each with the time at which it can go on. As for an alarm, a gap does not end it.
    private var runs: [String: (excursion: Excursion, next: Instant)] = [:]
    private var found: [Excursion] = []
    private(set) var isCut = false

    init(in range: Range<Instant>) { self.range = range }

    /// Takes a part of a stay in which its value is beyond a limit.
    mutating func take(_ part: Range<Instant>, of stay: Course.Stay, breaking limit: AlarmLimit) {
        var run = Excursion(span: part, limit: limit, worst: stay.value)
        if let (old, next) = runs[limit.id] {
            if next >= part.lowerBound, old.limit.isAbove(old.worst) == limit.isAbove(stay.value) {
                run = old
                if run.span.upperBound <= range.lowerBound { run.worst = stay.value }
                run.extend(to: part.upperBound, by: part.overlaps(range) ? stay.value : run.worst, breaking: limit)
            } else {
                keep(old)
            }
        }
        runs[limit.id] = (run, part.upperBound == stay.span.upperBound ? stay.next : part.upperBound)
    }

    /// - Returns: Oldest first. Those of several limits that overlap are one.
    mutating func finish() -> [Excursion] {
        for (_, run) in exchange(&runs, with: [:]).sorted(by: { $0.key < $1.key }) { keep(run.excursion) }
        return found.sorted { $0.span.lowerBound < $1.span.lowerBound }.reduce(into: []) { all, one in
            guard all.last?.span.overlaps(one.span) == true else { return all.append(one) }
            all[all.count - 1].extend(to: one.span.upperBound, by: one.worst, breaking: one.limit)
        }
    }

    private mutating func keep(_ run: Excursion) {
        guard run.span.length > run.limit.patience, run.span.overlaps(range) else { return }
        found.append(Excursion(span: run.span.clamped(to: range), limit: run.limit, worst: run.worst))
        guard found.count > 2 * Self.countMax else { return }
        (found, isCut) = (Array(found.sorted { $0.span.length > $1.span.length }.prefix(Self.countMax)), true)
    }
}
