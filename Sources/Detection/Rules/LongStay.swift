/// The series has stayed on one side of its mean for much longer than ever before, such as a compressor that never stops.
enum LongStay: Rule {
    /// The multiple of the longest stay on that side.
    private static let times = 2.2
    /// The series must be this many times as old as its longest stay. A few cycles, or spells of weather, show no rhythm.
    private static let agesMin = 15.0
    /// The diary judges a series that usually stays for longer, as one does that follows the day or the weather. A stay of
    /// weeks is a season, even once the record that excused its beginning is forgotten.
    private static let recordMax: Seconds = 12 * .hour
    /// So many crossings of the mean show how long a stay usually is.
    private static let crossingsMin: UInt8 = 20

    @inline(__always)
    static func check(_ seen: SeriesPicture.Observation, _ picture: borrowing SeriesPicture) -> Evidence? {
        let (run, all) = (picture.side, picture.memory.all)
        guard run.length >= Run.shortest, run.ended >= crossingsMin,
            run.length > times * picture.youth * all[picture.sideRecord],
            all[picture.sideRecord] <= recordMax, run.length < .week,
            picture.memory.age > agesMin * max(all[.above], all[.notAbove])
        else { return nil }
        guard picture.isAbove || !(picture.isMostlyLow || seen.isHoliday) else { return nil }
        // A contact that rests is a case for `Stuck`.
        guard !picture.contact.isTwoValued || picture.value != picture.contact.usual else { return nil }
        let reason = AnomalyReason.staying(
            above: picture.isAbove, value: picture.mean, microseconds: run.length.microseconds)
        return Evidence(cause: .stay, reason: reason, direction: picture.isAbove ? 1 : -1)
    }
}
