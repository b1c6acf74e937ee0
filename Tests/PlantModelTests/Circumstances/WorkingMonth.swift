import Ports
import Telemetry

/// What two shops, an office and a pasteuriser truly do, minute by minute. The month begins on a Monday.
struct WorkingMonth {
    struct Fault {
        let device: String
        let minutes: Range<Int>
        var isStuckDefrost = false
    }

    static let start = Instant(microseconds: 1_772_409_600_000_000)
    static let places = ["north": "North", "south": "South", "room": "Office", "heater": "Dairy", "pump": "Dairy"]
    /// The office's holiday is the third day.
    static let (officeHours, holiday) = ("mon-fri 07:00-18:00", "2026-03-04")
    static let earlyHours = "mon-sat 04:00-11:00"
    private static let day = 1_440

    private static func isWorkday(_ number: Int) -> Bool { number % 7 < 5 && number != 2 }

    /// The phone that is on duty for a device.
    static func phone(of device: String, at minute: Int) -> String {
        (places[device] ?? "") + (minute / day % 7 < 6 && (240..<660).contains(minute % day) ? "-early" : "-late")
    }

    static let limits = [
        AlarmLimit(
            id: "frozen", metric: Metric(unchecked: "t"), low: nil, high: -15, patience: 5 * minute, priority: .high,
            clauses: LimitClauses(
                kind: "freezer",
                circumstance: Circumstance(
                    Metric(unchecked: "defrost"), .init(states: ["off"]), settling: 20 * minute, restMax: 120 * minute))
        ),
        AlarmLimit(
            id: "cosy", metric: Metric(unchecked: "t"), place: "Office", low: 19, high: nil, patience: 5 * minute,
            clauses: LimitClauses(hours: LimitHours("open"))),
        AlarmLimit(
            id: "hot", metric: Metric(unchecked: "t"), devices: GlobPattern(literal: "heater"), low: 72, high: nil,
            priority: .high,
            clauses: LimitClauses(
                circumstance: Circumstance(
                    of: DeviceID("pump"), Metric(unchecked: "flow"), .init(low: 5), settling: 10 * minute))),
    ]
    static let minute: Int64 = 60_000_000

    /// One a day. Some last into a defrost, the night or a stop.
    private(set) var faults: [Fault] = []

    init(days: Int, seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        for number in 0..<days {
            let (first, late) = (number * Self.day, Int(random.next() % 100))
            let choice = (Int(seed % 4) + number) % 4
            switch choice {
            case 0 where Self.isWorkday(number):
                faults.append(Fault(device: "room", minutes: first + 900 + late..<first + 1_020 + late))
            case 0, 1: faults.append(Fault(device: "north", minutes: first + 600 + late..<first + 690 + late))
            case 2: faults.append(Fault(device: "heater", minutes: first + 590 + late..<first + 640 + late))
            default:
                faults.append(Fault(device: "south", minutes: first + 720..<first + 900 + late, isStuckDefrost: true))
            }
        }
    }

    func values(at minute: Int) -> [Series: Double] {
        let (clock, fault) = (minute % Self.day, faults.first { $0.minutes.contains(minute) })
        var values: [[String]: Double] = [:]
        for shop in ["north", "south"] {
            let isFaulty = fault?.device == shop
            values[[shop, "defrost"]] = clock % 360 < 30 || (isFaulty && fault?.isStuckDefrost == true) ? 1 : 0
            values[[shop, "t"]] = isFaulty || clock % 360 < 45 ? -5 : -20
        }
        let isHeated = Self.isWorkday(minute / Self.day) && (390..<1_110).contains(clock)
        values[["room", "t"]] = isHeated && fault?.device != "room" ? 21 : 15
        values[["pump", "flow"]] = (480..<720).contains(clock) ? 12 : 0
        values[["heater", "t"]] = (487..<720).contains(clock) && fault?.device != "heater" ? 74 : 40
        return Dictionary(
            uniqueKeysWithValues: values.map {
                (Series(device: DeviceID(unchecked: $0[0]), metric: Metric(unchecked: $0[1])), $1)
            })
    }
}
