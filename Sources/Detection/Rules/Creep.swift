/// The series has left its range within hours, in steps too small to alarm, as a tank does that warms up slowly.
enum Creep: Rule {
    /// The margin, as a part of the range of some hours ago, and of the largest step from day to day.
    private static let part = 0.3
    private static let wanderPart = 0.5

    @inline(__always)
    static func check(_ seen: SeriesPicture.Observation, _ picture: borrowing SeriesPicture) -> Evidence? {
        let earlier = picture.memory.settled
        // A value beyond the present range is a peak, or a case for `OutsideRange`.
        guard !picture.isOutside(picture.value) else { return nil }
        let distance = min(earlier.held.distance(of: picture.value), earlier.held.distance(of: seen.held))
        guard distance > 2 * picture.quantum, earlier.held.width > 0, !picture.contact.isCommon else { return nil }
        let ratio = distance / (part * picture.youth * earlier.held.width + wanderPart * earlier[.dayStep])
        guard ratio > 1 else { return nil }
        var evidence = OutsideRange.evidence(picture.value, outside: earlier.held, picture, ratio: ratio)
        evidence.hasCrept = true
        return evidence
    }
}
