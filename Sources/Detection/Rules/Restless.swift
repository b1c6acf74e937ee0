/// The series moves much more than in its liveliest hour so far, such as a compressor that cycles too fast.
enum Restless: Rule {
    /// The multiple of that hour.
    private static let times = 1.5

    @inline(__always)
    static func check(_ seen: SeriesPicture.Observation, _ picture: borrowing SeriesPicture) -> Evidence? {
        let most = picture.memory.settled[.restlessness]
        let ratio = picture.restlessness / (times * picture.youth * max(most, picture.quantum / 2))
        guard ratio > 1, most > 0 else { return nil }
        return Evidence(cause: .restless, reason: .restless(times: picture.restlessness / most), ratio: ratio)
    }
}
