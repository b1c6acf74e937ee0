import Ports
import Telemetry

/// A plant and all that it will report. Times are true seconds since the start, whatever any clock says.
struct OraclePlant {
    struct Sample {
        let at: Int
        var value: Double
        /// When the flock gets the reading.
        var arrival: Int
    }

    /// How a device's readings reach the flock.
    enum Route: Equatable {
        case stamped
        /// The readings get the time of their receipt.
        case unstamped
        /// An agent buffers during `pause`, then sends batches of this size. It may send the present reading first.
        case agent(pause: Range<Int>, batch: Int, isPresentFirst: Bool)
        case imported
        /// Each reading is a request of its own, in the order of the samples.
        case logger
    }

    struct Probe {
        let series: Series
        /// 0 for a contact, which reports only changes.
        let interval: Int
        let route: Route
        var samples: [Sample] = []
        /// The limits that the operator means for this series, however they are spelled.
        var limits: [AlarmLimit] = []

        /// Whether the series has come to this unusual level from another, and had not left it before `time`.
        func hasLeapt(to value: Double, by now: Int, holdingAt time: Int) -> Bool {
            let past = samples.filter { $0.arrival <= now }
            guard let last = past.lastIndex(where: { $0.value.rounded(.down) == value.rounded(.down) }),
                value.rounded(.down) != OraclePlant.usual
            else { return false }
            return past[..<last].contains { $0.value.rounded(.down) != value.rounded(.down) }
                && past.dropFirst(last + 1).first?.arrival ?? now >= time
        }
    }

    /// A value far beyond all others.
    static let extreme = 200.0
    static let usual = 4.0

    private(set) var probes: [Probe] = []
    private(set) var places: [DeviceID: Place] = [:]
    private var random: SeededGenerator

    var limits: [AlarmLimit] { probes.flatMap(\.limits) }

    init(seed: UInt64, _ weather: OracleWeather) {
        random = SeededGenerator(seed: seed)
        for number in 0..<3 {
            let route: Route = random.oneIn(2) ? .stamped : .unstamped
            switch random.draw(below: 9) {
            case 0...2: addProbe(of: "freezer-\(number)", route)
            case 3, 4: addDoor("door-\(number)", route)
            case 5, 6: addController("controller-\(number)", route)
            case 7: addAgent("agent-\(number)")
            default: addImport("meter-\(number)")
            }
        }
        // A node whose clock is far behind refuses timestamps as lying in the future, and says so to the device.
        for index in probes.indices where probes[index].route != .unstamped {
            probes[index].samples.removeAll {
                weather.trueTime($0.at).microseconds(since: weather.wall($0.arrival)) > Alert.aheadMax
            }
        }
    }

    init(_ probes: [Probe]) { (self.probes, random) = (probes, SeededGenerator(seed: 0)) }

    func words(_ duty: OracleTruth.Duty) -> String {
        let series = probes[duty.probe].series
        return "\(series.device)/\(series.metric) \(duty.kind) \(duty.priority) in \(duty.span), known in \(duty.known)"
    }

    /// Adds a series whose readings do not pass the owner.
    /// - Returns: The probe's index.
    mutating func add(_ series: Series) -> Int {
        probes.append(Probe(series: series, interval: 0, route: .stamped))
        return probes.count - 1
    }

    /// - Returns: The probe's index.
    mutating func addVat(warmIn span: Range<Int>) -> Int {
        let series = Series(device: DeviceID(unchecked: "vat"), metric: Metric(unchecked: "temperature"))
        let samples = stride(from: 0, to: OracleWorld.end, by: 60).map {
            Sample(at: $0, value: (span.contains($0) ? 8.1 : 7.8) + Double(random.draw(below: 20)) / 100, arrival: $0)
        }
        let limit = AlarmLimit(
            id: "vat", metric: series.metric, devices: GlobPattern("vat"), low: nil, high: 8, hysteresis: 0,
            patience: 0, priority: .high)
        probes.append(Probe(series: series, interval: 60, route: .unstamped, samples: samples, limits: [limit]))
        return probes.count - 1
    }

