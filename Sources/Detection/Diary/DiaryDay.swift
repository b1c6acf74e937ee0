/// One day of a series, as it has ended.
struct DiaryDay {
    /// Counted from the epoch in local time.
    let number: Int64
    /// The means of its hours; empty if too many are missing.
    let hours: [Double]
    let cycles: (starts: Double, run: Seconds)?
    /// Neither a holiday nor a day that the rules have spoken for.
    let isOrdinary: Bool
    /// W, and the smallest step of the sensor.
    let width: Double
    let quantum: Double
    /// The smallest rise of a counter; nil for other series.
    let tick: Double?
    let wanders: Bool

    /// The hours, with each rise of a counter shared among the hours in which it stood still before. A total in whole
    /// cubic metres stands still for hours, even while a pipe leaks.
    /// - Parameter isMost: Gives the highest flow that such a pause allows.
    func flows(isMost: Bool = false) -> [Double] {
        guard let tick else { return hours }
        var (flows, still) = (hours, 0)
        for (hour, mean) in (hours + [tick]).enumerated() {
            // A rise just after a full hour leaves a trace in the next.
            guard abs(mean) >= tick / 2 else {
                still += 1
                continue
            }
            for index in hour - still..<hour { flows[index] = tick / Double(isMost ? still : still + 1) }
            still = 0
        }
        return flows
    }

    /// The median distance of the hours from their median.
    var swing: Double {
        let median = hours.median
        return hours.map { abs($0 - median) }.median
    }

    /// 0 for a working day and 1 at the weekend. The epoch was a Thursday.
    static func kind(of number: Int64) -> Int { (number % 7 + 7 + 3) % 7 >= 5 ? 1 : 0 }

    /// The first of so many days that end with this one.
    func first(of days: Int) -> Int64 { number - Int64(days) + 1 }
}
