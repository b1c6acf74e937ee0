/// Weighs what the rows of a file say for and against its time zone.
struct ZoneFit {
    /// The zone that the file's heading or title names.
    var ownZone: String?
    /// Whether the file numbers its hours. A day of 23 or 25 may be counted through, which moves all its later rows.
    var numbersHours = false
    /// The series of one row share a clock, which bears the number of the first.
    private var clocks: [Int: Int] = [:]
    /// The clocks that changed when those of the zone did.
    private var followers: Set<Int> = []
    /// For each series, its first jump that the zone's clocks did not make.
    private var misfits: [Int: (line: Int, zone: String?, mayBeGap: Bool)] = [:]

    mutating func share(clockOf first: Int, with series: Int) {
        if series != first { clocks[series] = clocks[first] ?? first }
    }

    private func follows(_ series: Int) -> Bool { followers.contains(clocks[series] ?? series) }

    /// - Returns: Whether the zone's clocks made the jump.
    mutating func see(_ jump: ClockJump, in zone: FileZone?, series: Int, line: Int) -> Bool {
        if let zone, jump.fits(zone) {
            followers.insert(clocks[series] ?? series)
            return true
        }
        guard jump.isInSeason else { return false }
        let likely = jump.likelyZone
        guard likely != nil && jump.isInSteadyRows || zone == nil && jump.isWhole else { return false }
        let first = misfits[series]
        misfits[series] = (first?.line ?? line, first?.zone ?? likely, first == nil && jump.isForward)
        return false
    }

    /// The first jump that speaks against the zone.
    /// - Returns: Also whether a gap explains it better: a missing hour is common, and nobody says UTC by mistake.
    func misfit(in zone: FileZone?) -> (problem: HistoryProblem, isGap: Bool)? {
        let open = misfits.filter { !follows($0.key) }.values
        guard let first = open.min(by: { $0.line < $1.line }) else { return nil }
        let problem = HistoryProblem(
            line: first.line,
            "the times jump by an hour on a night when summer time starts or ends, "
                + (zone.map { "but not as in \($0.name)" } ?? "so they seem to be local")
                + ": name the zone of the device's place, as in --time-zone \(first.zone ?? "Europe/Berlin")"
                + (zone == nil ? "" : ". If rows are only missing or doubled there, pass --skip-bad-rows"))
        return (problem, zone.map { $0.isUTC || $0.name == ownZone } == true && open.allSatisfy(\.mayBeGap))
    }

    /// The question about a series that went through a night without changing its clock.
    /// - Returns: nil if other rows show that the clock follows the zone.
    func doubt(about night: ChangeNight, of series: Int, in zone: String) -> HistoryProblem? {
        let rowsCount = night.rows.count { night.isSpring || !$0.isAtChange }
        guard numbersHours && !night.isSpring || !follows(series) && (rowsCount > 1 || followers.isEmpty) else {
            return nil
        }
        let (winter, summer) = (min(night.before, night.after), max(night.before, night.after))
        let fault =
            night.isSpring
            ? "this time does not exist in \(zone), where the clocks went forward"
            : "the clocks in \(zone) went back here, but the file's times do not"
        let otherwise =
            numbersHours
            ? "this day may count 23 or 25 hours: number them as the clock showed them, or remove the day's rows"
            : "pass --skip-bad-rows to leave out this hour"
        let remedy =
            ownZone.flatMap { $0 == zone ? nil : "the file names its own zone, so pass --time-zone \($0)" }
                ?? """
                compare a row from summer with the true time. If the device stays on winter time, pass --time-zone \
                \(FileZone.name(ofOffset: winter)); if on summer time, \(FileZone.name(ofOffset: summer)); if on UTC, UTC. \
                If it does change its clock, \(otherwise)
                """
        return HistoryProblem(line: night.rows.first?.line, "\(fault): \(remedy)")
    }
}
