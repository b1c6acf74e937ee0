import Telemetry

/// Finds the rise that nobody has used, as after a chip's reset or an exchange behind the same address. A burst pipe is
/// none, because it goes on.
struct LeapSieve: Sendable {
    private struct Sum {
        var amount = 0.0
        var length = 0.0
        var readings = 0
        var rises = 0
        /// The highest rate between two readings.
        var peak = 0.0

        /// The use per microsecond.
        var rate: Double { length > 0 ? amount / length : 0 }

        mutating func add(_ rise: Rise, over microseconds: Int64) {
            (amount, length) = (amount + rise.amount, length + Double(microseconds))
            (readings, rises) = (readings + rise.readings, rises + rise.rises)
            if rise.amount > peak * Double(microseconds), microseconds > 0 { peak = rise.amount / Double(microseconds) }
        }
    }

    private struct Suspect {
        var rise: Rise
        /// The mean rate that would explain its size, and the highest that would explain it as a reset. 0 if it needs none.
        let needed: (mean: Double, peak: Double)
        let before: (rate: Double, rises: Int)
        var after = Sum()
        /// Whether a later suspect was left out of `after`. One further leap explains nothing, but more are a new way of use.
        var hasTwin = false
        /// Whether it has helped to explain an earlier one.
        var isExplained = false
    }

    private static let day = CalendarUnit.day.length
    /// A leap exceeds the use of so many busy days, and this multiple of such use since the total last moved.
    private static let daysMin = 3
    private static let times = 10.0
    /// The neighbours that decide: the days before, with at least so many readings, and a day and so many readings after.
    private static let readingsBefore = 32
    private static let readingsAfter = 3
    /// With fewer rises among them, nothing is known to be usual.
    private static let risesMin = 20
    private static let suspectsMax = 8
    /// A meter that seems reset is another one if it has since counted at this multiple of the highest rate.
    private static let resetTimes = 2.0

    /// The last days of UTC that had readings, and the present one.
    private var days: [Sum] = []
    private var busiest = 0.0
    private var today = (number: Int64.min, sum: Sum())
    private var reached: Instant?
    private var movedAt: Instant?
    private var suspects: [Suspect] = []

    private var rate: Double { max(busiest, today.sum.rate) }

    func isUsual(_ amount: Double) -> Bool {
        suspects.isEmpty && amount <= rate * Double(Self.daysMin) * Double(Self.day)
    }

    mutating func take(_ rise: Rise, _ sure: inout [Rise]) {
        let end = rise.span.upperBound
        let length = end.microseconds(since: exchange(&reached, with: end) ?? rise.span.lowerBound)
        let still = Double(end.microseconds(since: movedAt ?? rise.span.lowerBound))
        let mean = rise.amount / max(Double(Self.daysMin) * Double(Self.day), Self.times * still)
        let needed = (
            mean: mean > rate ? mean : 0,
            peak: isOfOtherMeter(rise) ? rise.amount / (Self.resetTimes * Double(max(1, length))) : 0
        )
        if rise.amount > 0 || movedAt == nil { movedAt = end }
        let goesOn = suspects.last.map {
            $0.after.readings < Self.readingsAfter
                && ($0.after.rises == 0 || $0.after.rate > max($0.needed.mean, $0.needed.peak))
                && rise.amount <= Self.times * $0.rise.amount
        }
        let isSuspect =
            max(needed.mean, needed.peak) > rate && goesOn != true && (rate > 0 || suspects.isEmpty)
            && suspects.count < Self.suspectsMax
        for index in suspects.indices {
            var counted = rise
            if isSuspect, !exchange(&suspects[index].hasTwin, with: true) { counted.amount = 0 }
            suspects[index].after.add(counted, over: length)
        }
        if isSuspect {
            let rises = days.reduce(today.sum.rises) { $0 + $1.rises }
            suspects.append(Suspect(rise: rise, needed: needed, before: (rate, rises)))
        }
        while let after = suspects.first?.after, after.length >= Double(Self.day), after.readings >= Self.readingsAfter
        {
            sure.append(judgeFirst())
        }
        guard !isSuspect else { return }
        remember(rise, over: length)
        sure.append(rise)
    }

    mutating func finish(_ sure: inout [Rise]) { while !suspects.isEmpty { sure.append(judgeFirst()) } }

    private func isOfOtherMeter(_ rise: Rise) -> Bool {
        guard rise.kind == .reset else { return false }
        return rise.amount > Self.resetTimes * days.reduce(today.sum.peak) { max($0, $1.peak) }
            * Double(rise.span.length)
    }

    private mutating func remember(_ rise: Rise, over length: Int64) {
        if case let number = rise.span.upperBound.microseconds / Self.day, number != today.number {
            days.append(exchange(&today, with: (number, Sum())).sum)
            while days.count > Self.daysMin, days.dropFirst().reduce(0, { $0 + $1.readings }) >= Self.readingsBefore {
                days.removeFirst()
            }
            busiest = days.map(\.rate).max() ?? 0
        }
        today.sum.add(rise, over: length)
    }

    private mutating func judgeFirst() -> Rise {
        let suspect = suspects.removeFirst()
        guard suspect.needed.mean > suspect.after.rate || suspect.needed.peak > suspect.after.peak else {
            for index in suspects.indices where suspects[index].rise.amount <= Self.times * suspect.rise.amount {
                suspects[index].isExplained = true
            }
            return suspect.rise
        }
        guard !suspect.isExplained, suspect.before.rises + suspect.after.rises >= Self.risesMin else {
            return suspect.rise
        }
        var rise = suspect.rise
        let rate = suspect.after.readings > 0 ? suspect.after.rate : suspect.before.rate
        (rise.leap, rise.amount) = (rise.amount, rate * Double(rise.span.length))
        return rise
    }
}
