/// A reading is beyond all readings of the last weeks, or the series stays beyond its usual range.
enum OutsideRange: Rule {
    /// The margin for a single reading grows by this part of how far peaks have left the usual range.
    private static let spikePart = 0.3
    /// A value that earlier peaks have reached alarms when it lasts this long, and longer than the series' routine.
    private static let peakLength: Seconds = 5 * .minute

    @inline(__always)
    static func check(_ seen: SeriesPicture.Observation, _ picture: borrowing SeriesPicture) -> Evidence? {
        check(picture.value, lasts: picture.outside.length >= max(peakLength, picture.routineLength), picture)
    }

    static func check(_ value: Double, lasts: Bool, _ picture: borrowing SeriesPicture) -> Evidence? {
        let (held, peaks) = (picture.usual, picture.memory.all.peaks)
        guard held.distance(of: value) > 0, !picture.contact.isCommon else { return nil }
        guard peaks.width > 0 else {
            guard picture.isOutside(value) else { return nil }
            if picture.resumes(at: value) { return evidence(value, outside: held, picture, ratio: 1) }
            return Evidence(cause: .far, reason: .rare(value: value), direction: value - picture.mean)
        }
        let spikes = max(0, value > held.high ? peaks.high - held.high : held.low - peaks.low)
        // What an earlier season has shown is no record.
        let known = held.distance(of: value) < held.width ? peaks.union(picture.memory.former) : peaks
        let single = known.distance(of: value) / (picture.margin + spikePart * spikes)
        let ratio = lasts ? max(single, held.distance(of: value) / picture.margin) : single
        return ratio > 1 ? evidence(value, outside: held, picture, ratio: ratio) : nil
    }

    static func evidence(_ value: Double, outside range: Extent, _ picture: borrowing SeriesPicture, ratio: Double)
        -> Evidence
    {
        let edge = range.edge(near: value)
        // A calm month says little about how far a series may wander.
        let width = max(range.width, 2 * picture.quantum, picture.wanders ? picture.memory.former.width : 0)
        let isFar = range.distance(of: value) > width && !picture.resumes(at: value)
        return Evidence(
            cause: isFar ? .far : .off,
            reason: isFar ? .unseen(value: value, edge: edge) : .beyond(value: value, edge: edge),
            ratio: ratio, direction: value - edge)
    }
}
