/// A day's mean has moved away from the days before.
enum Drift: Rule {
    /// The least distance: a multiple of the largest step from day to day, and a part of W.
    private static let times = 2.5
    private static let part = 0.2
    /// Good sensors drift by this part of their value themselves.
    private static let valuePart = 0.002
    /// The quietest hour must have made this part of the move.
    private static let basePart = 0.2

    @inline(__always)
    static func check(_ seen: SeriesPicture.Observation, _ picture: borrowing SeriesPicture) -> Evidence? {
        guard let drift = seen.drift, picture.days.hasReference else { return nil }
        let least = max(picture.quantum, valuePart * abs(picture.mean))
        let line = max(picture.youth * max(times * picture.memory.all[.dayStep], part * picture.width), least)
        // A day without work has another mean too, but the same base load.
        guard abs(drift) > line, seen.baseDistance.map({ $0 / drift > basePart }) ?? true else { return nil }
        return Evidence(cause: .drift, reason: .drifted(by: drift), ratio: abs(drift) / line, direction: drift)
    }
}
