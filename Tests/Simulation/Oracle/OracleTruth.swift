import Telemetry

/// What was wrong in the plant, computed from the readings alone. No production code takes part.
struct OracleTruth {
    enum Kind: Equatable { case above, below, silence }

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
        let known: Range<Int>
        /// Whether the fault has become much worse, and must be told again while it stays so.
        var isWorse = false
    }

    private(set) var breaches: [Breach] = []
    private(set) var duties: [Duty] = []
    private let weather: OracleWeather

    /// The seconds that an owner takes to find in the store what it has missed.
    private static let catchUp = 40

    init(_ plant: OraclePlant, _ weather: OracleWeather) {
        self.weather = weather
        for (index, probe) in plant.probes.enumerated() where !probe.limits.isEmpty && !probe.samples.isEmpty {
            let losses = losses(of: probe)
            for limit in probe.limits {
                for var breach in Self.breaches(of: limit, probe.samples, index) {
                    breach.isBlurred = isBlurred(breach, probe, losses)
                    breaches.append(breach)
                    addDuties(of: breach, losses)
                }
            }
            if probe.interval > 0 { addSilences(of: probe, index, plant) }
        }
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
        // After a step of the clock, a new owner cannot tell whether the store has readings that its state lacks.
        if probe.route == .unstamped, let step = weather.clockSteps.min() {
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

    /// A loss cuts a breach into stretches, and each that outlasts the `for` is a duty. A stretch begins with the next
    /// reading, or when the owner has had the time to find the last one in the store.
    private mutating func addDuties(of breach: Breach, _ losses: [Range<Int>]) {
        let span = breach.span
        let cuts = losses.filter { $0.overlaps(span) }
        let resumed = cuts.flatMap { loss in
            [breach.samples.first { $0.at >= loss.upperBound }?.at].compactMap(\.self)
                + [weather.storeSettled(from: loss.upperBound, for: Self.catchUp)].filter { stored in
                    // After a step of the clock, the store cannot tell which of its readings came last.
                    weather.clockSteps.allSatisfy { $0 > stored }
                        && breach.samples.allSatisfy { $0.at > stored || $0.arrival == $0.at }
                }
        }
        var covered = Int.min
        for begin in ([span.lowerBound] + resumed).sorted() where begin > covered {
            let cut = losses.filter { $0.upperBound > begin }.map(\.lowerBound).min() ?? .max
            guard min(cut, span.upperBound) - begin > breach.patience + (cuts.isEmpty ? 0 : 10) else { continue }
            covered = cut
            let arrival = breach.samples.last { $0.at <= begin }?.arrival ?? begin
            // A new owner reads from the wall clock how long a value has held. If that went back, the `for` starts anew.
            let anew = weather.spans(of: .handOver).map(\.lowerBound).filter {
                (begin...begin + breach.patience).contains($0) && weather.wall($0) < weather.wall(begin)
            }
            let due = max((anew.max() ?? begin) + breach.patience, arrival)
            guard anew.isEmpty || due + 10 < min(cut, span.upperBound) else { continue }
            let known = due..<max(due, min(cut, breach.overAt))
            let priority = breach.limit.priority
            duties.append(Duty(probe: breach.probe, kind: breach.kind, priority: priority, span: span, known: known))
            guard let worst = breach.samples.first(where: { $0.at >= due && $0.value >= OraclePlant.extreme }) else {
                continue
            }
            let eased = breach.samples.first { $0.at > worst.at && $0.value < OraclePlant.extreme }?.arrival
            let lasting = (worst.arrival..<(eased ?? OracleWorld.end)).clamped(to: known)
            guard !lasting.isEmpty else { continue }
            duties.append(
                Duty(probe: breach.probe, kind: .above, priority: priority, span: span, known: lasting, isWorse: true))
        }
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
            guard age < ReadingBatch.bufferedAgeMax, !weather.losses.contains(where: { $0.contains(last.arrival) })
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
