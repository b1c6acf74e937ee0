import Alerting
import Core
package import Ports
package import Telemetry

/// A tank without a limit has been out of reach for three hours, and was warm for a part of them. Its logger sends those readings.
package final class BacklogWorld: ScoringWorld {
    package enum Order: CaseIterable, Sendable {
        /// The backlog follows the present reading.
        case oldestFirst, newestFirst, shuffled
        /// It comes before the present reading, while no node sends alerts.
        case unheard
    }

    private static let (interval, gap, uploadAt, end) = (300, 10_800, 60, 2_400)

    /// The starts and ends that the phone has got.
    package private(set) var told: [AlertDelivery.Event] = []
    package let thaw: Range<Instant>
    package let worst = 14.0

    /// - Parameter pause: The seconds between two readings of the upload.
    package init(_ order: Order, pause: Int, seed: UInt64 = 1, isTelling: Bool = false) {
        let (tank, origin) = (Tank.learned.tanks[0], Tank.start.advanced(byMicroseconds: Self.micro(Self.gap)))
        func time(_ seconds: Int) -> Instant { origin.advanced(byMicroseconds: Self.micro(seconds)) }
        thaw = time(-9_000)..<time(-6_600)
        super.init(random: SeededGenerator(seed: seed), origin: origin, sendersCount: 1, isTelling: isTelling)
        models = Tank.learned.models
        for row in tank.saved {
            store.commit(Reading(series: row.series, time: row.time, value: row.value), row.verdict, at: row.time)
        }
        _ = store.flush(tank.saved)
        var backlog = stride(from: -Self.gap, to: 0, by: Self.interval).map {
            Reading(
                series: tank.series, time: time($0),
                value: $0 == -8_100 ? worst : thaw.contains(time($0)) ? 12 : usual())
        }
        if order == .newestFirst { backlog.reverse() }
        if order == .shuffled { backlog.shuffle(using: &random) }
        let liveFrom = order == .unheard ? Self.uploadAt + pause * backlog.count + Self.step : 0
        startOwner()
        while age < Self.end + pause * Self.gap / Self.interval {
            if age == liveFrom { startSender(0) }
            while !backlog.isEmpty, age >= Self.uploadAt + pause * (Self.gap / Self.interval - backlog.count) {
                receive(ReadingBatch(receivedAt: wall, readings: [backlog.removeFirst()]))
            }
            if age >= liveFrom, (age - liveFrom).isMultiple(of: Self.interval) {
                receive(
                    ReadingBatch(receivedAt: wall, readings: [Reading(series: tank.series, time: wall, value: usual())])
                )
            }
            storeReadings()
            tickOwner()
            tickSenders()
            pass(Self.micro(Self.step))
        }
    }

    package var listed: [Alarm] { Alarm.listed(Array(store.alarms.values), []) }

    private func usual() -> Double { 4 + 0.4 * (random.drawUnit() - 0.5) }

    override func settings(of sender: Int) -> AlertSettings {
        AlertSettings(targets: [AlertTarget(id: "t", label: "t")], node: "node")
    }

    override func post(_ delivery: AlertDelivery, by life: Int) -> (PostAnswer, after: Int64) {
        tell("post: \(delivery.key.deliveryID)")
        told.append(delivery.key.event)
        return (.taken, 0)
    }
}
