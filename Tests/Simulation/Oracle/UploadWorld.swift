import Ports
import Telemetry

/// Proves that the alarms of an upload do not depend on the order or the pace of its readings.
///
/// A logger is live, and sends the readings of the hours before. The list must come to show the thaws in them.
package struct UploadWorld {
    private enum Order: CaseIterable { case oldestFirst, newestFirst, partsNewestFirst, partsShuffled, shuffled }

    /// Readings beyond the limit, from the first of them until the next good one, in seconds.
    private typealias Thaw = (span: Range<Int>, worst: Double)

    private static let (interval, beginsAt, sameWithin) = (120, 400, 3_600)

    package private(set) var findings: [String] = []
    package private(set) var story: [String] = []
    private var random: SeededGenerator
    private let patience: Int
    private let order: Order
    /// The seconds between two parts of the upload.
    private let pause: Int
    /// Whether the last thaw goes on in the live readings.
    private let lasts: Bool
    /// Whether values also fall below the limit, and trouble may come before the owner has saved anything.
    private let isWide: Bool
    private var thaws: [Thaw] = []

    package init(seed: UInt64, isWide: Bool = true, isTelling: Bool = false) {
        self.isWide = isWide
        random = SeededGenerator(seed: seed)
        (patience, order, pause) = (
            random.pick([0, 0, 300]), random.pick(Order.allCases), random.pick([0, 2, 30, 120])
        )
        lasts = seed.isMultiple(of: 5)
        let level = lasts ? 9 : OraclePlant.usual
        let series = Series(device: DeviceID(unchecked: "logger"), metric: Metric(unchecked: "cold"))
        var probe = OraclePlant.Probe(series: series, interval: Self.interval, route: .logger)
        probe.limits = [
            AlarmLimit(
                id: "cold", metric: series.metric, low: isWide ? 0 : nil, high: 8, hysteresis: 0,
                patience: OracleWorld.micro(patience), priority: .high)
        ]
        let live = stride(from: 0, to: OracleWorld.end, by: Self.interval).map {
            OraclePlant.Sample(at: $0, value: level, arrival: $0)
        }
        probe.samples = (live + upload(of: past())).sorted { $0.arrival < $1.arrival }
        let at = Self.beginsAt + random.even(in: 12..<200 + 10 * pause) % (isWide && seed.isMultiple(of: 3) ? 12 : .max)
        let trouble: OracleWeather.Trouble? = random.pick([nil, nil, .handOver, .senderDown, .ownerDown, .storeAway])
        let world = OracleWorld(
            seed: seed, isWide: false, isTelling: isTelling,
            script: ([probe], trouble.map { [.init(trouble: $0, span: at..<at + 10)] } ?? []))
        story = ["\(order) every \(pause) s: \(thaws)"] + world.story
        check(world, isCalm: trouble == nil)
    }

    /// Blips and thaws, which are clearly one alarm or clearly two.
    private mutating func past() -> [OraclePlant.Sample] {
        var (samples, end) = ([OraclePlant.Sample](), 0)
        func add(_ values: [Double]) {
            for value in values {
                end -= Self.interval
                samples.append(OraclePlant.Sample(at: end, value: value, arrival: 0))
            }
        }
        for _ in 0...random.draw(below: 3) {
            let isLasting = lasts && thaws.isEmpty
            let isBelow = isWide && !isLasting && random.oneIn(3)
            let swings = thaws.first.map { ($0.worst < 0) != isBelow && random.oneIn(2) } == true
            if !isLasting, !swings { add(Array(repeating: OraclePlant.usual, count: random.pick([2, 10, 45]))) }
            let values = (0..<random.pick([1, 2, 5, 12, 50])).map { _ in 9 + Double(random.draw(below: 400)) / 100 }.map
            { isBelow ? 8 - $0 : $0 }
            add(values)
            thaws.insert(
                (
                    end..<(isLasting ? OracleWorld.end : end + values.count * Self.interval),
                    (isBelow ? values.min() : values.max()) ?? 0
                ), at: 0)
        }
        add([OraclePlant.usual, OraclePlant.usual])
        return samples.reversed()
    }

    private mutating func upload(of past: [OraclePlant.Sample]) -> [OraclePlant.Sample] {
        let all = order == .shuffled ? past.shuffled(using: &random) : order == .newestFirst ? past.reversed() : past
        let size = all.count / random.pick([2, 5, 12]) + 1
        var parts = stride(from: 0, to: all.count, by: size).map { all[$0...].prefix(size) }
        if order == .partsNewestFirst { parts.reverse() }
        if order == .partsShuffled { parts.shuffle(using: &random) }
        return parts.enumerated().flatMap { number, part in
            part.map { OraclePlant.Sample(at: $0.at, value: $0.value, arrival: Self.beginsAt + number * pause) }
        }
    }

    private mutating func expect(_ isSo: Bool, _ finding: String) {
        if !isSo { findings.append("\(finding), \(order) every \(pause) s for \(patience) s") }
    }

    /// A blip may be listed, because it seems to last while the reading after it is missing.
    private mutating func check(_ world: OracleWorld, isCalm: Bool) {
        func seconds(_ time: Instant?) -> Int {
            time.map { Int($0.microseconds(since: world.weather.origin) / 1_000_000) } ?? OracleWorld.end
        }
        let listed = Alarm.listed(Array(world.store.alarms.values), [])
        let heard = world.receivers[0].log
        var owed = thaws.filter { $0.span.count > patience }
        for alarm in listed {
            let episode = alarm.alert.episode
            let (start, end) = (seconds(episode.start), seconds(episode.end))
            let own = thaws.filter {
                $0.span.lowerBound < end && start < $0.span.upperBound && ($0.worst < 0) == (episode.value < 0)
            }
            let lasting = own.filter { $0.span.count > patience }
            expect(
                own.first.map { (0...patience + Self.interval).contains(start - $0.span.lowerBound) } == true,
                "wrong start: \(start)")
            expect(own.last?.span.upperBound == end, "wrong end: \(end)")
            expect(
                zip(own, own.dropFirst()).allSatisfy { $1.span.lowerBound - $0.span.upperBound < Self.sameWithin },
                "two thaws are one alarm: \(start)")
            guard alarm.alert.what == .limit else { continue }
            expect(
                own.contains { $0.span.lowerBound == seconds(episode.limitSince) }
                    && seconds(episode.limitSince) >= lasting.last?.span.lowerBound ?? .min,
                "wrong limit_since: \(seconds(episode.limitSince))")
            expect(
                lasting.allSatisfy { abs($0.worst) <= abs(episode.value) }
                    && own.contains { $0.worst == episode.value }, "wrong value: \(episode.value)")
            expect(
                (lasting.count...own.count).contains(alarm.alert.times),
                "wrong times: \(alarm.alert.times) of \(own.count)")
            let messages = heard.filter { ([alarm.id] + alarm.twins).contains($0.key.alert) }
            expect(messages.last?.key.event.isEnd == alarm.isOver, "wrong last word: \(start)")
            expect(
                !alarm.isOver || messages.contains { !episode.isWorse(than: $0.value, times: 3) },
                "a much worse value is not told: \(start)")
            expect(
                alarm.isOver || own.count > 1 || !messages.contains(where: \.isRecovery),
                "a lasting thaw has recovered: \(start)")
            if isCalm, pause == 0, order == .oldestFirst || order == .newestFirst {
                expect(
                    messages.count { $0.key.event.isEnd } == (alarm.isOver ? 1 : 0), "an alarm is told twice: \(start)")
            }
            owed.removeAll { thaw in lasting.contains { $0 == thaw } }
        }
        expect(owed.isEmpty, "a thaw is in no alarm: \(owed)")
    }
}
