package import Ports
package import Telemetry

/// Knows whom an alarm would reach.
package protocol Hearing: Sendable {
    /// A hash of the receivers, rules and filters, for this process only.
    var revision: Int { get }

    /// Who gets such an alarm, and when. Those who never do are left out.
    mutating func hearers(of series: Series, _ priority: AlarmPriority, names: NameCatalogue) -> [Hearer: Week]

    /// If false, the hearers of a series without fittings follow from its place and metric alone.
    func singlesOut(_ series: Series, names: NameCatalogue) -> Bool

    /// Covers at least the devices that can lose a hearer if `later` takes this one's place.
    func selectors(endangeredBy later: any Hearing) -> [Selector]
}

extension Hearing {
    package func singlesOut(_: Series, names _: NameCatalogue) -> Bool { true }

    package func selectors(endangeredBy later: any Hearing) -> [Selector] {
        revision == later.revision ? [] : [Selector()]
    }
}

package enum Hearer: Hashable, Comparable, Sendable {
    /// The page shows every alarm, so it loses one only with the limit itself.
    case page
    case receiver(String)
    /// Some receiver, which may be the fallback.
    case anybody
}

package struct NoReceivers: Hearing {
    package let revision = 0

    package init() {}

    package func hearers(of _: Series, _: AlarmPriority, names _: NameCatalogue) -> [Hearer: Week] { [:] }
}

/// The receiver that gets the high alarms which no receiver's rules admit.
package struct Fallback: PlantSetting {
    package static let kind = "fallback"
    package static let key = FactKey(kind, "")

    package let receiver: String

    package init(receiver: String) { self.receiver = receiver }

    package init?(_ key: FactKey, _ value: FactValue) {
        guard let receiver = value["receiver"] else { return nil }
        self.receiver = receiver
    }

    package var key: FactKey { Self.key }
    package var factValue: FactValue { FactValue([("receiver", receiver)]) }
}

extension PlantState {
    package var fallback: String? { Fallback(facts[Fallback.key])?.receiver }
}
