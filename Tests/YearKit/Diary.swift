/// Premises that keep readings, and write logs of them. Times are in seconds.
protocol LoggedPremises: Premises {
    /// Lets time pass, in a part of which these sensors have this temperature, and the bystander counts so much.
    /// - Returns: That part.
    func liveThrough(_ celsius: Double, at sensors: [Sensor], use: Double) -> Range<Int64>

    /// Strikes out the readings of a past span.
    func strike(_ sensor: Sensor, in span: Range<Int64>)

    /// Imports this temperature for a past span. The sensor is as usual again at its end.
    func backfill(_ sensor: Sensor, _ celsius: Double, in span: Range<Int64>)

    /// The log of all days so far.
    func log(of place: String?, on node: Int) async throws -> LogText
}

struct LogText {
    struct Excursion: Hashable {
        let sensor: String
        let place: String
        let span: Range<Int64>
        let worst: Double
    }

    struct Correction {
        let isStrike: Bool
        let span: ClosedRange<Int64>
    }

    var excursions: Set<Excursion> = []
    var corrections: [Correction] = []
    /// The times in which a limit did not apply, by the sensor.
    var rests: [String: [Range<Int64>]] = [:]
    /// The sum of all days and series.
    var secondsBeyond: Int64 = 0
    var limitsChangedAt: [Int64] = []
    var firstKindsAt: [Int64] = []
    /// The bystander's use on each day: by the log, and by a summary of that day alone.
    var uses: [(day: Range<Int64>, logged: Double, summed: Double)] = []
}

/// What has truly happened in the freezers. No later act may change what a log says of it (laws 2 and 4).
struct Diary {
    private struct Entry {
        let sensor: Sensor
        let place: Int
        let shop: Int?
        var span: Range<Int64>
        var celsius: Double
        let isBreach: Bool
        /// A freezer's first limits also cover its earlier readings, and so does the explanation of its metric.
        let isUnguarded: Bool
        let isUnderstood: Bool
        /// So does its first kind.
        let hasKind: Bool
        let isResting: Bool
        var isStruck = false
        var isImported = false
    }

    /// An imported thaw begins so many seconds after the last one, and lasts as long.
    private static let importSeconds: Int64 = 240

    private var entries: [Entry] = []
    private var uses: [(time: Int64, amount: Double)] = []
    /// Shows that the checks had something to check.
    private(set) var breachesCount = 0
    private(set) var correctionsCount = 0

    mutating func forget(_ sensor: String) { entries.removeAll { $0.sensor.id == sensor } }

    mutating func live(in world: World, on premises: any LoggedPremises) {
        let (celsius, use) = ([-5.0, -12, -35][uses.count % 3], Double(1 + uses.count % 4))
        let span = premises.liveThrough(celsius, at: world.sensors, use: use)
        let (breaking, guarded) = (
            world.sensors(breaking: .reaches(celsius: celsius)), world.sensors(breaking: .probeDies)
        )
        uses.append((span.lowerBound, use))
        breachesCount += breaking.count
        for freezer in world.freezers.values {
            guard case let id = freezer.sensor.id, let place = world.settings.homes[id] else { continue }
            entries.append(
                Entry(
                    sensor: freezer.sensor, place: place, shop: world.settings.places[place]?.parent, span: span,
                    celsius: celsius, isBreach: breaking.contains(id),
                    isUnguarded: !guarded.contains(id), isUnderstood: freezer.isUnderstood,
                    hasKind: world.settings.kinds[id] != nil, isResting: world.resting.contains(id)))
        }
    }

    /// A strike takes the sensor's last thaw out, and corrected values for the same times may follow. An import repeats it.
    mutating func follow(_ move: Move, on premises: any LoggedPremises) {
        func last(of sensor: Sensor) -> Int? {
            entries.lastIndex { $0.sensor == sensor }.flatMap {
                entries[$0].isStruck || entries[$0].isImported ? nil : $0
            }
        }
        switch move.act {
        case .strike(let sensor):
            guard let index = last(of: sensor) else { return }
            premises.strike(sensor, in: entries[index].span)
            var corrected = entries[index]
            entries[index].isStruck = true
            guard move.manner.number.isMultiple(of: 2) else { break }
            (corrected.celsius, corrected.isImported) = (corrected.celsius + 0.5, true)
            premises.backfill(sensor, corrected.celsius, in: corrected.span)
            entries.append(corrected)
        case .importHistory(let sensor):
            guard var again = last(of: sensor).map({ entries[$0] }) else { return }
            let start = again.span.upperBound + Self.importSeconds
            (again.span, again.isImported) = (start..<start + Self.importSeconds, true)
            premises.backfill(sensor, again.celsius, in: again.span)
            entries.append(again)
        default: return
        }
        correctionsCount += 1
    }

    /// - Parameter place: nil for the whole plant.
    /// - Returns: The first thing that is wrong in its log.
    func check(_ log: LogText, of place: Int?, _ settings: Settings) -> (law: Year.Breach.Law, words: String)? {
        var rest = log.excursions
        for entry in entries where [nil, entry.place, entry.shop].contains(place) {
            if entry.isStruck || entry.isImported,
                !log.corrections.contains(where: {
                    $0.isStrike == entry.isStruck && $0.span.contains(entry.span.lowerBound)
                })
            {
                return (.past, "the log has no line on the correction of \(entry)")
            }
            guard !entry.isStruck else { continue }
            if entry.isResting,
                log.rests[entry.sensor.id]?.contains(where: { $0.contains(entry.span.lowerBound) }) != true
            {
                return (.past, "the log does not say that a limit rested at \(entry)")
            }
            let own = LogText.Excursion(
                sensor: entry.sensor.id, place: settings.path(entry.place), span: entry.span,
                worst: entry.sensor.value(entry.celsius))
            let isExplained =
                entry.isUnguarded && log.limitsChangedAt.contains { $0 > entry.span.lowerBound }
                || !entry.hasKind && log.firstKindsAt.contains { $0 > entry.span.lowerBound }
            guard entry.isBreach || isExplained || !entry.isUnderstood else { continue }
            if rest.remove(own) == nil, entry.isBreach {
                return (
                    .past,
                    "the log lacks \(own), and has \(rest.filter { $0.sensor == own.sensor && $0.span.overlaps(own.span) })"
                )
            }
        }
        if let made = rest.min(by: { $0.span.lowerBound < $1.span.lowerBound }) {
            return (.past, "the log makes up \(made)")
        }
        if log.secondsBeyond != log.excursions.reduce(0, { $0 + Int64($1.span.count) }) {
            return (.twoAnswers, "the days have \(log.secondsBeyond) s beyond a limit, unlike the excursions")
        }
        for (day, logged, summed) in log.uses {
            let used = uses.filter { day.contains($0.time) }.reduce(0) { $0 + $1.amount }
            if logged != used || summed != used {
                return (.twoAnswers, "\(used) was used, not \(logged) and \(summed)")
            }
        }
        return place == nil && log.uses.isEmpty ? (.past, "the log lacks the meter") : nil
    }
}
