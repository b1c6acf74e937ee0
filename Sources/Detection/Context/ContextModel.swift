package import Telemetry

/// Predicts each metric of a device from its others (docs/develop/decisions/0053).
///
/// Give it the readings of one timestamp with `set`, and then call `judge`. A metric without a reading keeps its value.
package struct ContextModel: Hashable, Sendable {
    /// What the other metrics say of one.
    package struct Opinion: Hashable, Sendable {
        package let column: Int
        package let expected: Double
    }

    package struct Row: Hashable, Sendable {
        /// The metric that has moved most, if the others explain it and say otherwise.
        package var odd: Opinion?
        /// Whether that metric is in an alarm.
        package var isAlarm = false
        /// Whether the device has many metrics, and none has lately strayed from what the others say.
        package var isCalm = false
        /// Whether an alarm has just ended because it had lasted so long.
        package var hasLearnedAlarm = false

        package init() {}
    }

    struct Alarm: Hashable, Sendable {
        var column: UInt8 = 0
        /// The line as it was when the alarm began.
        var line = 0.0
        var length: Seconds = 0
    }

    private struct Suspect {
        /// Its error as a multiple of its scale.
        var times = 0.0
        var opinion: Opinion?
        var hasLasted = false
    }

    /// A reading costs time in proportion to the metrics of its model. A larger device has several.
    package static let metricsMin = 3
    package static let metricsMax = SymmetricMatrix.countMax
    /// Each metric adds its own false alarms, so an alarm needs confirming from this many metrics on.
    private static let manyMetrics = 8
    /// The least scale of an error, as a part of its metric's standard deviation.
    private static let floorAmongFew = 0.1
    private static let floorAmongMany = 0.3
    /// An error confirms alarms from this multiple of its scale, for this long, and starts one from the next multiple.
    private static let confirmTimes = 2.5
    private static let confirmsFor: Seconds = 15 * .minute
    private static let alarmTimes = 3.5
    /// Among many metrics, one that the others do not explain starts an alarm from this multiple.
    private static let unexplainedTimes = 5.0
    /// A drift starts an alarm from this multiple of its scale. It is looked at this often.
    private static let driftTimes = 5.5
    private static let driftEvery: Seconds = 5 * .minute
    /// An alarm ends below this part of its line.
    private static let backPart = 0.5
    /// The share of a metric's variance that the others must explain, for an alarm and for an opinion.
    private static let explainedForAlarm = 0.8
    private static let explainedForOpinion = 0.5
    private static let levelSpan: (Seconds, readings: Double) = (15 * .minute, 3)
    private static let pauseMax: Seconds = .hour
    /// An alarm is learned after this time, like that of a series inside its usual range.
    private static let learnedAfter: Seconds = 26 * .hour

    var columns: [ContextColumn] = []
    /// Square, row by row. Only the lower half of the covariance is kept up.
    var covariance: [Double] = []
    var weights: [Double] = []
    /// Each value's distance from its mean.
    var offsets: [Double] = []
    var alarm: Alarm?
    var time = Instant.epoch
    /// The time for which the device has reported, and the ages at which things last happened.
    var age: Seconds = 0
    var stirredAge: Seconds = 0
    var learnedAge: Seconds = 0
    var driftAge: Seconds = 0
    var rowsCount = 0.0
    var unlearnedCount = 0

    package init() {}

    package var metrics: [Metric] { columns.map(\.metric) }
    package var count: Int { columns.count }

    /// - Precondition: It has fewer than `metricsMax` metrics.
    /// - Returns: The metric's column.
    package mutating func add(_ metric: Metric) -> Int {
        let old = count
        func widened(_ matrix: [Double]) -> [Double] {
            (0..<old).flatMap { matrix[($0 * old)...].prefix(old) + [0] } + repeatElement(0, count: old + 1)
        }
        (covariance, weights) = (widened(covariance), widened(weights))
        columns.append(ContextColumn(metric))
        offsets.append(0)
        return old
    }

    package mutating func set(_ value: Double, of column: Int) {
        offsets[column] = columns[column].take(EWMAResidual.bounded(value))
    }

    /// - Parameter acceptAfter: The node's setting, in microseconds.
    package mutating func judge(at now: Instant, acceptAfter: Int64?) -> Row {
        let pause = min(max(0, now.seconds(since: time)), Self.pauseMax)
        time = now
        let hadAlarm = alarm != nil
        if pause > 0 { grow(by: pause, patience: acceptAfter.map { min(Double($0) * 1e-6, Self.learnedAfter) }) }
        var row = Row()
        row.hasLearnedAlarm = hadAlarm && alarm == nil
        // The worst of all errors, and of those that could start an alarm.
        var (worst, worstOut) = (Suspect(), Suspect())
        let freshCount = columns.count(where: \.isFresh)
        let isWhole = 2 * freshCount > count
        let floor = count >= Self.manyMetrics ? Self.floorAmongMany : Self.floorAmongFew
        var isScaled = false
        for column in columns.indices where columns[column].isFresh {
            let gain = SeriesPicture.gain(age - exchange(&columns[column].heardAge, with: age), Self.levelSpan)
            let error = residual(of: column) - columns[column].level
            let (scale, opinion) = (
                columns[column].scale(atLeast: floor), Opinion(column: column, expected: columns[column].value - error)
            )
            let times = scale > 0 ? abs(error) / scale : 0
            let isOut = times > line(of: column)
            if times > worst.times { worst = Suspect(times: times, opinion: opinion) }
            if isOut, times > worstOut.times {
                worstOut = Suspect(times: times, opinion: opinion, hasLasted: columns[column].wasOut)
            }
            if let alarm, alarm.column == column {
                if abs(error) > Self.backPart * alarm.line {
                    (row.odd, row.isAlarm) = (opinion, true)
                } else {
                    self.alarm = nil
                }
            }
            columns[column].follow(error, isOut: isOut, isWhole: isWhole, gain: alarm == nil ? gain : 0)
            isScaled = isScaled || scale > 0
        }
        if worst.times > Self.confirmTimes || alarm != nil { stirredAge = age }
        row.isCalm = count >= Self.manyMetrics && isScaled && age - stirredAge > Self.confirmsFor
        // The other metrics of a partial row may be about to follow.
        if alarm == nil, let opinion = worstOut.opinion, isWhole || worstOut.hasLasted {
            let error = abs(columns[opinion.column].value - opinion.expected)
            alarm = Alarm(column: UInt8(opinion.column), line: error * line(of: opinion.column) / worstOut.times)
            (row.odd, row.isAlarm) = (opinion, true)
        } else if alarm == nil, worst.times > Self.confirmTimes, let opinion = worst.opinion,
            columns[opinion.column].explained >= Self.explainedForOpinion
        {
            row.odd = opinion
        }
        if alarm == nil, age - driftAge >= Self.driftEvery { followDrifts(floor: floor) }
        unlearnedCount += freshCount
        if alarm == nil { learn() }
        return row
    }

    /// Starts the alarm of the metric that has drifted furthest from the others. Its next reading shows that alarm.
    private mutating func followDrifts(floor: Double) {
        let pause = min(age - exchange(&driftAge, with: age), Self.pauseMax)
        var worst = (times: Self.driftTimes, alarm: Alarm?.none)
        for column in columns.indices {
            let (drift, scale) = (
                abs(columns[column].level - columns[column].base), columns[column].driftScale(atLeast: floor)
            )
            if scale > 0, drift > worst.times * scale, columns[column].explained >= Self.explainedForAlarm {
                worst = (drift / scale, Alarm(column: UInt8(column), line: Self.driftTimes * scale))
            }
            columns[column].followLevel(after: pause)
        }
        alarm = worst.alarm
        // The other metrics' levels have followed the fault too.
        if alarm != nil { for column in columns.indices { columns[column].level = columns[column].base } }
    }

    /// The multiple of its scale from which a metric's error starts an alarm.
    private func line(of column: Int) -> Double {
        if columns[column].explained >= Self.explainedForAlarm { return Self.alarmTimes }
        return count >= Self.manyMetrics ? Self.unexplainedTimes : .infinity
    }

    func residual(of column: Int) -> Double {
        offsets.withUnsafeBufferPointer { offsets in
            weights.withUnsafeBufferPointer { weights in
                let start = column * offsets.count
                var sum = offsets[column]
                for other in offsets.indices { sum -= weights[start &+ other] * offsets[other] }
                return EWMAResidual.bounded(sum)
            }
        }
    }

    private mutating func grow(by pause: Seconds, patience: Seconds?) {
        let before = age
        age += pause
        alarm?.length += pause
        if let alarm, let patience, alarm.length >= patience { _ = accept(Int(alarm.column)) }
        if (age / .day).rounded(.down) > before / .day { for column in columns.indices { columns[column].closeDay() } }
        guard (age / Self.solveEvery).rounded(.down) > before / Self.solveEvery else { return }
        for column in columns.indices { columns[column].fade(after: Self.solveEvery) }
        if alarm == nil { solve() }
    }

    /// Takes what a metric shows now as normal.
    /// - Returns: false if it is in no alarm.
    package mutating func accept(_ column: Int) -> Bool {
        guard alarm.map({ Int($0.column) }) == column else { return false }
        alarm = nil
        for other in columns.indices {
            columns[other].level = residual(of: other)
            columns[other].base = columns[other].level
        }
        return true
    }
}
