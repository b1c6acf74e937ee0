import Alerting
import Plant
import Ports
import Telemetry

@testable import YearKit

/// The cores with one fault of release 0.3 put back.
final class FaultyPremises: CorePremises {
    private let fault: KnownSilence
    /// The fittings whose limits have returned to the old sensor.
    private var reverted: [FactKey] = []

    init(_ fault: KnownSilence) { self.fault = fault }

    private var records: [FittingRecord] { flock.plant.fittingRecords.values.joined().filter { $0.withdrawal == nil } }

    override func perform(_ act: Act, _ manner: Manner) async throws -> Outcome {
        switch (fault, act) {
        case (.renamedPlace, .movePlace(let from, let to)):
            for (device, names) in flock.plant.names.devices {
                guard let path = names.place, Place(from).contains(path) else { continue }
                _ = try await super.perform(.sheet([device.text], place: to + path.dropFirst(from.count)), Manner())
            }
            return .done()
        case (.keptFile, .applyFile), (.restoredBackup, .machines(.restore)): reverted = records.map { $0.key }
        case (.failover, .machines(.failOver)): for index in flock.nodes.indices { flock.start(index, disk: nil) }
        case (.emptyDisk, .machines(.emptyDisk(let index))):
            flock.start(index, disk: nil)
            return .done()
        default: break
        }
        return try await super.perform(act, manner)
    }

    override func sender(at mishap: Mishap?) -> CoreSender {
        var sender = super.sender(at: mishap)
        let plant = flock.plant
        switch fault {
        case .earlyReplacement:
            let waiting: [DeviceID?] = records.filter { $0.fitting.takenOver == nil }.map { $0.fitting.old }
            for limit in plant.limits where waiting.contains(limit.device) { sender.limits.remove(limit) }
        case .otherMake:
            var fittings = records.map { $0.fitting }
            for index in fittings.indices { fittings[index].matches = MetricMatches() }
            sender.limits.fittings = Fittings(fittings)
        case .ruleWithOldID: sender.names.fittings = Fittings()
        case .ruleWithName:
            sender.names = plant.names.applying(plant.names.devices.map { NameEntry($0.key, .name, "") })
        case .ruleWithType where mishap == .probeFails:
            let deaf = sender.settings.rules.filter { $0.description.contains("only type") }.map { $0.receiver }
            sender.settings.targets.removeAll { deaf.contains($0.name) }
        default:
            for record in records where reverted.contains(record.key) { sender.limits.fittings.remove(record.fitting) }
        }
        return sender
    }

    override func unheard() -> Set<String>? { fault == .forgottenPhone ? nil : super.unheard() }
}
