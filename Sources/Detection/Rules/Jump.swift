/// One step is much larger than any before, even if it ends inside the range.
enum Jump: Rule {
    /// The multiple of the largest step.
    private static let times = 1.2
    /// A smaller step, as a part of W, is harmless however unusual.
    private static let part = 0.25

    @inline(__always)
    static func check(_ seen: SeriesPicture.Observation, _ picture: borrowing SeriesPicture) -> Evidence? {
        guard seen.surprise > 1 else { return nil }
        let line = picture.youth * max(times * picture.memory.all[.jump], part * picture.width)
        guard abs(seen.step) > max(line, SeriesPicture.stepsMin * picture.quantum), !picture.contact.isCommon else {
            return nil
        }
        return Evidence(
            cause: .off, reason: .spike(deviations: seen.deviations, hour: nil), ratio: abs(seen.step) / line,
            direction: seen.step)
    }
}
