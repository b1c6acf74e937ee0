import Core
import Foundation
import Ports
import Telemetry
import Testing

@Suite struct WorldTests {
    /// One message as the receiver read it.
    private struct Message {
        let id: String
        let object: [String: String]

        init?(_ id: String, _ body: [UInt8]) {
            guard let object = try? JSONSerialization.jsonObject(with: Data(body)) as? [String: Any] else { return nil }
            self.id = id
            self.object = object.compactMapValues { $0 as? String }
        }

        func instant(_ key: String) -> Instant? { object[key].flatMap { Instant(rfc3339: $0) } }

        /// Whether the message is about this episode.
        func tells(of episode: AnomalyEpisode) -> Bool {
            guard object["device_id"] == episode.series.device.text, object["kind"] == episode.kind.rawValue,
                let start = instant("start"), let end = episode.end
            else { return false }
            return start >= episode.start && start <= end
        }
    }

    /// Kind, device and id of its alert.
    private static func name(of message: Message) -> String {
        ["kind", "device_id", "id"].map { message.object[$0] ?? "?" }.joined(separator: " ")
    }

    /// Checks that the start and end of every episode were sent, and nothing else.
    private static func check(_ world: AlertWorld, _ seed: UInt64) {
        let messages = world.received.compactMap { Message($0.id, $0.body) }
        #expect(messages.count == world.received.count, "seed \(seed)")
        for message in messages {
            let id = message.id.replacing(/\/again-\d+/, with: "")
            #expect(id == "\(message.object["id"] ?? "?")/\(message.object["event"] ?? "?")", "seed \(seed)")
            #expect(world.truths.contains { message.tells(of: $0.episode) }, "seed \(seed): \(message.object)")
        }
        // If an end is reported late, the open alert absorbs the following episodes of its series.
        let ends = Set(world.truths.map { [$0.episode.series.device.text, $0.episode.end?.description ?? ""] })
        var told: [String: (start: Instant, end: Instant?)] = [:]
        for message in messages {
            guard let start = message.instant("start") else { continue }
            told[Self.name(of: message)] = (start, nil)
        }
        for message in messages where message.object["event"] == "end" {
            guard let id = message.object["id"], let device = message.object["device_id"] else { continue }
            #expect(ends.contains([device, message.object["end"] ?? ""]), "seed \(seed): \(message.object)")
            told[Self.name(of: message)]?.end = message.instant("end")
            #expect(messages.contains { $0.object["id"] == id && $0.object["event"] == "start" }, "seed \(seed): \(id)")
        }
        for truth in world.truths {
            let line = "\(truth.episode.kind.rawValue) \(truth.episode.series.device) "
            let isTold = told.contains { id, one in
                guard id.hasPrefix(line), let end = one.end, let over = truth.episode.end else {
                    return false
                }
                return one.start <= over && end >= truth.episode.start
            }
            #expect(isTold, "seed \(seed): \(truth)")
        }
        #expect(world.pending == [], "seed \(seed)")
    }

    /// `STARLING_WORLDS` sets the number of seeds.
    private static let seeds: [UInt64] = {
        let count = ProcessInfo.processInfo.environment["STARLING_WORLDS"].flatMap { UInt64($0) } ?? 6
        return Array(1...max(1, count))
    }()

    @Test(arguments: seeds)
    func everythingIsToldAtLeastOnce(seed: UInt64) {
        var world = AlertWorld(seed: seed)
        world.run(minutes: 20)
        Self.check(world, seed)
        #expect(world.mostPending < 500)
    }

    @Test(arguments: [1, 2] as [UInt64])
    func inPeaceEverythingIsToldOnce(seed: UInt64) {
        var world = AlertWorld(seed: seed)
        world.run(minutes: 20, isCalm: true)
        Self.check(world, seed)
        #expect(world.received.count == 2 * world.truths.count)
        #expect(Set(world.received.map(\.id)).count == world.received.count)
    }

    /// No fault schedule loses, duplicates or wrongly ends an alarm, or loses an operator's action on it.
    @Test(arguments: seeds)
    func whatStuttersIsOneAlarm(seed: UInt64) throws {
        var world = AlertWorld(seed: seed, sameWithin: AnomalyEpisode.sameWithin)
        world.run(minutes: 20)
        let alarms = Alarm.listed(Array(world.alarms.values), [])
        let truths = Dictionary(grouping: world.truths.map(\.episode)) { "\($0.series) \($0.kind)" }
        let found = Dictionary(grouping: alarms) { "\($0.alert.episode.series) \($0.alert.episode.kind)" }
        #expect(Set(found.keys) == Set(truths.keys), "seed \(seed)")
        for (line, episodes) in truths {
            let alarm = try #require(found[line]?.first, "seed \(seed): \(line)")
            #expect(found[line]?.count == 1, "seed \(seed): \(line)")
            #expect(alarm.alert.episode.end == episodes.compactMap(\.end).max(), "seed \(seed): \(line)")
            #expect(alarm.alert.episode.start >= episodes[0].start, "seed \(seed): \(line)")
            #expect((1...episodes.count).contains(alarm.alert.times), "seed \(seed): \(line)")
            let first = world.seen.filter { world.alarms[$0.key]?.alert.episode.series == alarm.alert.episode.series }
                .filter { world.alarms[$0.key]?.alert.episode.kind == alarm.alert.episode.kind }
                .map(\.value).min { $0.at < $1.at }
            #expect(alarm.acknowledgement == first, "seed \(seed): \(line)")
        }
        #expect(world.pending == [], "seed \(seed)")
        let starts = Set(world.received.map(\.id).filter { $0.hasSuffix("/start") })
        #expect(starts.count >= truths.count, "seed \(seed)")
    }

    @Test func aSeedIsReplayed() {
        let runs = (0..<2).map { _ in
            var world = AlertWorld(seed: 77)
            world.run(minutes: 10)
            return world.received.map { [Array($0.id.utf8), $0.body] }
        }
        #expect(runs[0] == runs[1])
    }
}
