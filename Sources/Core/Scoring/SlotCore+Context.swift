import Detection
import Ports
import Telemetry

/// Where the series of a slot are in their devices' `ContextModel`s. A model is part of the state of its first series,
/// its carrier, and moves with that to other owners and to the store.
struct ContextSeats: Hashable, Sendable {
    struct Seat: Hashable, Sendable {
        let carrier: UInt32
        let column: UInt8
    }

    /// By the series' numbers. It ends with the last series that has a seat.
    private var seats: [Seat?] = []
    /// The carrier of each device's model that takes new metrics.
    fileprivate var newest: [DeviceID: Int] = [:]

    var isEmpty: Bool { seats.isEmpty }

    subscript(number: Int) -> Seat? {
        get { number < seats.count ? seats[number] : nil }
        set {
            while seats.count <= number { seats.append(nil) }
            seats[number] = newValue
        }
    }
}

/// The readings of a call that share a timestamp and a model, and what the model says of them.
struct ContextRow {
    /// The index of the first reading after them.
    var end = 0
    var found = ContextModel.Row()
    /// The series that `found.odd` is about.
    var odd: Int?
    /// Whether the device's panel is known to take no readings.
    var skipsPanel = false

    /// False for nearly all readings, which then skip `weigh`.
    func mayChange(_ result: ScoreResult) -> Bool { odd != nil || (found.isCalm && result == .anomaly) }
}

/// Judges each metric by the others of its device (docs/develop/decisions/0053).
extension SlotCore.Open {
    /// Looks ahead to the end of the row that begins with this reading, so that each of its verdicts knows the whole row.
    mutating func row(from start: Int, of call: ScoreCall, before end: Int, _ models: inout ModelRegistry) -> ContextRow
    {
        var row = ContextRow(end: start)
        var (carrier, isFresh) = (Int?.none, false)
        let time = call.times[start]
        while row.end < end, call.mayShareRow(start, row.end) {
            let (name, value) = (call.series[Int(call.seriesIndices[row.end])], call.values[row.end])
            guard let number = series.number(of: name), let seat = seats[number],
                carrier ?? Int(seat.carrier) == seat.carrier
            else { break }
            (carrier, row.end) = (Int(seat.carrier), row.end + 1)
            guard series[at: number]?.isNewMeasurement(value, at: time, of: name, &models) == true else { continue }
            series[at: Int(seat.carrier)]?.context?.set(value, of: Int(seat.column))
            isFresh = true
        }
        guard let carrier, isFresh,
            let found = series[at: carrier]?.context?.judge(at: time, acceptAfter: models.acceptAfter)
        else { return row }
        row.found = found
        if row.end - start > DevicePanel.metricsMax, let name = panels[series.series(at: carrier).device] {
            row.skipsPanel = series[name]?.panel?.isApart == true
        }
        if let odd = found.odd, let metric = series[at: carrier]?.context?.metrics[odd.column] {
            row.odd = series.number(of: Series(device: series.series(at: carrier).device, metric: metric))
        }
        return row
    }

    /// Adds what the device's other metrics say to the verdict on a series' newest reading.
    mutating func weigh(_ own: Verdict, on reading: Reading, by row: ContextRow) -> Verdict {
        guard let number = series.number(of: reading.series),
            let verdict = row.verdict(own, on: reading, isOdd: number == row.odd)
        else { return own }
        series[at: number]?.amend(verdict)
        return verdict
    }

    /// Gives a new series its seat, and also its device's earlier ones once they are enough.
    mutating func seat(_ name: Series) {
        if seats.newest[name.device] == nil { return seatAll(of: name.device) }
        if let number = series.number(of: name), seats[number] == nil { seat(number) }
    }

    private mutating func seatAll(of device: DeviceID) {
        guard series.numbers(of: device).isLonger(than: ContextModel.metricsMin - 1) else { return }
        for number in series.numbers(of: device).filter({ seats[$0] == nil }).sorted() { seat(number) }
    }

