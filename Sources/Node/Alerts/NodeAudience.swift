import Alerting
package import Plant
import Ports
import Synchronization
import Telemetry

/// Joins what a node's flags and the plant say about who gets which alarm.
package final class NodeAudience: Sendable {
    private let settings: Node.Settings
    private let telling: AlertSending
    private let plant: any PlantService
    /// Following moved places costs as much as there are places, and the sender asks several times a second.
    private let followed = Mutex<(digest: Int64, flags: Audience)?>(nil)
    private let foretold = Mutex<(digest: Int64, inUse: Set<String>, hearing: RuleHearing)?>(nil)

    init(_ telling: AlertSending, on settings: Node.Settings, plant: any PlantService) {
        (self.telling, self.settings, self.plant) = (telling, settings, plant)
    }

    var alertSettings: AlertSettings {
        var alerting = AlertSettings(targets: [], node: settings.name)
        let live = telling.live.values
        (alerting.limits, alerting.audience, alerting.publicURL) = (telling.limits, present, live.publicURL)
        (alerting.clock, alerting.language) = (settings.wallClock, live.language)
        return alerting
    }

    var present: Audience {
        var all = flags(in: plant.plant)
        let stored = telling.receivers?.ofStore ?? Audience()
        all.targets += stored.targets
        all.removed = stored.removed
        all.rules += stored.rules
        return all
    }

    /// Whom alarms would reach in a plant. A stored receiver that this node cannot use hears nothing.
    package func hearing(in state: PlantState) -> any Hearing {
        let (digest, inUse) = (state.facts.digest, Set(telling.poster.targets.map(\.name)))
        if let known = foretold.withLock({ $0 }), known.digest == digest, known.inUse == inUse { return known.hearing }
        let hearing = hearing(in: state, beside: flags(in: state), inUse: inUse)
        foretold.withLock { $0 = (digest, inUse, hearing) }
        return hearing
    }

    /// - Parameter former: Nil for this node's own flags.
    func hearing(in state: PlantState, under former: AlertFlags?) -> any Hearing {
        guard let former else { return hearing(in: state) }
        return hearing(in: state, beside: Audience(former).following(state), inUse: Set(present.targets.map(\.name)))
    }

    private func hearing(in state: PlantState, beside flags: Audience, inUse: Set<String>) -> RuleHearing {
        let facts = plant.plant.facts
        return RuleHearing(flags.adding(receiversOf: state) { inUse.contains($0.key.subject) || facts[$0.key] != $0 })
    }

    var ofFlags: Audience {
        var own = telling.receivers?.ofFlags ?? Audience(targets: telling.poster.targets)
        own.filter = telling.filter
        return own
    }

    private func flags(in state: PlantState) -> Audience {
        if let known = followed.withLock({ $0 }), known.digest == state.facts.digest { return known.flags }
        let flags = ofFlags.following(state)
        followed.withLock { $0 = (state.facts.digest, flags) }
        return flags
    }
}
