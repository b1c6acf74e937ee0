/// The value has not changed for much longer than ever before. Resting at an edge of the range has its own record.
enum Stuck: Rule {
    /// The multiple of the longest standstill.
    private static let times = 1.5
    /// So many changes show that the series is one that moves.
    private static let changesMin: UInt8 = 20
    /// Fewer equal readings are chance.
    private static let readingsMin: UInt8 = 4

    @inline(__always)
    static func check(_ seen: SeriesPicture.Observation, _ picture: borrowing SeriesPicture) -> Evidence? {
        let run = picture.still
        guard run.length >= Run.shortest, run.readings >= readingsMin, run.ended >= changesMin, picture.usual.width > 0
        else { return nil }
        guard run.length > times * picture.youth * picture.memory.all[picture.stillRecord] else { return nil }
        return Evidence(cause: .stuck, reason: .stuck(value: picture.value, microseconds: run.length.microseconds))
    }
}
