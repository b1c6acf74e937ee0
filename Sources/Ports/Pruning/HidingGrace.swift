package import Telemetry

/// Spares a device from being hidden while it is within its own silence limit.
package struct HidingGrace: Hashable, Sendable {
    /// The time up to which silence is measured.
    package let through: Instant
    /// No device is spared for more microseconds than this.
    package let longest: Int64

    package init(through: Instant, longest: Int64) {
        self.through = through
        self.longest = longest
    }

    /// - Parameter usualInterval: That of the device's most frequent series, in microseconds; 0 while unknown.
    package func spares(heard: Instant, usualInterval: Int64) -> Bool {
        let limit = usualInterval > 0 ? SilenceTimeout.of(usualInterval: usualInterval) : SilenceTimeout.newcomerStays
        return through.microseconds(since: heard) < min(limit, longest)
    }
}
