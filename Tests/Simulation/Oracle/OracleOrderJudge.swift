import Ports
import Telemetry

/// Checks that no message goes before the first one about an active high alarm, unless it is of a high alarm too.
struct OracleOrderJudge {
    /// Since when each message that was never posted could have gone, in true seconds.
    private var unposted: [AlertDelivery.Key: Int] = [:]

    mutating func note(stored key: AlertDelivery.Key, at age: Int) { unposted[key] = age }

    /// Whether the alarm's first high message has another id, has failed, and waits for its next attempt.
    private static func isTried(before key: AlertDelivery.Key, in store: AlarmRecords) -> Bool {
        store.deliveries.contains {
            $0.key != key && $0.key.alert == key.alert && $0.key.target == key.target && !$0.key.event.isEnd
                && $0.priority == .high && $0.state == .pending && $0.attempts > 0
        }
    }

    mutating func check(posted key: AlertDelivery.Key, in world: OracleWorld) {
        let (age, store) = (world.age, world.store)
        unposted[key] = nil
        // The alarm's later messages must wait for the answer to this one, while other alarms use the free requests.
        for later in unposted.keys where later.alert == key.alert && later.target == key.target {
            unposted[later] = age
        }
        guard age - world.wellSince > OracleWorld.bound, store.alarms[key.alert]?.alert.priority != .high else {
            return
        }
        let passed = unposted.filter { other, since in
            since < age && other.target == key.target && other.event == .start
                && store.alarms[other.alert]?.isOver == false
                && store.deliveries.contains { $0.key == other && $0.priority == .high && $0.state != .delivered }
                && !Self.isTried(before: other, in: store)
        }
        world.expect(passed.isEmpty, "a high alarm waits behind a lower one", key.deliveryID)
    }
}
