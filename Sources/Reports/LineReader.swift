import Plant
import Ports
import Telemetry

/// Reads the figures of a log's lines from the store.
struct LineReader: Sendable {
    struct Order: Sendable {
        let entries: [NameEntry]
        fileprivate let series: Series
        fileprivate let span: Range<Instant>
        /// The whole posting of a cue, because a rest can begin before the log and outlast it.
        fileprivate var service = Instant.distantPast ..< .distantFuture
        /// Other metrics of a cue's device, which show whether that was alive.
        fileprivate var witnesses: [Metric] = []
        fileprivate let names: DeviceNames
        fileprivate var terms = DayLog.Terms()
        /// A line without readings is a finding only if it should have had some.
        fileprivate let isExpected: Bool
        /// For each circumstance of its limits, the series that show it.
        private(set) var cues: [Circumstance: [Order]] = [:]
        var calendars: [(span: Range<Instant>, calendars: [PlaceCalendar])] = []

        init(_ posting: Posting, of row: DeviceRow, _ limits: [DatedLimit], for report: Report) {
            (series, span) = (posting.series, posting.span.clamped(to: report.span))
            entries = posting.entries(at: span.upperBound.advanced(byMicroseconds: -1))
            let labels = report.names[row.device].labels.map { NameEntry(row.device, .label($0), $1) }
            let then = NameCatalogue().applying(entries + labels)
            names = then[row.device]
            (terms.limits, terms.validRanges, terms.countsFrom) = (
                limits, posting.validRanges, posting.settled.lowerBound
            )
            terms.unitSpan = posting.unitSpan
            terms.course = Course(holding: then.roles.holding(of: series), lastHeard: row.lastHeard)
            isExpected =
                span.upperBound.microseconds(since: row.firstSeen) > Course.gapMin
                && !(row.isRetired && row.lastHeard < span.lowerBound)
        }

        /// - Parameter rows: Those of the devices that circumstances name, and of this one.
        mutating func findCues(
            of posting: Posting, in past: PastNames, _ rows: [DeviceID: DeviceRow], _ source: any LogSource,
            for report: Report
        ) async throws(StoreError) {
            for circumstance in Set(terms.limits.compactMap(\.limit.clauses.circumstance)) {
                let all = try await posting.cues(
                    of: circumstance, past, report.names.fittings, first: source.firstReading)
                cues[circumstance] = all.compactMap { cue, test in
                    guard let row = rows[cue.series.device], cue.span.overlaps(span) else { return nil }
                    var order = Order(cue, of: row, [], for: report)
                    (order.terms.test, order.service) = (test, cue.span)
                    // The guarded series has gaps of its own while its device is dead.
                    if cue.series.device != series.device {
                        order.witnesses = Array(
                            row.metrics.filter { $0 != cue.series.metric }.prefix(LineReader.witnessesMax))
                    }
                    return order
                }
            }
        }
    }

    let source: any LogSource
    let report: Report
    /// A limit's hours are those of the plant, in whatever time zone the log is written.
    private var plantClock: LocalClock { source.localClock }

    private static let readersMax = 4
    private static let witnessesMax = 4
    /// A cue that reports within so many microseconds of its device's other metrics stopping has outlived them.
    private static let outlivedWithin = CalendarUnit.hour.length
    private static let highlightsMax = 6
    /// A chart has so many columns. The excursion takes the middle half.
    private static let chartWidth: Int64 = 60

    /// - Returns: In the order of their names.
    func lines(_ orders: [Order]) async throws(StoreError) -> [Report.Line] {
        let first = CalendarUnit.day.period(around: report.span.lowerBound, on: report.clock)
        let days = Array(
            sequence(first: first) { CalendarUnit.day.period(around: $0.upperBound, on: report.clock) }
                .prefix { $0.lowerBound < min(report.span.upperBound, report.made) })
        let results = await withTaskGroup(of: Result<Report.Line?, StoreError>.self) { group in
            var results: [Result<Report.Line?, StoreError>] = []
            for (index, order) in orders.enumerated() {
                if index >= Self.readersMax, let result = await group.next() { results.append(result) }
                group.addTask { await line(order, on: days) }
            }
            for await result in group { results.append(result) }
            return results
        }
        var lines: [Report.Line] = []
        for result in results { if let line = try result.get() { lines.append(line) } }
        func rank(_ line: Report.Line) -> (String, Series, Instant) {
            (line.names.name ?? line.series.device.text, line.series, line.log.range.lowerBound)
        }
        return lines.map { (rank($0), $0) }.sorted { $0.0 < $1.0 }.map(\.1)
    }

