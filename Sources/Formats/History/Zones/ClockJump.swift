import Telemetry

/// Two successive local times between which a clock may have changed to or from summer time.
struct ClockJump {
    /// One zone for each of the common nights and hours at which clocks change.
    private static let commonZones =
        "Europe/Berlin Europe/London Europe/Helsinki America/Chicago Australia/Sydney Pacific/Auckland".words
        .compactMap { FileZone($0) }

    let from: Int64
    let to: Int64
    /// The interval of the rows before.
    let usual: Int64
    /// Whether the jump is the usual interval and exactly one hour more or less.
    let isWhole: Bool
    let isInSteadyRows: Bool

    var isForward: Bool { to - from > usual }

    /// Whether it falls on a Sunday night on which Europe, North America, Australia or New Zealand change their clocks.
    var isInSeason: Bool {
        guard to / CellTime.day % 7 == 3, to % CellTime.day < 5 * CellTime.hour else { return false }
        let days =
            isForward
            ? ["03-08"..."03-14", "03-25"..."03-31", "09-24"..."10-07"] : ["10-25"..."11-07", "04-01"..."04-07"]
        let day = String(Instant(microseconds: to).description.dropFirst(5).prefix(5))
        return days.contains { $0.contains(day) }
    }

    /// A zone whose clocks made this jump.
    var likelyZone: String? { Self.commonZones.first(where: fits)?.name }

    func fits(_ zone: FileZone) -> Bool {
        var zone = zone
        switch (zone.offsets(ofLocal: from), zone.offsets(ofLocal: to)) {
        case (.two, .two): return !isForward
        case (.skipped(_, _, let isStart), .one): return isForward && isStart
        case (.one(let before), .one(let after)): return isForward && before < after
        default: return false
        }
    }
}
