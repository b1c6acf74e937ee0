/// How the local times of one series go on from row to row.
struct TimeCourse {
    private(set) var earliest = Int64.max
    private(set) var latest = Int64.min
    private var last: Int64?
    private var lastMidnight: Int64?
    private var step: Int64 = 0
    private var stepBefore: Int64 = 0
    private var (rises, falls, ties) = (0, 0, 0)

    var isNewestFirst: Bool { falls > rises }
    var isOrdered: Bool { min(rises, falls) <= 1 + max(rises, falls) / 10 }
    /// Whether the last rows came at even intervals of at most an hour.
    var isSteady: Bool { isDense && (stepBefore == 0 || isNear(stepBefore, step)) }

    private var isDense: Bool { step != 0 && (abs(step) <= CellTime.hour || isNear(abs(step), CellTime.hour)) }

    @inline(__always)
    mutating func go(to local: Int64) {
        if let last {
            (stepBefore, step) = (step, local - last)
            if step > 0 { rises += 1 } else if step < 0 { falls += 1 } else { ties += 1 }
        }
        if local % CellTime.day == 0 { lastMidnight = local }
        (last, earliest, latest) = (local, min(earliest, local), max(latest, local))
    }

    /// Whether a row keeps the interval. Any row does while no interval is known.
    func continues(at local: Int64) -> Bool { last.map { step == 0 || isNear(local - $0, step) } ?? true }

    /// Whether a row says 00:00 for 24:00, as from a meter that counts a day from 00:15 to 00:00 under one date.
    @inline(__always)
    func endsDay(at local: Int64) -> Bool {
        last == local + CellTime.day - step && step > 0 && step < CellTime.day / 2 && local % CellTime.day == 0
            && lastMidnight.map { $0 != local || hasEndedDays } ?? true
    }

    /// Set once a row has said 00:00 for 24:00.
    var hasEndedDays = false

    /// Whether the row before the last said 00:00 for 24:00, in a file that has its newest row first.
    @inline(__always)
    func showsEndOfDay(at local: Int64) -> Bool {
        guard step > CellTime.day / 2, step < CellTime.day, let last else { return false }
        return last - step == lastMidnight && last - local == CellTime.day - step
    }

    /// - Returns: nil unless the next row is about an hour off the time that the course predicts.
    @inline(__always)
    func jump(to local: Int64) -> ClockJump? {
        guard let last, local - last != step, isDense, 10 * min(rises, falls) < max(rises, falls) else { return nil }
        let (from, to) = isNewestFirst ? (local, last) : (last, local)
        let (onward, usual, hour) = (to - from, abs(step), CellTime.hour)
        let isWhole =
            isNear(onward, usual + hour) || isNear(onward, usual - hour) || (-hour..<(-hour / 2)).contains(onward)
        // An export may name both ends of the hour that it leaves out, or sort the hour that it has twice.
        guard isWhole || isSteady && (onward == hour && 2 * usual <= hour || onward == 0 && ties == 0) else {
            return nil
        }
        return ClockJump(from: from, to: to, usual: usual, isWhole: isWhole, isInSteadyRows: isSteady)
    }

    /// A logger's interval wavers a little.
    private func isNear(_ one: Int64, _ other: Int64) -> Bool { abs(one - other) <= abs(step) / 20 }
}