    private mutating func seat(_ number: Int) {
        let name = series.series(at: number)
        var carrier = seats.newest[name.device] ?? number
        if series[at: carrier]?.context?.count ?? .max >= ContextModel.metricsMax {
            (carrier, seats.newest[name.device]) = (number, number)
            series[at: number]?.context = ContextModel()
        }
        guard let column = series[at: carrier]?.context?.add(name.metric) else { return }
        seats[number] = ContextSeats.Seat(carrier: UInt32(carrier), column: UInt8(column))
    }

    /// Rebuilds `seats` after a bulk change. Of two models that two owners began for one series, the first stays.
    mutating func indexSeats() {
        seats = ContextSeats()
        for carrier in series.indices {
            guard let metrics = series[at: carrier]?.context?.metrics else { continue }
            let device = series.series(at: carrier).device
            let numbers = metrics.map { series.number(of: Series(device: device, metric: $0)) }
            guard numbers.first == carrier, numbers.allSatisfy({ $0.flatMap { seats[$0] } == nil }) else {
                series[at: carrier]?.context = nil
                continue
            }
            for case (let column, let number?) in numbers.enumerated() {
                seats[number] = ContextSeats.Seat(carrier: UInt32(carrier), column: UInt8(column))
            }
            if seats.newest[device] == nil || metrics.count < ContextModel.metricsMax { seats.newest[device] = carrier }
        }
        for device in series.devices { seatAll(of: device) }
    }

    /// Applies an operator's feedback to the model in which a series has its seat.
    /// - Returns: Whether an alarm was accepted.
    mutating func teachContext(_ lesson: OperatorFeedback, of name: Series) -> Bool {
        guard let seat = series.number(of: name).flatMap({ seats[$0] }) else { return false }
        series[at: Int(seat.carrier)]?.unsaved.noteNews()
        if lesson == .relearn { series[at: Int(seat.carrier)]?.context = nil }
        return lesson == .accept && series[at: Int(seat.carrier)]?.context?.accept(Int(seat.column)) == true
    }
}

extension ContextRow {
    /// The scores between those of a reading that continues an alarm and of one that starts it.
    private static let unconfirmedScores = 0.52...0.54
    private static let alarmScore = 0.55
    private static let model = ModelID(name: DevicePanel.model.name, version: 2)

    /// - Returns: nil if the series' own verdict stands. Those of limits, sensor errors and contacts always do.
    fileprivate func verdict(_ own: Verdict, on reading: Reading, isOdd: Bool) -> Verdict? {
        guard own.result == .normal || own.result == .anomaly, own.model != Detector.errorModel else { return nil }
        let expected = isOdd ? found.odd?.expected : nil
        if let expected, found.isAlarm, own.score < Self.alarmScore {
            return Verdict(result: .anomaly, score: Self.alarmScore, model: Self.model, isLate: own.isLate)
                .with(.context(reading.series.metric, reading.value, expected: expected))
        }
        let isNews = own.score >= Detector.newsLine
        guard own.result == .anomaly, expected == nil ? found.isCalm : isNews, let finding = own.finding,
            finding.sign != .limit, finding.sign != .contact, let marked = finding.weighed(against: expected)
        else { return nil }
        let (low, high) = (Self.unconfirmedScores.lowerBound, Self.unconfirmedScores.upperBound)
        let score = expected == nil && isNews ? low + (high - low) * own.score : own.score
        return Verdict(result: .anomaly, score: score, model: own.model, isLate: own.isLate).with(marked)
    }
}

extension SeriesState {
    /// Whether a reading is its series' newest, and a number that can predict others.
    fileprivate mutating func isNewMeasurement(
        _ value: Double, at now: Instant, of name: Series, _ models: inout ModelRegistry
    )
        -> Bool
    {
        time ?? .distantPast < now && value.isFinite && !hasStates && !StateWord.isCode(value)
            && !ErrorCode.all.contains(value) && !detector.isKnownCounter() && models.roles.role(of: name) == .watched
            && models.roles.validRange(of: name)?.contains(value) != false
    }
}
