import Telemetry

/// Finds silences with a common cause, such as a failed gateway.
///
/// A device failed between its last reading and the time the next was due. Devices whose spans share a moment are taken
/// to have one cause if there are far more of them than usually fall silent in such a span.
enum SilenceGroup {
    /// Removes and returns the largest group of silences with a common cause.
    /// - Parameter all: the silences, sorted by start.
    static func take(from all: inout [GroupedEpisode], _ limits: AlertLimits) -> [GroupedEpisode]? {
        guard let first = all.first, let last = all.last, let moment = busiestMoment(of: all) else { return nil }
        func isMember(_ one: GroupedEpisode) -> Bool { one.start <= moment && moment <= one.due }
        let members = all.filter(isMember)
        let others = all.filter { !isMember($0) }
        let watched = Double(max(limits.lookBack, last.start.microseconds(since: first.start)))
        let usual = others.reduce(0) { $0 + min(1, Double($1.due.microseconds(since: $1.start)) / watched) }
        let devices = Set(members.map(\.line.series.device)).count
        guard devices >= limits.silentDevicesMin, Double(devices) >= limits.silentTimesUsual * usual else { return nil }
        all = others
        return members
    }

    /// The moment covered by the most spans; the latest in a tie.
    private static func busiestMoment(of all: [GroupedEpisode]) -> Instant? {
        let dues = all.map(\.due).sorted()
        var (closed, most) = (0, 0)
        var moment: Instant?
        for (index, one) in all.enumerated() {
            while closed < index, dues[closed] < one.start { closed += 1 }
            if index - closed >= most { (most, moment) = (index - closed, one.start) }
        }
        return moment
    }
}
