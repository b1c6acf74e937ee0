import Alerting
import Plant
import Ports
import Simulation
import Telemetry

@testable import YearKit

/// The cores of the plant, with an owner and a sender that keep running while people act.
final class WarmPremises: CorePremises, LivedPremises {
    /// Longer than a limit's `for`, and than the off-delay of an alarm that keeps returning.
    private static let settlingSeconds: Int64 = 900

    private(set) var world: YearWorld?
    private var warm: Set<Sensor> = []
    private var startsCount: UInt64 = 0
    /// A sensor that reports only changes may rightly count as silent.
    private let mayFallSilent: Bool

    init(_ habits: YearWorld.Habits, fault: OracleFault? = nil, isTelling: Bool = false) {
        mayFallSilent = habits.reportChanges
        super.init()
        world = YearWorld(at: flock.time(), habits, fault: fault, isTelling: isTelling)
        startsCount = flock.startsCount
        flock.onPassing = { [unowned self] in catchUp() }
    }

    override func perform(_ act: YearKit.Act, _ manner: Manner) async throws -> Outcome {
        let outcome = try await super.perform(act, manner)
        world?.note("\(act)")
        if case .delete(let id) = act { world?.delete(DeviceID(unchecked: id)) }
        return outcome
    }

    func warm(_ sensors: Set<Sensor>) { warm = sensors }

    var unusual: Set<String> { Set((world?.unusual ?? []).map { $0.text }) }

    func settle() async throws -> [PhoneMessage] {
        flock.pass(seconds: Self.settlingSeconds)
        let messages = world.map { exchange(&$0.messages, with: []).map(PhoneMessage.init) } ?? []
        return messages.filter { $0.cause != .silence || !mayFallSilent }
    }

    private func catchUp() {
        guard let world else { return }
        world.follow(flock.plant, audience(in: flock.plant).audience, hasStore: flock.hasStore)
        if exchange(&startsCount, with: flock.startsCount) != flock.startsCount { world.restart() }
        for device in exchange(&moved, with: []) { world.relearn(device) }
        world.retire(Set(retired.map(DeviceID.init(unchecked:))))
        world.values = Dictionary(
            uniqueKeysWithValues: reporting.map {
                ($0.series, $0.value(warm.contains($0) ? Thaws.celsius : Sensor.usualCelsius))
            })
        world.run(until: flock.time())
    }
}

extension PhoneMessage {
    fileprivate init(_ message: YearWorld.Message) {
        let alert = message.alert
        let devices = alert.members.isEmpty ? [alert.episode.series.device] : Array(alert.members.keys)
        self.init(
            phone: message.phone, alarm: alert.id.text, sensors: Set(devices.map { $0.text }),
            faulty: Set(devices.filter { (alert.members[$0]?.end ?? alert.episode.end) == nil }.map { $0.text }),
            cause: alert.cause == .silence ? .silence : alert.what == .limit ? .limit : .other,
            word: message.ending == nil ? .start : message.ending == .recovered ? .recovered : .otherEnd)
    }
}
