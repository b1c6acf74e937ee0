/// One step is far larger than those of the last days, although an earlier fault or storm has had larger ones.
enum Spike: Rule {
    /// A smaller step is harmless however unusual: a part of W, and steps of the sensor.
    private static let least = (part: 0.05, steps: 3.0)

    @inline(__always)
    static func check(_ seen: SeriesPicture.Observation, _ picture: borrowing SeriesPicture) -> Evidence? {
        guard seen.spike > 1, seen.surprise > 1, !picture.contact.isCommon,
            abs(seen.step) > max(least.part * picture.width, least.steps * picture.quantum)
        else { return nil }
        return Evidence(
            cause: .off, reason: .spike(deviations: seen.deviations, hour: nil), ratio: seen.spike,
            direction: seen.step, backAt: picture.value - seen.step / 2)
    }
}
