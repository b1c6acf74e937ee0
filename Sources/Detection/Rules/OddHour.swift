/// For half an hour the series has been outside what this time of day has shown, such as a load that runs at night.
enum OddHour: Rule {
    /// The least distance: a multiple of the largest so far or a part of W, plus a part of the largest step between days.
    /// A series that wanders gets all of that step.
    private static let times = 1.2
    private static let part = 0.15
    private static let wanderPart = 0.5
    /// A range of normal readings is about this many deviations wide.
    private static let deviationsInRange = 4.0

    @inline(__always)
    static func check(_ seen: SeriesPicture.Observation, _ picture: borrowing SeriesPicture) -> Evidence? {
        let floor = part * picture.width
        guard abs(picture.oddness) > floor, picture.memory.age >= .week, !seen.isHoliday else { return nil }
        let (memory, usual) = (picture.memory, picture.hours.usual)
        let wander = (picture.wanders ? 1 : wanderPart) * memory.all[.dayStep]
        let line = picture.youth * max(times * memory.settled[.oddness], floor) + wander
        guard abs(picture.oddness) > max(line, picture.quantum), usual.distance(of: picture.value) > 0 else {
            return nil
        }
        let deviations = deviationsInRange * (picture.value - (usual.low + usual.high) / 2) / max(usual.width, floor)
        return Evidence(
            cause: .off, reason: .spike(deviations: deviations, hour: picture.hours.hourOfDay),
            ratio: abs(picture.oddness) / line,
            direction: picture.oddness)
    }
}
