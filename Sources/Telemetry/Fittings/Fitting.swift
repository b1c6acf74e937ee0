/// One sensor takes the place of another (docs/develop/decisions/0065).
package struct Fitting: Hashable, Sendable {
    /// Who chose `at`. Raw values are stored.
    package enum Dating: String, Sendable {
        case person
        /// It is the time of the entry, and the sensors may have been changed before.
        case entry
        /// Release 0.3 made the entry, and has counted all readings of the new sensor.
        case release
    }

    package let old: DeviceID
    package let new: DeviceID
    package let entered: Instant
    package var at: Instant
    package var dating = Dating.entry
    /// Whether `at` has come, so that the new sensor has the names of the old one.
    package var hasBegun = false
    /// Whether the new sensor has reported from somewhere else.
    package var isSpare = false
    /// When the new sensor was first heard in its place. Until then the old one's silence is an alarm.
    package var takenOver: Instant?
    /// When the old sensor went into use elsewhere. Later settings that name it mean the sensor itself.
    package var reused: Instant?
    package var matches = MetricMatches()
    /// The ids of the limits that the new sensor had before.
    package var ownLimits: Set<String> = []
    /// The ids of the limits that named the old sensor when it was reused.
    package var keptLimits: Set<String> = []
    /// The ids of the limits that name the new sensor, but mean the equipment from which it was borrowed.
    package var leftLimits: Set<String> = []
    /// The ids of the limits by place or pattern that are written in the unit of the new sensor.
    package var unconvertedLimits: Set<String> = []

    package init(_ old: DeviceID, by new: DeviceID, entered: Instant) {
        (self.old, self.new, self.entered, at) = (old, new, entered, entered)
    }

    /// A retired sensor that comes back after this time is in use elsewhere.
    package var end: Instant? { reused ?? takenOver?.advanced(byMicroseconds: CalendarUnit.day.length) }
}

/// Which metric of a new sensor continues which of the old one. Without a match, that is the one of the same name.
package struct MetricMatches: Hashable, Sendable {
    package struct Match: Hashable, Sendable {
        package let old: Metric
        /// Nil if nothing continues the old metric.
        package let new: Metric?
        package let oldUnit: String
        package let newUnit: String
        /// Whether the new sensor has sent the metric.
        package let isLive: Bool
        package let forward: UnitConversion?
        package let backward: UnitConversion?

        package init(_ old: Metric, _ new: Metric?, units: (old: String, new: String) = ("", ""), isLive: Bool = false)
        {
            (self.old, self.new, self.isLive) = (old, new, isLive)
            (oldUnit, newUnit) = units
            forward =
                UnitConversion.areSame(units.old, units.new) ? nil : UnitConversion(from: units.old, to: units.new)
            backward = forward == nil ? nil : UnitConversion(from: units.new, to: units.old)
        }
    }

    private var byOld: [Metric: Match] = [:]
    private var byNew: [Metric: Match] = [:]

    package init(_ all: [Match] = []) {
        for match in all {
            byOld[match.old] = match
            if let new = match.new { byNew[new] = match }
        }
    }

    package var all: [Match] { byOld.values.sorted { $0.old < $1.old } }

    package subscript(old metric: Metric) -> Match {
        byOld[metric] ?? Match(metric, byNew[metric] == nil ? metric : nil)
    }

    package subscript(new metric: Metric) -> Match? {
        byNew[metric] ?? (byOld[metric] == nil ? Match(metric, metric) : nil)
    }
}
