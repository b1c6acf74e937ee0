/// After how many running hours a piece of equipment needs its service, and how one of its metrics shows those.
package struct ServicePlan: Hashable, Sendable {
    package let hours: Double
    /// What the metric shows while the equipment runs; nil if it is an hour meter.
    package let test: Circumstance.Test?

    package static let hoursMax = 1_000_000.0

    package init?(every hours: Double, while test: Circumstance.Test?) {
        guard hours > 0, hours <= Self.hoursMax else { return nil }
        (self.hours, self.test) = (hours, test)
    }

    /// The stored form. No state has a tab.
    package var text: String {
        let bounds = [test?.low, test?.high].map { $0?.description ?? "-" }
        return (["\(hours)"] + bounds + (test?.states ?? [])).joined(separator: "\t")
    }

    package init?(_ text: String) {
        let parts = text.utf8.split(separator: UInt8(ascii: "\t")).map { String(decoding: $0, as: UTF8.self) }
        guard parts.count >= 3, let hours = Double(parts[0]) else { return nil }
        let test = Circumstance.Test(states: Array(parts[3...]), low: Double(parts[1]), high: Double(parts[2]))
        self.init(every: hours, while: test == Circumstance.Test() ? nil : test)
    }

    package func converted(_ conversion: UnitConversion?) -> ServicePlan {
        ServicePlan(every: hours, while: test?.converted(conversion)) ?? self
    }
}
