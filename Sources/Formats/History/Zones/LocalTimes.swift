/// Converts the times of a file that have no offset, and follows its changes to and from summer time.
struct LocalTimes {
    private struct Night: Hashable {
        let series: Int
        let day: Int64
    }

    static let heldCountMax = 4 << 20

    var zone: FileZone?
    /// The file's words for a zone that they do not identify.
    var unclearZone: String?
    var fit = ZoneFit()
    private let isStrict: Bool
    private let skipsBadRows: Bool
    private let machineZone: String?
    private var courses: [TimeCourse] = []
    private var nights: [Night: ChangeNight] = [:]
    /// The nights in which a series made the zone's whole jump. A row that says 02:00 then stands for 03:00.
    private var jumped: Set<Night> = []
    private var heldCount = 0

    init(_ options: HistoryOptions) {
        isStrict = options.purpose == .importing
        skipsBadRows = options.skipsBadRows
        machineZone = options.machineZone
    }

    var description: String? {
        if courses.isEmpty { return nil }
        return zone.map { "times in \($0.name)" } ?? "times without a zone read as UTC (see --time-zone)"
    }

    /// - Returns: nil for a time at which the clocks changed. `finish` places those readings.
    mutating func utc(_ written: Int64, isUnclear: Bool, value: Double, series: Int, line: Int) throws -> Int64? {
        if isUnclear || courses.isEmpty, zone == nil { try checkThatUTCIsPlausible(isUnclear: isUnclear, line: line) }
        while courses.count <= series { courses.append(TimeCourse()) }
        let local = try meaning(of: written, series: series, line: line)
        let (jump, night) = (courses[series].jump(to: local), Night(series: series, day: local / CellTime.day))
        if let jump, fit.see(jump, in: zone, series: series, line: line), jump.isWhole { jumped.insert(night) }
        switch zone?.offsets(ofLocal: local) ?? .one(0) {
        case .one(let offset):
            courses[series].go(to: local)
            return local - offset
        case .skipped(let before, let after, let isAtChange), .two(let before, let after, let isAtChange):
            heldCount += 1
            guard heldCount <= Self.heldCountMax else {
                throw HistoryProblem(
                    line: line, "too many readings lie in hours in which the clocks changed: split the file by device")
            }
            // A stray row in the missing hour must not hide the jump over that hour.
            if before > after || jump != nil || courses[series].continues(at: local) { courses[series].go(to: local) }
            nights[night, default: ChangeNight(before: before, after: after)].rows.append(
                .init(
                    local: local, value: value, line: line, isAtChange: isAtChange, isSteady: courses[series].isSteady))
            return nil
        }
    }

    /// The readings of the hours in which the clocks changed. Those that have no certain time go into the report.
    /// - Throws: If the file's clock does not fit its zone.
    func finish(_ report: inout HistoryReport) throws -> [(row: ChangeNight.Row, series: Int, utc: Int64)] {
        if let (problem, isGap) = fit.misfit(in: zone) {
            if isStrict, !isGap, zone == nil || !skipsBadRows { throw problem }
            report.warn(problem.description)
        }
        var placed: [(row: ChangeNight.Row, series: Int, utc: Int64)] = []
        for (key, night) in nights.sorted(by: { ($0.key.day, $0.key.series) < ($1.key.day, $1.key.series) }) {
            let course = courses[key.series]
            if night.ignoresChange(course), let doubt = fit.doubt(about: night, of: key.series, in: zone?.name ?? "") {
                if isStrict || night.isSpring, !skipsBadRows || fit.numbersHours { throw doubt }
                report.warn(doubt.description)
            }
            let times: [(row: ChangeNight.Row, utc: Int64?)] =
                night.isSpring
                ? night.rows.map { ($0, $0.isAtChange && jumped.contains(key) ? $0.local - night.before : nil) }
                : night.autumnTimes(course)
            let fault =
                night.isSpring
                ? "the time did not exist as summer time began"
                : "the time occurred twice as summer time ended, and the order of the rows does not tell which is meant"
            for (row, utc) in times {
                if let utc { placed.append((row, key.series, utc)) } else { report.bad.add(line: row.line, fault) }
            }
        }
        return placed
    }

    @inline(__always)
    private mutating func meaning(of written: Int64, series: Int, line: Int) throws -> Int64 {
        if isStrict, courses[series].showsEndOfDay(at: written) {
            throw HistoryProblem(line: line, "00:00 seems to mean the end of its day here: replace it with 24:00")
        }
        guard courses[series].endsDay(at: written) else { return written }
        courses[series].hasEndedDays = true
        return written + CellTime.day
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
}
