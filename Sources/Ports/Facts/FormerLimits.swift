package import Telemetry

/// The limits that were in force until a change of the plant.
package struct FormerLimits: Sendable {
    package let index: LimitIndex
    package let until: Instant

    package init(_ index: LimitIndex, until: Instant) { (self.index, self.until) = (index, until) }
}
