/// The category of an alarm.
package enum AlarmSign: String, Sendable, CaseIterable {
    /// The value is outside its usual range by more than that range's width.
    case far
    /// The value is outside its usual range, but not far.
    case level
    /// A contact, or a count that stood still, shows a rare value.
    case contact
    /// The value does not change.
    case stuck
    /// The series has been on, or off, for too long.
    case pattern
    /// The daily mean is moving away from earlier days.
    case drift
    /// Metrics of a device disagree.
    case together
    /// A series has left the others of its family or its group.
    case peers
    case silence
    /// An operator-defined limit is breached.
    case limit
    /// A series is heading for its limit.
    case forecast
    /// A calibration or a service is due, or will soon be.
    case due
    /// Starling itself is in trouble.
    case system
}
