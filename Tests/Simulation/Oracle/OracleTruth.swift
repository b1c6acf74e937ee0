import Core
import Telemetry

/// What was wrong in the plant, computed from the readings alone. No production code takes part.
struct OracleTruth {
    enum Kind: Equatable {
        case above, below, silence, forecast, peers

        var isOfLimit: Bool { self == .above || self == .below }
        /// Whether the store has no trace of the fault, so that the flock can learn of it only while it lasts.
        var isFleeting: Bool { self == .forecast || self == .peers }
    }

    /// A run of readings that break one limit on one side. A value holds until the next reading.
    struct Breach {
        let probe: Int
        let kind: Kind
        let limit: AlarmLimit
        let samples: ArraySlice<OraclePlant.Sample>
        let span: Range<Int>
        /// When the flock gets the reading that ends it.
        let overAt: Int
        /// Whether the flock missed readings around it, or got them late, or its clock stepped.
        var isBlurred = false

        var patience: Int { Int(limit.patience / 1_000_000) }
    }

    /// A fault that must be an alarm.
    struct Duty {
        let probe: Int
        let kind: Kind
        let priority: AlarmPriority
        /// The time of the reading that broke the limit, or of the last one before the silence, until its end.
        let span: Range<Int>
        /// From when the flock can know of the fault, until it learns of the end or loses track.
        var known: Range<Int>
        /// Whether the fault has become much worse, and must be told again while it stays so.
        var isWorse = false
        /// Whether planned work must not hold it back.
        var isBeforeWork = false
    }

    private(set) var breaches: [Breach] = []
    private(set) var duties: [Duty] = []

    private let weather: OracleWeather

    /// The seconds that an owner takes to find in the store what it has missed.
    private static let catchUp = 40
    /// The seconds that it takes to check those readings again, after other nodes have had time to store theirs.
    private static let recheck = 60

    init(_ plant: OraclePlant, _ weather: OracleWeather, _ extras: OracleExtras) {
        self.weather = weather
        for (index, probe) in plant.probes.enumerated() where !probe.limits.isEmpty && !probe.samples.isEmpty {
            let losses = losses(of: probe)
            for limit in probe.limits {
                for var breach in Self.breaches(of: limit, probe.samples, index) {
                    breach.isBlurred = isBlurred(breach, probe, losses)
                    breaches.append(breach)
                    addDuties(of: breach, probe, losses)
                }
            }
            if probe.interval > 0 { addSilences(of: probe, index, plant) }
        }
        if let (probe, at) = extras.removal {
            duties.removeAll { $0.probe == probe && $0.known.lowerBound >= at }
            for index in duties.indices where duties[index].probe == probe {
                duties[index].known = duties[index].known.clamped(to: 0..<at)
            }
        }
        duties += extras.duties(beside: self, plant, weather)
    }

    /// How often a series has stayed without a fault for the off-delay, or has swung to the other side.
    func recoveries(of probe: Int, by now: Int) -> Int {
        let all = breaches.filter { $0.probe == probe && $0.span.count >= $0.patience }
        let ends = all.filter { breach in
            let (end, sure) = (breach.span.upperBound, breach.span.upperBound + 60 - 2 * OracleWorld.step)
            return end <= now
                && (all.contains {
                    $0.kind != breach.kind && $0.span.contains(sure)
                        || $0.kind != breach.kind && (end...sure).contains($0.span.lowerBound)
                }
                    || !all.contains { $0.span.upperBound > end && $0.span.lowerBound + $0.patience < sure })
        }
        return Set(ends.map(\.span.upperBound)).count
    }

    private static func breaches(of limit: AlarmLimit, _ samples: [OraclePlant.Sample], _ probe: Int) -> [Breach] {
        func side(_ sample: OraclePlant.Sample) -> Kind? {
            sample.value > limit.high ?? .infinity ? .above : sample.value < limit.low ?? -.infinity ? .below : nil
        }
        var (found, rest) = ([Breach](), samples[...])
        while let first = rest.first {
            let run = rest.prefix { side($0) == side(first) }
            rest = rest.dropFirst(run.count)
            guard let kind = side(first) else { continue }
            found.append(
                Breach(
                    probe: probe, kind: kind, limit: limit, samples: run,
                    span: first.at..<(rest.first?.at ?? OracleWorld.end), overAt: rest.first?.arrival ?? OracleWorld.end
                ))
        }
        return found
    }

    /// The periods of a series' readings that no one owner has seen in their order.
    private func losses(of probe: OraclePlant.Probe) -> [Range<Int>] {
        var losses = weather.losses
        // After a step of the clock, a new owner cannot tell how long a value has held.
        if let step = weather.clockSteps.min() {
            losses += weather.spans(of: .handOver).filter { $0.upperBound > step }
        }
        if case .agent(let pause, _, let isPresentFirst) = probe.route {
            if losses.contains(where: { $0.contains(pause.upperBound) }) { losses.append(pause) }
            if isPresentFirst { losses.append(pause.upperBound - probe.interval..<pause.upperBound) }
        }
        return losses
    }

