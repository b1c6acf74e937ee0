import Telemetry

/// Recognises battery devices that say "offline" whenever they go to sleep. Only their rhythm shows their silence.
struct Sleepers: Sendable {
    private struct Habit {
        /// The number of sleeps in a row that outlasted the waking before them.
        var naps = 0
        /// When the present waking or sleep began; nil if that is unknown.
        var since: Moment?
        var isAsleep = false
        /// The lengths of the last waking and the last sleep, in microseconds.
        var woke: Int64?
        var slept = Int64.max
    }

    /// A device sleeps after this many naps. Its owner has seen enough pauses by then to know its rhythm.
    private static let napsMin = 6
    private static let devicesMax = 200_000

    /// Only devices that have said "offline".
    private var habits: [DeviceID: Habit] = [:]
    /// The devices that began or ceased to be sleepers since the owner of this value emptied the list.
    var changes: [DeviceID: Bool] = [:]

    mutating func hear(_ device: DeviceID, _ now: Moment) {
        guard !habits.isEmpty, var habit = habits[device], habit.isAsleep else { return }
        if let since = habit.since {
            habit.slept = now.microseconds(since: since)
            let isNap = habit.slept > habit.woke ?? 0
            count(isNap ? min(habit.naps + 1, Self.napsMin) : 0, in: &habit, of: device)
        }
        (habit.isAsleep, habit.since) = (false, now)
        habits[device] = habit
    }

    /// Call this when a device says "offline".
    /// - Returns: Whether that is one of its usual sleeps.
    mutating func fallsAsleep(_ device: DeviceID, _ now: Moment) -> Bool {
        guard var habit = habits[device] ?? (habits.count < Self.devicesMax ? Habit() : nil) else { return false }
        if !habit.isAsleep {
            habit.woke = habit.since.map { now.microseconds(since: $0) }
            if habit.woke ?? 0 > habit.slept { count(0, in: &habit, of: device) }
            (habit.isAsleep, habit.since) = (true, now)
            habits[device] = habit
        }
        return habit.naps >= Self.napsMin
    }

    /// Takes the sleepers that earlier readers have found.
    mutating func adopt(_ devices: [DeviceID]) {
        for device in devices where habits[device] == nil && habits.count < Self.devicesMax {
            habits[device] = Habit(naps: Self.napsMin, isAsleep: true)
        }
    }

    private mutating func count(_ naps: Int, in habit: inout Habit, of device: DeviceID) {
        if (naps >= Self.napsMin) != (habit.naps >= Self.napsMin) { changes[device] = naps >= Self.napsMin }
        habit.naps = naps
    }
}
