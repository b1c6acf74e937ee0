import Ports
import Telemetry

/// Follows changes of the receivers. A new one hears of the active alarms with the next review.
extension AlertCore {
    mutating func take(_ audience: Audience, _ step: inout Step) {
        let isAdded = audience.targets.contains { new in !settings.targets.contains { $0.id == new.id } }
        let gone = Set(settings.targets.map(\.id)).subtracting(audience.targets.map(\.id))
        settings.audience = audience
        // The messages stay in the store, where a poll finds them if the receiver comes back.
        outbox = outbox.filter { !gone.contains($0.key.target) }
        for target in gone { lanes[target] = nil }
        guard isAdded else { return }
        // The poll tells what the receiver has heard before, so it comes first.
        lookAt = step.moment
        reviewAt = step.moment.advanced(byMicroseconds: limits.reviewEvery)
    }
}
