import Ports
import Telemetry

/// People who acknowledge, mute, shelve and announce work, and remember what they have asked for.
struct OraclePeople {
    /// A shelving, or planned work.
    struct Repair {
        let device: DeviceID
        let span: Range<Instant>
        /// The alarm that was shelved; nil for planned work.
        let alarm: AlertID?
    }

    private var repairs: [Repair] = []
    private var random: SeededGenerator?

    init(_ extras: OracleExtras, _ weather: OracleWeather, _ store: inout AlarmRecords) {
        random = extras.shelvingSeed.map { SeededGenerator(seed: $0) }
        guard let (device, span) = extras.work else { return }
        let (since, until) = (weather.trueTime(span.lowerBound), weather.trueTime(span.upperBound))
        repairs = [Repair(device: device, span: since..<until, alarm: nil)]
        store.work = [Shelving(device: device, since: since, until: until)]
    }

    /// Those in force. A shelving holds until its end, also on a clock that went back.
    func repairs(of device: DeviceID, at wall: Instant) -> [Repair] {
        repairs.isEmpty
            ? []
            : repairs.filter {
                $0.device == device && ($0.alarm == nil ? $0.span.contains(wall) : wall < $0.span.upperBound)
            }
    }

    /// - Returns: Whether they have changed anything.
    mutating func act(on listed: [Alarm], in world: OracleWorld) -> Bool {
        let mutes = world.store.mutes
        mute(in: world)
        guard world.age < OracleWorld.calmFrom else { return mutes != world.store.mutes }
        let open = listed.filter { $0.state(at: world.wall) == .open }
        return acknowledge(oneOf: open, in: world) || shelve(oneOf: open, in: world) || unshelve(in: world)
            || mutes != world.store.mutes
    }

    private func mute(in world: OracleWorld) {
        let isCalm = world.age >= OracleWorld.calmFrom
        if !world.store.mutes.isEmpty, isCalm || world.random.oneIn(4) {
            world.tell("unmuted")
            world.store.mutes = []
        }
        guard !isCalm, world.store.mutes.isEmpty, world.random.oneIn(60) else { return }
        let device = world.random.oneIn(2) ? nil : world.random.pick(world.plant.probes).series.device
        world.store.mutes = [Mute(scope: Mute.Scope(device: device), since: world.wall, until: nil, reason: "cleaning")]
        if device == nil { world.notes.allMutedAt.append(world.age) }
        world.tell("muted \(device?.text ?? "all")")
    }

    private func acknowledge(oneOf open: [Alarm], in world: OracleWorld) -> Bool {
        guard !open.isEmpty, world.random.oneIn(15), case let shown = world.random.pick(open),
            world.store.act(AlarmAct(.acknowledge, by: "Ada", at: world.wall), on: shown)
        else { return false }
        world.notes.acknowledged.append((shown.alert.episode, world.age))
        world.tell("acknowledged \(shown.id)")
        return true
    }

    private mutating func shelve(oneOf open: [Alarm], in world: OracleWorld) -> Bool {
        guard !open.isEmpty, random?.oneIn(8) == true, let shown = random?.pick(open),
            shown.alert.episode.kind.isOfDevice,
            let length = random?.even(in: 60..<1_200),
            case let until = world.wall.advanced(byMicroseconds: OracleWorld.micro(length)),
            world.store.act(AlarmAct(.shelve(until: until), by: "Ada", at: world.wall), on: shown)
        else { return false }
        repairs.removeAll { $0.alarm == shown.id }
        repairs.append(Repair(device: shown.alert.episode.series.device, span: world.wall..<until, alarm: shown.id))
        world.tell("shelved \(shown.id) for \(length)")
        return true
    }

    private mutating func unshelve(in world: OracleWorld) -> Bool {
        guard let last = repairs.last, last.alarm != nil, world.wall < last.span.upperBound, random?.oneIn(12) == true
        else { return false }
        world.store.unshelve(last.device)
        repairs.removeAll { $0.alarm != nil && $0.device == last.device }
        world.tell("unshelved \(last.device)")
        return true
    }
}
