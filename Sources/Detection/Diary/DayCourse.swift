/// Watches whether each day follows the timetable: the work begins and ends, and does so on time.
struct DayCourse: Hashable, Sendable {
    private(set) var timetable = Timetable()
    /// How much of its timetable's swing each day has shown.
    private(set) var shares = DailyFigure<Float16>()
    /// For how many days in a row the course was moved; negative if to earlier hours.
    private var movedDays: Float = 0

    private static let daysMin = 10
    private static let test = FigureTest(direction: -1, deviations: 2.5, floor: 0.45, total: 4.5)
    /// The largest deviation of the shares of a steady course.
    private static let steadyMax = 0.05
    private static let movedDaysMin: Float = 2
    private static let movedDaysMax: Float = 100

    /// - Parameters:
    ///   - passed: The days since the last one.
    ///   - isNoted: A note about the course stands, so the day teaches nothing.
    mutating func take(_ day: DiaryDay, after passed: Int, isNoted: Bool) -> [DiaryNote?] {
        let likeness = day.isOrdinary ? timetable.likeness(of: day) : nil
        shares.add(likeness?.share, after: passed)
        let usual = timetable.isKept ? shares.usual(least: Self.daysMin) : nil
        let notes = [judgeLag(usual == nil ? nil : likeness, day), judgeShare(likeness, usual, day)]
        if day.isOrdinary, !isNoted, shares.run == 0, movedDays == 0 { timetable.learn(day, likeness) }
        return notes
    }

    private mutating func judgeShare(_ likeness: Timetable.Likeness?, _ usual: UsualFigure?, _ day: DiaryDay)
        -> DiaryNote?
    {
        // Weather flattens a day now and then, so a course must be steady, or else never have been missing.
        let isReliable = usual.map { $0.deviation < Self.steadyMax || $0.lowest > $0.median - Self.test.floor } ?? false
        // A shop may close on one day of the week, so that day must be known.
        let isJudged = isReliable && likeness?.isMoved == false && (shares[7] ?? shares[14]) != nil
        var test = Self.test
        // One odd day of the weather means nothing.
        test.days = day.wanders ? 2 : 1
        guard shares.judge(usual, by: isJudged ? test : nil) != nil, let likeness else { return nil }
        return DiaryNote(
            .timetable, day.hours.mean, before: likeness.usualMean, ratio: DiaryNote.graveFrom,
            since: day.first(of: shares.run))
    }

    private mutating func judgeLag(_ likeness: Timetable.Likeness?, _ day: DiaryDay) -> DiaryNote? {
        guard let likeness, likeness.isMoved else {
            movedDays = 0
            return nil
        }
        let direction: Float = likeness.lag > 0 ? 1 : -1
        let count = min(max(movedDays * direction, 0) + 1, Self.movedDaysMax)
        movedDays = direction * count
        return count < Self.movedDaysMin
            ? nil : DiaryNote(.late, Double(likeness.lag), before: 0, since: day.first(of: Int(count)))
    }

    func isBack(from note: DiaryNote) -> Bool {
        shares[0].map { note.subject == .late ? movedDays == 0 : $0 > 1 - Self.test.floor } ?? false
    }

    mutating func code(with coder: inout some StateCoder) {
        timetable.code(with: &coder)
        shares.code(with: &coder)
        coder.code(&movedDays)
    }
}
