import Core
import Ports
import Telemetry

/// A gateway is back after two hours in which its freezers have thawed. It sends their present values, and then its backlog.
package struct GatewayWorld {
    private static let (interval, thawedAt, worst) = (60, -7_200, 30.0)

    package private(set) var findings: [String] = []
    package let story: [String]

    /// - Parameter hasGap: The backlog lacks its last hour, and nobody mends the freezers.
    package init(seed: UInt64, hasGap: Bool = false, isTelling: Bool = false) {
        let (mendedAt, lost) = hasGap ? (OracleWorld.end, Self.thawedAt / 2 + 1..<0) : (1_800, 0..<0)
        var random = SeededGenerator(seed: seed)
        let (patience, uploadAt, count) = (
            random.pick([0, 10, 300]), random.pick([0, 6, 30, 400]), random.pick([1, 6])
        )
        let metric = Metric(unchecked: "cold")
        var probes = (0..<count).map { number in
            let samples = stride(from: Self.thawedAt - 2 * Self.interval, to: OracleWorld.end, by: Self.interval).map {
                at in
                let value =
                    at == Self.thawedAt / 2
                    ? Self.worst - Double(number) : (Self.thawedAt..<mendedAt).contains(at) ? 9 : OraclePlant.usual
                return OraclePlant.Sample(at: at, value: value, arrival: at < 0 ? uploadAt + OracleWorld.step : at)
            }
            return OraclePlant.Probe(
                series: Series(device: DeviceID(unchecked: "f\(number)"), metric: metric), interval: Self.interval,
                route: .logger, samples: samples.filter { !lost.contains($0.at) }.sorted { $0.arrival < $1.arrival })
        }
        probes[0].limits = [
            AlarmLimit(
                id: "cold", metric: metric, low: nil, high: 8, hysteresis: 0, patience: OracleWorld.micro(patience),
                priority: .high)
        ]
        let trouble: OracleWeather.Trouble? = random.pick([nil, .handOver, .senderDown, .ownerDown, .storeAway])
        let at = uploadAt + random.even(in: 4..<200)
        let world = OracleWorld(
            seed: seed, isWide: false, isTelling: isTelling,
            script: (probes, trouble.map { [.init(trouble: $0, span: at..<at + 10)] } ?? []))
        story = world.story
        let listed = Alarm.listed(Array(world.store.alarms.values), []).map(\.alert)
        let time = world.weather.trueTime
        let heard = world.receivers[0].log
        if heard.contains(where: { $0.isRecovery && $0.at < mendedAt }) {
            findings.append("a lasting thaw has recovered")
        }
        if heard.last?.isRecovery != !hasGap { findings.append("wrong last word") }
        if listed.map(\.devices) != [count] { findings.append("wrong alarms: \(listed.map(\.id))") }
        for alert in listed {
            let (episode, due) = (alert.episode, time(Self.thawedAt + patience + Self.interval))
            let isTrue =
                episode.limitSince == time(Self.thawedAt) && episode.end == (hasGap ? nil : time(mendedAt))
                && episode.value == Self.worst
                && episode.start <= due && alert.members.values.allSatisfy { $0.start <= due && $0.end == episode.end }
            if !isTrue { findings.append("wrong record: \(world.words(episode))") }
        }
    }
}
