/// What one run of the pruner has done.
package struct PruneCounts: Hashable, Sendable, CustomStringConvertible {
    package var hidden = 0
    package var retired = 0
    package var deleted = 0
    /// Devices due for deletion but kept, because more than half of the fleet may be cut off.
    package var held = 0
    /// Devices due for deletion but kept for an alarm.
    package var spared = 0
    /// The number of readings, or chunks, dropped.
    package var dropped = 0
    /// Why old readings could not be dropped.
    package var dropFailure: String?

    package init() {}

    package var description: String {
        var parts: [String] = []
        if hidden > 0 { parts.append("hid \(hidden)") }
        if retired > 0 { parts.append("retired \(retired)") }
        if deleted > 0 { parts.append("deleted \(deleted)") }
        if dropped > 0 { parts.append("dropped \(dropped)") }
        if let dropFailure { parts.append("old readings are kept, since they could not be dropped: \(dropFailure)") }
        if held > 0 { parts.append("kept \(held) back, since more than half of the devices are late") }
        if spared > 0 { parts.append("spared \(spared) with an alarm that is shelved or that nobody has seen") }
        return parts.isEmpty ? "nothing to do" : parts.joined(separator: ", ")
    }
}
