import Plant
import Ports
import Reports
import Telemetry

@testable import YearKit

/// Keeps the sensors' readings in memory, and has the `ReportWriter` make logs of them.
final class LoggingPremises: CorePremises, LoggedPremises {
    private struct Records: LogSource {
        var time = Instant.epoch
        var rows: [DeviceRow] = []
        var readings: [Series: [(time: Instant, value: Double)]] = [:]

        func devices(after _: DeviceID?, limit _: Int) -> [DeviceRow] { rows }
        func alarms(_: AlarmQuery) -> [Alarm] { [] }
        func journal(_: JournalQuery) -> [JournalEntry] { [] }
        func audit(limit _: Int) -> [AuditRow] { [] }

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
            readings[series, default: []].reduce(into: sink) { $0.add($1.value, at: $1.time) }
        }
    }

    /// Longer than any two clocks differ, so that no thaw is on the wrong side of an act.
    private static let restSeconds: Int64 = 1_260
    private static let stepSeconds: Int64 = 240

    private var records = Records()
    private var total = 1_000.0
    private var start: Instant?

    override func perform(_ act: Act, _ manner: Manner) async throws -> Outcome {
        start = start ?? flock.time()
        let outcome = try await super.perform(act, manner)
        if case .delete(let id) = act { records.readings = records.readings.filter { $0.key.device.text != id } }
        report()
        return outcome
    }

    private func report(_ celsius: Double = 0, at warm: [Sensor] = []) {
        for sensor in reporting {
            let value =
                sensor == .bystander ? total : sensor.value(warm.contains(sensor) ? celsius : Sensor.usualCelsius)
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
        flock.pass(seconds: Self.restSeconds)
        return from..<from + 2 * Self.stepSeconds
    }

    func log(of place: String?, on node: Int) async throws -> LogText {
        (records.time, records.rows) = (flock.time(), edits.rows.values.sorted { $0.device < $1.device })
        let report = try await ReportWriter(from: records, plant: flock.nodes[node])
            .report(of: place, in: (start ?? records.time)..<records.time, on: .utc)
        var text = LogText(limitsChangedAt: report.limitChanges.map(\.time.whole))
        for line in report.series {
            for one in line.log.excursions {
                text.excursions.insert(
                    .init(
                        sensor: line.series.device.text, place: line.names.place ?? "", span: one.span.whole,
                        worst: one.worst))
            }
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
