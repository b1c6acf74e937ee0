import Telemetry

/// Detects the rare value of a two-valued series, such as a leak sensor, a door or a mains contact.
struct Contact: Hashable, Sendable {
    private(set) var usual: Double?
    private var rare: Double?
    private var hasMore = false
    private var isRare = false
    private var readings = 0.0
    private var rareReadings = 0.0
    /// Number of separate occurrences of the rare value, and the time of the last.
    private var times: UInt8 = 0
    private var cameAt = Instant.epoch

    /// A value that occurs more often than this is normal.
    private static let timesMax: UInt8 = 3
    /// A value is rare only below this fraction of all readings.
    private static let rarePart = 0.01
    /// Minimum difference between the two values, as a fraction of the larger.
    private static let apartPart = 0.5
    /// Occurrences within this many microseconds count as one.
    private static let apart: Int64 = 43_200_000_000
    /// The count of occurrences begins anew after so many microseconds without one, so a leak every month stays rare.
    private static let forgottenAfter: Int64 = 8 * 86_400_000_000

    var isTwoValued: Bool { !hasMore }
    /// Whether the series has two values, and both are ordinary.
    var isCommon: Bool { !hasMore && times > Self.timesMax }

    /// - Returns: Whether this reading switches to the rare value.
    mutating func take(_ value: Double, at time: Instant) -> Bool {
        guard !hasMore else { return false }
        usual = usual ?? value
        readings = readings + 1
        guard value != usual else {
            isRare = false
            return false
        }
        rare = rare ?? value
        // Two close values, such as adjacent steps of a thermometer, do not make a contact.
        let isApart = abs(value - (usual ?? value)) >= Self.apartPart * max(abs(value), abs(usual ?? value))
        guard value == rare, isApart else {
            hasMore = true
            return false
        }
        rareReadings = min(rareReadings + 1, readings)
        if rareReadings > readings / 2 {
            swap(&usual, &rare)
            rareReadings = readings - rareReadings
            isRare = false
            return false
        }
        guard !isRare else { return false }
        isRare = true
        if time.microseconds(since: cameAt) > Self.forgottenAfter { times = 0 }
        if times == 0 || time.microseconds(since: cameAt) > Self.apart { times = min(times, Self.timesMax) + 1 }
        cameAt = max(cameAt, time)
        return times <= Self.timesMax && rareReadings < Self.rarePart * readings
    }

    /// Takes the occurrences that a copy has seen since this one's last.
    mutating func learn(from other: Contact) {
        if other.usual == usual, other.cameAt > cameAt {
            (rare, times, cameAt) = (other.rare, other.times, other.cameAt)
        }
    }

    mutating func code(with coder: inout some StateCoder) {
        var values = (usual: usual ?? 0, rare: rare ?? 0)
        coder.code(&values.usual)
        coder.code(&values.rare)
        coder.code(&readings)
        coder.code(&rareReadings)
        coder.code(&cameAt)
        coder.code(&times)
        let flags = coder.code(flags: hasMore, isRare, usual != nil, rare != nil)
        (hasMore, isRare, usual, rare) = (flags.0, flags.1, flags.2 ? values.usual : nil, flags.3 ? values.rare : nil)
    }
}