    private func isBlurred(_ breach: Breach, _ probe: OraclePlant.Probe, _ losses: [Range<Int>]) -> Bool {
        // The reading before tells this breach from the one before it.
        let before = probe.samples.last { $0.at < breach.span.lowerBound }?.at ?? 0
        let around = before..<breach.span.upperBound
        return breach.overAt > breach.span.upperBound || losses.contains(where: around.touches)
            || weather.clockSteps.contains { around.touches($0..<$0) }
    }

    /// Every breach that outlasts its `for` is a duty. What the owner has missed, it has to find in the store.
    private mutating func addDuties(of breach: Breach, _ probe: OraclePlant.Probe, _ losses: [Range<Int>]) {
        let span = breach.span
        guard span.count > breach.patience, let first = breach.samples.first else { return }
        var due = max(first.at + breach.patience, first.arrival)
        if let loss = losses.filter({ $0.touches(span.lowerBound..<due) }).map(\.upperBound).max() {
            // A breach that is over shows only with the reading that ends it.
            let isOver = breach.overAt < max(due, loss) + 2 * Self.recheck
            due = weather.storeSettled(from: max(due, loss, isOver ? breach.overAt : 0), for: Self.recheck)
        }
        let known = due..<max(due, breach.overAt)
        let priority = breach.limit.priority
        duties.append(Duty(probe: breach.probe, kind: breach.kind, priority: priority, span: span, known: known))
        guard let worst = breach.samples.first(where: { $0.at >= due && $0.value >= OraclePlant.extreme }) else {
            return
        }
        let eased = breach.samples.first { $0.at > worst.at && $0.value < OraclePlant.extreme }?.arrival
        let lasting = (worst.arrival..<(eased ?? OracleWorld.end)).clamped(to: known)
        guard !lasting.isEmpty else { return }
        duties.append(
            Duty(probe: breach.probe, kind: .above, priority: priority, span: span, known: lasting, isWorse: true))
    }

    /// The timeout is three intervals. It may have tripled if the owner has seen longer pauses, and every new owner
    /// waits a minute for the device and then the whole timeout again.
    private mutating func addSilences(of probe: OraclePlant.Probe, _ index: Int, _ plant: OraclePlant) {
        // An owner that starts without the store learns the rhythm when the store is back.
        let starts = weather.spans(of: .ownerDown).map {
            $0.lowerBound..<weather.storeSettled(from: $0.upperBound, for: 10)
        }
        // So does a device that is back from a silence of all its series.
        let returns = plant.probes.filter { $0.series.device == probe.series.device && $0.limits.isEmpty }.flatMap {
            other in
            zip(other.samples, other.samples.dropFirst()).filter { $1.at - $0.at > other.interval }.map {
                $1.at..<$1.at
            }
        }
        let restarts = weather.losses + starts + returns + weather.spans(of: .handOver)
        let priority = probe.limits.map(\.priority).max() ?? .low
        if probe.route == .imported, let last = probe.samples.last {
            // Nothing but an import itself tells its rhythm, and one that ended over a day ago is of a retired device.
            let age = weather.wall(last.arrival).microseconds(since: weather.trueTime(last.at))
            // Readings of the last minutes are no history, and a new device may send such a burst at any pace.
            let history = probe.samples.count {
                weather.wall($0.arrival).microseconds(since: weather.trueTime($0.at)) > ReadingBatch.historyAge
            }
            guard history > Rhythm.pausesMin + 1, age < ReadingBatch.bufferedAgeMax,
                !weather.losses.contains(where: { $0.contains(last.arrival) })
            else { return }
        }
        for (number, last) in probe.samples.enumerated() {
            let next = number + 1 < probe.samples.count ? probe.samples[number + 1].arrival : OracleWorld.end
            guard next - last.arrival > probe.interval else { continue }
            let isIrregular = weather.periods.contains { $0.span.lowerBound < last.arrival }
            // A device's other series must report once more, and a silence is held for others with the same cause.
            let wait = 3 * probe.interval * (isIrregular ? 3 : 1) + 60 + probe.interval
            let resumed = restarts.filter { $0.upperBound > last.arrival }
                .map { weather.storeSettled(from: $0.upperBound, for: Self.catchUp) + 60 }
            var covered = Int.min
            for begin in ([last.arrival] + resumed).sorted() where begin > covered {
                let cut =
                    restarts.filter { $0.upperBound > begin - (begin > last.arrival ? 100 : 0) }.map(\.lowerBound).min()
                    ?? .max
                guard min(cut, next) > begin + wait else { continue }
                covered = cut
                duties.append(
                    Duty(
                        probe: index, kind: .silence, priority: priority, span: last.at..<next,
                        known: begin + wait..<min(cut, next)))
            }
        }
    }
}
