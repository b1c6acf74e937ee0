package import Ports
package import Telemetry

/// A time in which one sensor measured one thing, in one place and unit (docs/develop/decisions/0075).
package struct Posting: Sendable {
    /// The time between two fittings that concern a sensor.
    private struct Service {
        let span: Range<Instant>
        /// The fitting that put the sensor in, or after which it was used again.
        let fitting: Fitting?
    }

    package let series: Series
    package let span: Range<Instant>
    package let home: Home
    /// Since when its place and unit are the same, and until when its place and kind are.
    package let settled: Range<Instant>
    let fitting: Fitting?
    /// The settings of this time also count before it, since a fitting may be entered long after it was done.
    private let namedAt: Instant
    private let timelines: [NameField: Timeline<String>]

    /// The time around it in which the series had the same unit.
    package var unitSpan: Range<Instant> {
        let changes = (timelines[.unit(series.metric)]?.steps ?? []).map(\.from).filter { $0 > namedAt }
        let from = changes.last { $0 <= span.lowerBound } ?? .distantPast
        return from..<(changes.first { $0 > span.lowerBound } ?? .distantFuture)
    }

    package var validRanges: ErrorSieve.Ranges {
        (timelines[.valid(series.metric)]?.steps ?? []).map {
            ($0.from <= namedAt ? .distantPast : $0.from, ValidRange($0.value))
        }
    }

    /// Whether the sensor measured what it does today, and in the same unit.
    package func isCurrent(_ fittings: Fittings) -> Bool {
        fitting?.key == fittings.opening(of: series.device)?.key && unitSpan.upperBound == .distantFuture
    }

    var kind: EquipmentKind? { text(.kind, at: span.lowerBound).map(EquipmentKind.init) }

    /// The settings of the series and its device. An empty text stands for none.
    package func entries(at time: Instant) -> [NameEntry] {
        timelines.keys.map { NameEntry(series.device, $0, text($0, at: time) ?? "") }
    }

    func text(_ field: NameField, at time: Instant) -> String? {
        timelines[field].map { $0[max(time, namedAt)] }.flatMap { $0.isEmpty ? nil : $0 }
    }

    /// - Parameter first: See `SeriesCourse`.
    /// - Returns: Oldest first.
    package static func all<Failure>(
        of series: Series, _ past: PastNames, _ fittings: Fittings,
        first: (Series, Range<Instant>) async throws(Failure) -> Instant?
    ) async throws(Failure) -> [Posting] {
        let metric = series.metric
        let parting: [NameField] = [.place, .unit(metric), .holdsFor(metric), .measures(metric), .kind]
        let fields =
            parting + [.name, .metricName(metric), .valid(metric), .role(metric), .calibrated, .calibrationDue]
        let timelines = Dictionary(uniqueKeysWithValues: fields.map { ($0, past.timeline($0, of: series.device)) })
        let homes = past.homes(of: series.device)
        return try await services(of: series, fittings, first).flatMap { service in
            let namedAt = service.fitting.flatMap { $0.new == series.device ? $0.namedAt : nil } ?? .distantPast
            func edges(of fields: ArraySlice<NameField>, and others: [Instant] = []) -> [Instant] {
                let times = fields.flatMap { timelines[$0]?.steps.map(\.from) ?? [] } + others
                let inner = times.filter { $0 > namedAt && service.span.contains($0) }
                return Set(inner + [service.span.lowerBound, service.span.upperBound]).sorted()
            }
            let (starts, ends) = (edges(of: parting[..<2]), edges(of: [.kind], and: homes.steps.map(\.from)))
            let all = edges(of: parting[...], and: ends)
            return zip(all, all.dropFirst()).map { from, to in
                Posting(
                    series: series, span: from..<to, home: homes[max(from, namedAt)],
                    settled: (starts.last { $0 <= from } ?? from)..<(ends.dropLast().first { $0 >= to }
                        ?? .distantFuture),
                    fitting: service.fitting, namedAt: namedAt, timelines: timelines)
            }
        }
    }

    /// The postings of all sensors that have shown a circumstance of this one's limit, each with the test in its unit.
    package func cues<Failure>(
        of circumstance: Circumstance, _ past: PastNames, _ fittings: Fittings,
        first: (Series, Range<Instant>) async throws(Failure) -> Instant?
    ) async throws(Failure) -> [(posting: Posting, test: Circumstance.Test)] {
        var (cue, opening) = (circumstance.cue(beside: series.device, fittings), fitting)
        if circumstance.device != nil { opening = fittings.opening(of: cue.series.device) }
        var found: [(posting: Posting, test: Circumstance.Test)] = []
        for _ in 0...Fittings.chainMax {
            let all = try await Self.all(of: cue.series, past, fittings, first: first)
            found += all.filter { $0.fitting?.key == opening?.key }.map { ($0, cue.test) }
            guard let last = opening, last.new == cue.series.device, let match = last.matches[new: cue.series.metric]
            else { break }
            cue = Cue(Series(device: last.old, metric: match.old), cue.test.converted(match.backward))
            opening = fittings.before(last)
        }
        return found
    }

    private static func services<Failure>(
        of series: Series, _ fittings: Fittings, _ first: (Series, Range<Instant>) async throws(Failure) -> Instant?
    ) async throws(Failure) -> [Service] {
        var (all, start, opening) = ([Service](), Instant.distantPast, Fitting?.none)
        for fitting in fittings[series.device] where fitting.hasBegun {
            let enters = fitting.new == series.device
            let match = enters ? fitting.matches[new: series.metric] : fitting.matches[old: series.metric]
            let change = try await SeriesCourse.changeOver(
                fitting, from: Series(device: fitting.old, metric: match?.old ?? series.metric),
                to: Series(device: fitting.new, metric: match?.new ?? series.metric), first)
            let end = min(change, enters ? fitting.namedAt : fitting.reused ?? change)
            if start < end { all.append(Service(span: start..<end, fitting: opening)) }
            start = max(all.last?.span.upperBound ?? .distantPast, enters ? change : fitting.reused ?? .distantFuture)
            opening = fitting
        }
        return all + [Service(span: start ..< .distantFuture, fitting: opening)]
    }
}
