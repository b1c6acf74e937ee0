struct Sensor: Hashable, CustomStringConvertible {
    /// The raw value is the metric that a make sends.
    enum Make: String {
        case usual = "air"
        case fahrenheit = "TempF"
        case celsius = "t1"
        /// It states no unit, so only a person can know what it measures. It has the scale of the sensor before it.
        case obscure = "ch1"
        /// It is in no freezer, and nobody ever sets anything for it.
        case bystander = "level"
        /// It is in no freezer, and says with 1 that the cooling runs.
        case cue = "running"
    }

    static let bystander = Sensor(id: "bystander", make: .bystander)
    static let cue = Sensor(id: "mains", make: .cue)
    static let usualCelsius = -20.0

    let id: String
    var make = Make.usual
    var isFahrenheit = false

    var metric: String { make.rawValue }
    var unit: String? { make == .fahrenheit ? "°F" : make == .usual || make == .celsius ? "°C" : nil }
    var description: String { "\(id)/\(metric)" }

    func value(_ celsius: Double) -> Double { isFahrenheit ? celsius * 9 / 5 + 32 : celsius }
}

/// A limit as a person writes it.
struct LimitText: CustomStringConvertible {
    static let state = "fault"

    let id: String
    let type: String
    var device: String?
    var place: String?
    var kind: String?
    var insteadOf: String?
    var clause: Settings.Limit.Clause?
    /// Nil for a limit that forbids `state`.
    let bounds: ClosedRange<Double>?
    let isHigh: Bool

    var description: String {
        "\(id): \(type) of \(device ?? place ?? kind ?? "all") \(bounds?.description ?? Self.state) \(isHigh ? "high" : "medium")"
            + (insteadOf.map { " instead of \($0)" } ?? "") + (clause.map { " \($0)" } ?? "")
    }
}

/// Something that a person, a sender or a machine does, in the words that Starling gets.
enum Act {
    /// One sensor stops reporting, and another begins.
    case swap(out: Sensor?, in: Sensor?)
    /// The sensor sends a harmless word, and so has a series of states from now on.
    case boot(Sensor)
    case name(String, String), setKind([String], String)
    case sheet([String], place: String)
    case announce(String, place: String)
    case movePlace(String, to: String)
    case replace(Sensor, by: Sensor, namesMetric: Bool)
    case drop(Sensor, Bool)
    case delete(String), retire(String)
    case setLimit(LimitText), removeLimit(String)
    case setPhone(String, rule: String), removePhone(String)
    case setCue(isOn: Bool)
    /// The holidays last for longer than any year of the tests.
    case setHolidays(place: String, Bool), setRota(place: String, who: [String])
    case setFallback(String), removeFallback
    /// A mute with an end lasts for a week, and so does work.
    case mute(String, isEndless: Bool), unmute(String)
    case work(place: String), endWork
    case invite(String, place: String), assign(String, place: String), dismiss(String)
    case issueKey(String), revokeKey(String)
    case undo(move: Int)
    case keepFile, applyFile
    case importHistory(Sensor), strike(Sensor), shelveBriefly(String)
    case machines(MachineAct)

    /// The route that edits the plant for this act.
    var route: String? {
        switch self {
        case .name: "PATCH /devices/{device_id}"
        case .sheet, .setKind: "POST /names"
        case .movePlace, .setHolidays, .setRota: "PATCH /places/{id}"
        case .replace: "POST /devices/{device_id}/replace"
        case .drop: "PATCH /devices/{device_id}/metrics/{type}"
        case .delete: "DELETE /devices/{device_id}"
        case .retire: "POST /devices/{device_id}/retire"
        case .setLimit: "PUT /limits/{id}"
        case .removeLimit: "DELETE /limits/{id}"
        case .setPhone: "PUT /receivers/{name}"
        case .removePhone: "DELETE /receivers/{name}"
        case .setFallback: "PUT /fallback"
        case .removeFallback: "DELETE /fallback"
        case .mute: "POST /mute"
        case .unmute: "DELETE /mute"
        case .work: "POST /work"
        case .endWork: "DELETE /work/{id}"
        case .invite: "POST /people"
        case .assign: "PATCH /people/{name}"
        case .dismiss: "DELETE /people/{name}"
        case .issueKey: "POST /keys"
        case .revokeKey: "DELETE /keys/{name}"
        case .undo: "POST /changes/{id}/undo"
        case .applyFile: "POST /changes"
        case .swap, .boot, .setCue, .announce, .keepFile, .importHistory, .strike, .shelveBriefly, .machines: nil
        }
    }
}

enum MachineAct: Equatable {
    case backUp, restore
    /// The replica stops following, and later takes over.
    case lag, failOver
    case stopStore, startStore
    case restart(Int), emptyDisk(Int)
    case setClock(Int, minutesAhead: Int)
    case passMonth, upgrade
}
