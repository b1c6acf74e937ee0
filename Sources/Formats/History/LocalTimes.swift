import Telemetry

/// Converts the times of a file that have no offset, and follows its changes to and from summer time.
struct LocalTimes {
    /// A reading in the hour that occurs twice.
    struct Repeated {
        let local: Int64
        let value: Double
        let line: Int
    }

    private struct Night: Hashable {
        let series: Int
        let day: Int64
        let firstOffset: Int64
        let secondOffset: Int64
    }

    /// The course of a series' local times in the file.
    private struct Course {
        var last: Int64?
        var step: Int64 = 0
        var rises = 0
        var falls = 0
        var earliest = Int64.max
        var latest = Int64.min
    }

    static let repeatedCountMax = 4 << 20

    var zone: FileZone?
    /// The file's words for a zone that they do not identify.
    var unclearZone: String?
    private(set) var warning: String?
    private let isStrict: Bool
    private let machineZone: String?
    private var courses: [Course] = []
    private var nights: [Night: [Repeated]] = [:]
    private var repeatedCount = 0

    init(_ options: HistoryOptions) {
        isStrict = options.purpose == .importing
        machineZone = options.machineZone
    }

    var description: String? {
        if courses.isEmpty { return nil }
        return zone.map { "times in \($0.name)" } ?? "times without a zone read as UTC (see --time-zone)"
    }

    /// - Returns: nil for a time that occurred twice. `finish` places those readings.
    mutating func utc(_ local: Int64, isUnclear: Bool, value: Double, series: Int, line: Int) throws -> Int64? {
        if isUnclear || courses.isEmpty, zone == nil { try checkThatUTCIsPlausible(isUnclear: isUnclear, line: line) }
        while courses.count <= series { courses.append(Course()) }
        let before = courses[series]
        let step = local - (before.last ?? local)
        courses[series] = Course(
            last: local, step: step, rises: before.rises + (step > 0 ? 1 : 0), falls: before.falls + (step < 0 ? 1 : 0),
            earliest: min(before.earliest, local), latest: max(before.latest, local))
        switch zone?.offsets(ofLocal: local) {
        case nil:
            if step != before.step, warning == nil, Self.isClockChange(to: local, by: step, after: before) {
                let problem = HistoryProblem(
                    line: line,
                    "the times jump by an hour on a night when summer time starts or ends, so they seem to be local: name "
                        + "their zone, as in --time-zone Europe/Berlin, or pass --time-zone UTC")
                if isStrict { throw problem }
                warning = problem.description
            }
            return local
        case .one(let offset): return local - offset
        case .skipped:
            throw HistoryProblem(
                line: line,
                "this time does not exist in \(zone?.name ?? ""), where the clocks went forward: if the device ignores "
                    + "summer time, pass its offset, as in --time-zone UTC+1")
        case .two(let first, let second):
            repeatedCount += 1
            guard repeatedCount <= Self.repeatedCountMax else {
                throw HistoryProblem(
                    line: line, "too many readings lie in hours that occur twice: split the file by device")
            }
            nights[
                Night(series: series, day: local / CellTime.day, firstOffset: first, secondOffset: second), default: []
            ]
            .append(Repeated(local: local, value: value, line: line))
            return nil
        }
    }

    /// Places the readings of repeated hours by the point at which their times start again.
    /// - Parameter place: Gets no time for a reading that the order of the rows does not place.
    func finish(_ place: (Repeated, _ series: Int, _ utc: Int64?) -> Void) {
        for (night, found) in nights.sorted(by: { ($0.key.day, $0.key.series) < ($1.key.day, $1.key.series) }) {
            let course = courses[night.series]
            let rows = course.falls > course.rises ? found.reversed() : found
            let turns = rows.indices.dropFirst().filter {
                rows[$0].local < rows[$0 - 1].local || rows.count == 2 && rows[0].local == rows[1].local
            }
            let isOrdered = min(course.rises, course.falls) <= 1 + max(course.rises, course.falls) / 10
            var turn = turns.count == 1 && isOrdered ? turns.first : nil
            let (starts, ends) = (course.earliest == rows.first?.local, course.latest == rows.last?.local)
            if turns.isEmpty, starts != ends { turn = starts ? 0 : rows.count }
            for (index, row) in rows.enumerated() {
                place(row, night.series, turn.map { row.local - (index < $0 ? night.firstOffset : night.secondOffset) })
            }
        }
    }

    private func checkThatUTCIsPlausible(isUnclear: Bool, line: Int) throws {
        if isUnclear || isStrict && unclearZone != nil {
            throw HistoryProblem(
                line: line,
                "\(unclearZone?.cited ?? "the abbreviation after the time") does not identify one time zone: name it, as in "
                    + "--time-zone \(machineZone ?? "America/Chicago")")
        }
        guard isStrict, let machineZone else { return }
        throw HistoryProblem(
            line: line,
            "the file names no time zone: pass --time-zone \(machineZone) if its times are local, or --time-zone UTC")
    }

    /// Whether a step fits the Sunday nights on which Europe, North America, Australia or New Zealand change their clocks.
    private static func isClockChange(to local: Int64, by step: Int64, after course: Course) -> Bool {
        let hour = CellTime.hour
        guard local / CellTime.day % 7 == 3, local % CellTime.day < 5 * hour, course.step != 0,
            abs(course.step) <= hour,
            10 * min(course.rises, course.falls) < max(course.rises, course.falls)
        else { return false }
        let onward = course.rises > course.falls ? step : -step
        let isForward = onward == abs(course.step) + hour
        guard isForward || (-hour..<(-hour / 2)).contains(onward) || onward == abs(course.step) - hour else {
            return false
        }
        let days =
            isForward
            ? ["03-08"..."03-14", "03-25"..."03-31", "09-24"..."10-07"] : ["10-25"..."11-07", "04-01"..."04-07"]
        let day = String(Instant(microseconds: local).description.dropFirst(5).prefix(5))
        return days.contains { $0.contains(day) }
    }
}