    private mutating func addProbe(of name: String, _ route: Route) {
        let device = DeviceID(unchecked: name)
        let (metric, spelled) = random.pick([
            ("temperature", "temperature"), ("Temp1", "Temp1"), ("Temp1", "Temp*"), ("temp[left]", "temp"),
        ])
        var probe = Probe(
            series: Series(device: device, metric: Metric(unchecked: metric)), interval: random.pick([20, 30, 60]),
            route: route)
        let place = random.oneIn(4) ? "Hall \(name)" : nil
        places[device] = place.map { Place("\($0)/Shelf") }
        let priority = random.pick(AlarmPriority.allCases)
        var bounds: [(low: Double?, high: Double, priority: AlarmPriority)] = [(random.oneIn(3) ? nil : 0, 8, priority)]
        if priority < .high, random.oneIn(2) { bounds.append((nil, 20, .high)) }
        for (low, high, priority) in bounds {
            probe.limits.append(
                AlarmLimit(
                    id: "\(name)-\(priority.name)", metric: Metric(unchecked: spelled),
                    devices: place == nil ? GlobPattern(name) : .all, place: place, low: low, high: high,
                    hysteresis: 0.5, patience: OracleWorld.micro(random.pick([0, 30, 60, 60, 300])), priority: priority)
            )
        }
        probe.samples = samples(every: probe.interval)
        probes.append(probe)
    }

    /// Spells that are brief or last, stutter, return, get worse and swing to the other side.
    private mutating func samples(every interval: Int) -> [Sample] {
        var (level, changeAt) = (Self.usual, random.even(in: 100..<1_500))
        return stride(from: random.even(in: 0..<interval), to: OracleWorld.end, by: interval).map { at in
            if at >= changeAt, at < OracleWorld.calmFrom {
                let isBack = level != Self.usual && !random.oneIn(3)
                level = isBack ? Self.usual : random.pick([12, 12, 12, 24, Self.extreme, -6])
                changeAt = at + random.even(in: random.pick([2..<60, 60..<400, 400..<1_500]))
            }
            return Sample(at: at, value: level + Double(random.draw(below: 20)) / 100, arrival: at)
        }
    }

    private mutating func addDoor(_ name: String, _ route: Route) {
        let series = Series(device: DeviceID(unchecked: name), metric: Metric(unchecked: "open"))
        var probe = Probe(series: series, interval: 0, route: route)
        probe.limits = [
            AlarmLimit(
                id: name, metric: series.metric, devices: GlobPattern(name), low: nil, high: 0,
                patience: OracleWorld.micro(random.pick([30, 60, 300])), priority: random.pick([.medium, .high]))
        ]
        var at = 0
        while at < OracleWorld.calmFrom {
            let isOpen = probe.samples.count % 2 == 1
            probe.samples.append(Sample(at: at, value: isOpen ? 1 : 0, arrival: at))
            at += random.even(in: random.pick([2..<20, 20..<400, 400..<1_500]))
        }
        probes.append(probe)
    }

    /// A probe that dies, and may come back, while its device goes on.
    private mutating func addController(_ name: String, _ route: Route) {
        addProbe(of: name, route)
        let death = random.even(in: 500..<3_000)
        let dead = death..<(random.oneIn(3) ? .max : min(OracleWorld.calmFrom, death + random.even(in: 40..<1_500)))
        probes[probes.count - 1].samples.removeAll { dead.contains($0.at) }
        let series = Series(device: DeviceID(unchecked: name), metric: Metric(unchecked: "voltage"))
        let samples = stride(from: 0, to: OracleWorld.end, by: 60).map { Sample(at: $0, value: 230, arrival: $0) }
        probes.append(Probe(series: series, interval: 60, route: route, samples: samples))
    }

    private mutating func addAgent(_ name: String) {
        let from = random.even(in: 500..<2_200)
        let pause = from..<from + 1_200
        addProbe(of: name, .agent(pause: pause, batch: random.pick([4, 1_000]), isPresentFirst: random.oneIn(3)))
        let last = probes.count - 1
        for index in probes[last].samples.indices where pause.contains(probes[last].samples[index].at) {
            probes[last].samples[index].arrival = pause.upperBound
            // Every other agent has a fault that is long over when it is delivered.
            guard from.isMultiple(of: 4), probes[last].samples[index].at < from + 240 else { continue }
            probes[last].samples[index].value = 24
        }
    }

    /// A device that stops right after its history was imported.
    private mutating func addImport(_ name: String) {
        addProbe(of: name, .imported)
        let (arrival, interval) = (random.even(in: 100..<3_000), probes[probes.count - 1].interval)
        let newest = arrival - random.pick([0, 1_000])
        probes[probes.count - 1].samples = (0..<60).reversed().map {
            Sample(at: newest - $0 * interval, value: Self.usual, arrival: arrival)
        }
    }
}

extension SeededGenerator {
    mutating func oneIn(_ count: Int) -> Bool { draw(below: count) == 0 }
    mutating func pick<Choice>(_ choices: [Choice]) -> Choice { choices[draw(below: choices.count)] }
    /// The oracle's world moves in steps of two seconds.
    mutating func even(in range: Range<Int>) -> Int { (range.lowerBound + draw(below: range.count)) & ~1 }
}
