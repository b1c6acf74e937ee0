package import Plant
package import Ports
package import Telemetry

/// The log of a place for one month (docs/use/records.md).
package struct Report: Sendable {
    /// Nil for the whole plant.
    package let place: String?
    package let month: Range<Instant>
    package let clock: LocalClock
    package let made: Instant
    package let names: NameCatalogue
    package fileprivate(set) var series: [(series: Series, log: DayLog)] = []
    /// Oldest first, as are the two lists below.
    package fileprivate(set) var alarms: [Alarm] = []
    /// Notes, planned work and corrections, with those that were withdrawn.
    package fileprivate(set) var entries: [JournalEntry] = []
    /// The changes of its limits since the month began. The days are judged by the limits of today.
    package fileprivate(set) var limitChanges: [AuditRow] = []
    /// The sensors that have gone to other equipment, and have taken readings of this month out of the log.
    package var borrowings: [Borrowing] = []
    /// Whether it has too many series, alarms or entries to list all.
    package fileprivate(set) var isCut = false

    fileprivate static let seriesMax = 2_000
    fileprivate static let rowsMax = 10_000
    fileprivate static let readersMax = 4

    /// `2026-11`
    package var monthText: String { String(clock.date(of: month.lowerBound).dropLast(3)) }
}

package struct ReportWriter: Sendable {
    private let intake: any IntakeService
    private let catalogue: any NameService
    private let fleet: any FleetService
    private let archive: any ArchiveService
    private let alarmList: any AlarmListService
    private let records: any JournalService
    private let plant: any PlantService

    package init(_ node: any NodeService, plant: any PlantService) {
        (intake, catalogue, fleet, archive) = (node.intake, node.catalogue, node.fleet, node.archive)
        (alarmList, records, self.plant) = (node.alarmList, node.records, plant)
    }

    /// - Parameter time: Any time in the month.
    package func report(of place: String?, around time: Instant, on clock: LocalClock) async throws(StoreError)
        -> Report
    {
        let state = try await plant.freshPlant()
        let (names, area) = (catalogue.names, Place(place ?? ""))
        let month = CalendarUnit.month.period(around: time, on: clock)
        var report = Report(place: place, month: month, clock: clock, made: intake.receiptTime(), names: names)
        report.borrowings = state.borrowings(from: area).filter { $0.span.overlaps(month) }
        let rows = try await devices(in: area)
        // A series without readings is a finding only if it should have had some.
        var isExpected: [Series: Bool] = [:]
        for row in rows {
            let isInUse = row.firstSeen < month.upperBound && !(row.isRetired && row.lastHeard < month.lowerBound)
            for metric in row.metrics {
                let series = names.fittings.heir(of: Series(device: row.device, metric: metric))
                isExpected[series] = isExpected[series] == true || (isInUse && names.roles.role(of: series) != .dropped)
            }
        }
        let all = isExpected.keys.sorted {
            (names[$0.device].name ?? $0.device.text, $0) < (names[$1.device].name ?? $1.device.text, $1)
        }
        report.series = try await logs(of: all.prefix(Report.seriesMax), for: report).filter {
            isExpected[$0.series] == true || $0.log.days.contains { $0.count > 0 || $0.beyondAny > 0 }
        }
        var query = AlarmQuery(from: month.lowerBound, to: month.upperBound, limit: Report.rowsMax)
        if place != nil {
            query.among = SeriesSelection(devices: Set(rows.map(\.device).flatMap(names.fittings.ancestry)))
        }
        report.alarms = rows.isEmpty ? [] : try await alarmList.alarms(query, in: Set(Alarm.State.allCases))
        let alarmsCount = report.alarms.count
        report.alarms.removeAll { alarm in
            let episode = alarm.alert.episode
            let heir = names.fittings.heir(of: episode.series.device, at: episode.end ?? episode.peak)
            return episode.kind.isOfDevice && !(heir.map { area.contains(names[$0].place) } ?? false)
        }
        report.alarms.sort { $0.alert.episode.isBefore($1.alert.episode) }
        var asked = JournalQuery(.note, .strike, .deletion, .work, .replacement, in: month)
        // A note on an alarm stands at the alarm's start.
        (asked.from, asked.withWithdrawn) = (
            min(month.lowerBound, report.alarms.first?.alert.episode.start ?? time), true
        )
        // The entries of other places must not use up the rows.
        asked.limit = JournalEntry.countMax
        let (entries, listed) = (try await records.journal(asked), Set(report.alarms.map(\.id.address)))
        report.entries = entries.reversed().filter {
            ($0.span.upperBound >= month.lowerBound && $0.concerns(area, names)) || listed.contains($0.link ?? "")
        }
        // The spans that a source has noted give way to all other entries.
        var excess = report.entries.count - Report.rowsMax
        report.entries = report.entries.filter {
            guard excess > 0, $0.kind == .note, !$0.span.isEmpty else { return true }
            excess -= 1
            return false
        }.suffix(Report.rowsMax)
        let changes = try await LimitChanges(since: month.lowerBound, limit: Report.rowsMax, from: plant)
        report.limitChanges = changes.rows(
            of: report.series.map(\.series), audit: try await fleet.audit(limit: Report.rowsMax))
        report.isCut =
            all.count > Report.seriesMax || max(alarmsCount, report.entries.count, changes.count) >= Report.rowsMax
        return report
    }

    private func devices(in area: Place) async throws(StoreError) -> [DeviceRow] {
        let (names, fittings) = (catalogue.names, catalogue.names.fittings)
        var (rows, page) = ([DeviceRow](), [DeviceRow]())
        repeat {
            page = try await fleet.devices(after: page.last?.device, limit: Report.rowsMax)
            rows += page.filter {
                area.contains(names[fittings.onward(from: fittings.exit(of: $0.device)).last?.new ?? $0.device].place)
            }
        } while page.count == Report.rowsMax && rows.count <= Report.seriesMax
        return rows
    }

    private func logs(of all: ArraySlice<Series>, for report: Report) async throws(StoreError) -> [(
        series: Series, log: DayLog
    )] {
        let limits = catalogue.valueLimits
        let first = CalendarUnit.day.period(around: report.month.lowerBound, on: report.clock)
        let days = Array(
            sequence(first: first) { CalendarUnit.day.period(around: $0.upperBound, on: report.clock) }
                .prefix { $0.lowerBound < min(report.month.upperBound, report.made) })
        let results = await withTaskGroup(of: (Series, Result<DayLog, StoreError>).self) { group in
            var results: [Series: Result<DayLog, StoreError>] = [:]
            for (index, series) in all.enumerated() {
                if index >= Report.readersMax, let (done, result) = await group.next() { results[done] = result }
                group.addTask {
                    (series, await self.log(of: series, on: days, limits.limits(of: series, isForRecord: true), report))
                }
            }
            for await (done, result) in group { results[done] = result }
            return results
        }
        var logs: [(series: Series, log: DayLog)] = []
        for series in all { if let log = try results[series]?.get() { logs.append((series, log)) } }
        return logs
    }

    private func log(of series: Series, on days: [Range<Instant>], _ limits: [AlarmLimit], _ report: Report) async
        -> Result<DayLog, StoreError>
    {
        do {
            let codes = try await archive.usual(of: series, from: report.made, to: report.made).errorCodes
            let sieve = ErrorSieve(valid: report.names.roles.validRange(of: series), codes: codes)
            let empty = DayLog(
                days: days, limits: limits, sieve: sieve, hasStates: !report.names.states(of: series).isEmpty)
            var log = try await archive.fill(empty, from: series)
            log.finish(at: report.made)
            return .success(log)
        } catch {
            return .failure(error)
        }
    }
}