    private func line(_ order: Order, on days: [Range<Instant>]) async -> Result<Report.Line?, StoreError> {
        do {
            let (series, span) = (order.series, order.span)
            let usual = try await source.usual(of: series, at: report.made)
            var terms = order.terms
            terms.limits = try await resting(order)
            let measure = usual.measure(set: order.names.measure(of: series.metric))
            terms.errorCodes = usual.errorCodes(of: measure)
            let meter = Meter(measure, in: span, by: .day, on: report.clock)
            let own = days.map { $0.clamped(to: span) }.filter { !$0.isEmpty }
            var log = try await source.fill(DayLog(days: own, terms, meter: meter), from: series)
            log.finish(at: report.made)
            let isExpected = order.isExpected && report.names.roles.role(of: series) != .dropped
            let isShown = isExpected || !log.days.allSatisfy(\.isEmpty)
            return .success(isShown ? Report.Line(series: series, names: order.names, log: log) : nil)
        } catch {
            return .failure(error)
        }
    }

    /// The order's limits, without the times in which they did not apply.
    private func resting(_ order: Order) async throws(StoreError) -> [DatedLimit] {
        var (limits, pauses) = (order.terms.limits, [Circumstance: CuePauses]())
        for (circumstance, cues) in order.cues {
            for cue in cues {
                var terms = cue.terms
                terms.errorCodes = try await source.usual(of: cue.series, at: report.made).errorCodes
                var log = try await source.fill(DayLog(days: [cue.span], terms), from: cue.series)
                log.finish(at: report.made)
                let alive = TimeSpans([cue.service]).subtracting(try await silences(of: cue))
                pauses[circumstance, default: CuePauses()].add(log.pauses, within: alive)
            }
        }
        // An excursion may begin before the log, and its delay may run out after it.
        let from = order.span.lowerBound.advanced(byMicroseconds: -AlarmLimit.patienceMax)
        let times = from...order.span.upperBound.advanced(byMicroseconds: AlarmLimit.patienceMax)
        for (index, clauses) in limits.map(\.limit.clauses).enumerated() where clauses.canRest {
            let own = clauses.circumstance.flatMap { pauses[$0] } ?? CuePauses()
            let rests = order.calendars.filter { $0.span.overlaps(times) }.flatMap { span, calendars in
                Rests(of: clauses, pauses: own, calendars: calendars, on: plantClock).spans(around: times).clamped(
                    to: span
                ).all
            }
            limits[index].rest(in: TimeSpans(rests))
        }
        return limits
    }

    /// The times in which a cue's whole device was silent. A value that is sent only on change does not hold through those.
    private func silences(of cue: Order) async throws(StoreError) -> TimeSpans {
        var common: TimeSpans?
        for metric in cue.witnesses where common?.isEmpty != true {
            var log = try await source.fill(
                DayLog(days: [cue.span], DayLog.Terms()), from: Series(device: cue.series.device, metric: metric))
            log.finish(at: report.made)
            if !log.hasOnlyStates { common = common?.intersection(TimeSpans(log.gaps)) ?? TimeSpans(log.gaps) }
        }
        var silences = TimeSpans()
        for gap in common?.all ?? [] {
            let next = try await source.firstReading(of: cue.series, in: gap)
            guard next?.microseconds(since: gap.lowerBound) ?? .max > Self.outlivedWithin else { continue }
            silences.append(gap.lowerBound..<(next ?? gap.upperBound))
        }
        return silences
    }

    /// The gravest and longest excursions. Each series has its turn before any has a second, and measurements precede contacts.
    func highlights(of lines: [Report.Line]) async throws(StoreError) -> [Report.Highlight] {
        let ranked = lines.flatMap { line in
            line.log.excursions.map { (rank: (-Int($0.limit.priority.rawValue), -$0.span.length), one: $0) }
                .sorted { $0.rank < $1.rank }.prefix(Self.highlightsMax).enumerated().map { turn, own in
                    (
                        rank: (turn, line.log.hasOnlyStates ? 1 : 0, own.rank.0, own.rank.1),
                        highlight: Report.Highlight(line: line, excursion: own.one)
                    )
                }
        }
        var chosen = ranked.sorted { $0.rank < $1.rank }.prefix(Self.highlightsMax).map(\.highlight)
        for (index, one) in chosen.enumerated() {
            let step = max(1, one.excursion.span.length / (Self.chartWidth / 2))
            let start = one.excursion.span.lowerBound.advanced(byMicroseconds: -step * Self.chartWidth / 4)
            let columns = (0..<Self.chartWidth).map {
                start.advanced(byMicroseconds: $0 * step)..<start.advanced(byMicroseconds: ($0 + 1) * step)
            }
            var log = try await source.fill(DayLog(days: columns, one.line.log.terms), from: one.line.series)
            log.finish(at: report.made)
            var last: ClosedRange<Double>?
            chosen[index].chart = log.days.map { column in
                last = column.low.map { $0...(column.high ?? $0) } ?? (column.inGaps > 0 ? nil : last)
                return column.span.overlaps(one.line.log.range) && column.span.lowerBound < report.made ? last : nil
            }
        }
        return chosen
    }
}
