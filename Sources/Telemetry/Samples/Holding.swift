/// How long a series' value holds without a further reading, as a person has set it.
package enum Holding: Hashable, Sendable {
    /// In microseconds. After that the sensor counts as silent.
    case span(Int64)
    /// The sensor reports only changes, so its value holds while its device is alive.
    case untilChange
}

/// What the values of a meter are. Raw values are stored and in the API.
package enum Measure: String, CaseIterable, Sendable {
    /// The count since some start, such as a register of kWh.
    case total
    /// What was used in the interval that has this timestamp.
    case interval
    /// A rate, such as kW or m³/h.
    case perHour = "per_hour"
}
