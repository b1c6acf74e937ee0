import Plant
import Ports
import Reports
import Telemetry

@testable import YearKit

/// Keeps the sensors' readings in memory, and has the `ReportWriter` make logs of them.
final class LoggingPremises: CorePremises, LoggedPremises {
    private struct Records: LogSource {
        var time = Instant.epoch
        let localClock = LocalClock.utc
        var rows: [DeviceRow] = []
        var readings: [Series: [(time: Instant, value: Double)]] = [:]
        var strikes: [JournalEntry] = []
        var imports = ImportLines()

        func devices(after _: DeviceID?, limit _: Int) -> [DeviceRow] { rows }
        func alarms(_: AlarmQuery) -> [Alarm] { [] }
        func audit(limit _: Int) -> [AuditRow] { [] }

        func journal(_ query: JournalQuery) -> [JournalEntry] {
            (strikes + imports.unwritten.map(\.entry)).filter(query.admits)
        }

        func firstReading(of series: Series, in range: Range<Instant>) -> Instant? {
            readings[series]?.first { range.contains($0.time) }?.time
        }

        func usual(of series: Series, at _: Instant) -> Usual {
            var usual = Usual(spans: [], learnsUntil: nil)
            usual.isCounter = series == Sensor.bystander.series
            return usual
        }

        func fill(_ log: DayLog, from series: Series) -> DayLog { pour(series, into: log) }

        func pour<Sink: ReadingSink>(_ series: Series, into sink: Sink) -> Sink {
            let own = strikes.filter { $0.device == series.device }
            return readings[series, default: []].reduce(into: sink) { sink, one in
                if !own.contains(where: { $0.strikes(series.metric, at: one.time, value: one.value) }) {
                    sink.add(one.value, at: one.time)
                }
            }
        }
    }

    /// Longer than any two clocks differ, so that no thaw is on the wrong side of an act.
    private static let restSeconds: Int64 = 1_260
    private static let stepSeconds: Int64 = 240

    private var records = Records()
    private var total = 1_000.0
    private var thawsCount = 0
    private var start: Instant?

    override func perform(_ act: Act, _ manner: Manner) async throws -> Outcome {
        start = start ?? flock.time()
        var outcome = try await super.perform(act, manner)
        switch act {
        case .strike, .importHistory: outcome = .done()
        default: break
        }
        if case .delete(let id) = act { records.readings = records.readings.filter { $0.key.device.text != id } }
        report()
        return outcome
    }

    private func report(_ celsius: Double = 0, at warm: [Sensor] = []) {
        for sensor in reporting {
            let value =
                [.bystander: total, .cue: cueValue ?? 0][sensor]
                ?? sensor.value(warm.contains(sensor) ? celsius : Sensor.usualCelsius)
            records.readings[sensor.series, default: []].append((flock.time(), value))
        }
    }

    func liveThrough(_ celsius: Double, at sensors: [Sensor], use: Double) -> Range<Int64> {
        flock.pass(seconds: Self.restSeconds)
        // No step crosses midnight, so the truth needs no rule for sharing use out.
        flock.pass(seconds: Self.stepSeconds - flock.time().whole % Self.stepSeconds)
        let from = flock.time().whole
        for amount in [use, 0] {
            report(celsius, at: sensors)
            flock.pass(seconds: Self.stepSeconds)
            total += amount
        }
        report()
        troubleMeter()
        flock.pass(seconds: Self.restSeconds)
        return from..<from + 2 * Self.stepSeconds
    }

    /// While nothing is used, the meter reads wrong for a moment, is exchanged, or is reset.
    private func troubleMeter() {
        thawsCount += 1
        if thawsCount == 8 { total = 600 }
        if thawsCount == 20 { total = 0 }
        let wrong = [2: 0, 5: 99_999, 13: 0, 16: 400][thawsCount].map(Double.init)
        for (step, value) in zip(Int64(1)..., [wrong ?? total, total]) {
            let time = flock.time().advanced(byMicroseconds: step * Self.stepSeconds * 1_000_000)
            records.readings[Sensor.bystander.series, default: []].append((time, value))
            if let cueValue { records.readings[Sensor.cue.series, default: []].append((time, cueValue)) }
        }
    }

    func strike(_ sensor: Sensor, in span: Range<Int64>) {
        var (entry, struck) = (
            JournalEntry(.strike, Alarm.Remark(by: "", at: flock.time(), note: "")), StruckReadings()
        )
        for one in records.readings[sensor.series, default: []] where span.contains(one.time.whole) {
            struck.add(one.value, shownAs: one.value, at: one.time)
        }
        (entry.device, entry.metric, entry.body) = (sensor.series.device, sensor.series.metric, struck.bytes)
        entry.span = struck.span ?? entry.span
        records.strikes.append(entry)
    }

    func backfill(_ sensor: Sensor, _ celsius: Double, in span: Range<Int64>) {
        let new = stride(from: span.lowerBound, through: span.upperBound, by: Int(Self.stepSeconds)).map {
            Reading(
                series: sensor.series, time: Instant(microseconds: $0 * 1_000_000),
                value: sensor.value(span.contains($0) ? celsius : Sensor.usualCelsius))
        }
        var all = records.readings[sensor.series, default: []]
        all += new.map { ($0.time, $0.value) }.filter { one in !all.contains { $0 == one } }
        records.readings[sensor.series] = all.sorted { $0 < $1 }
        let batch = ReadingBatch(receivedAt: flock.time(), readings: new).markedAsHistory()
        records.imports.note(ImportedSpans(pastIn: batch), by: "", at: flock.time()) { [flock] in "\(flock.time())" }
    }

    func log(of place: String?, on node: Int) async throws -> LogText {
        (records.time, records.rows) = (flock.time(), edits.rows.values.sorted { $0.device < $1.device })
        let report = try await ReportWriter(from: records, plant: flock.nodes[node])
            .report(of: place, in: (start ?? records.time)..<records.time, on: .utc)
        var text = LogText(limitsChangedAt: report.limitChanges.map(\.time.whole))
        text.firstKindsAt = report.settingChanges.filter { $0.entry.field == .kind && $0.since == .distantPast }.map(
            \.remark.at.whole)
        text.corrections = report.entries.map {
            LogText.Correction(isStrike: $0.kind == .strike, span: $0.span.lowerBound.whole...$0.span.upperBound.whole)
        }
        for line in report.series {
            for one in line.log.excursions {
                text.excursions.insert(
                    .init(
                        sensor: line.series.device.text, place: line.names.place ?? "", span: one.span.whole,
                        worst: one.worst))
            }
            text.rests[line.series.device.text, default: []] += line.rests(until: report.made).flatMap(\.spans.all).map(
                \.whole)
            text.secondsBeyond += line.log.days.reduce(0) { $0 + $1.beyondAny / 1_000_000 }
            for day in line.log.days where line.series == Sensor.bystander.series && day.count > 0 {
                let sieve = ErrorSieve(valid: nil, codes: [])
                var sums = records.pour(
                    line.series, into: Summariser(day.span, by: .day, on: .utc, sieve: sieve, measure: .total))
                sums.finish(at: records.time)
                text.uses.append((day.span.whole, day.use?.amount ?? 0, sums.periods.first?.use?.amount ?? 0))
            }
        }
        return text
    }
}

extension Instant {
    fileprivate var whole: Int64 { microseconds / 1_000_000 }
}

extension Range<Instant> {
    fileprivate var whole: Range<Int64> { lowerBound.whole..<upperBound.whole }
}
