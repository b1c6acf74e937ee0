/// Three nodes with their store, sensors and phones, as people meet them.
protocol Premises: AnyObject {
    /// Whether time is virtual. Mishaps then cost no waiting, and an alarm that is due is there at once.
    var isVirtual: Bool { get }

    /// Returns once the nodes have had the time that they are promised.
    func perform(_ act: Act, _ manner: Manner) async throws -> Outcome

    /// Lets a mishap befall these sensors, and ends it.
    /// - Parameter awaited: What is worth waiting for.
    func rings(at mishap: Mishap, of sensors: [Sensor], awaited: Set<PhoneCall>) async throws -> Set<PhoneCall>

    /// The words of the new alarms about lost watches on the phone `World.office`. A person marks them as seen.
    func lossAlarms(areAwaited: Bool) async throws -> [String]

    /// The sensors that Starling lists as reaching nobody; nil if it has no such list.
    func unheard() async throws -> Set<String>?

    /// One for each node.
    func views(until isRight: ([NodeView]) -> Bool) async throws -> [NodeView]
}

struct Manner {
    /// Counts the moves of a year.
    var number = 0
    var node = 0
    var acceptsLosses = true
}

enum Outcome {
    /// With the sensors that the answer names in `loses`.
    case done(loses: Set<String> = [])
    case refused(String)
    /// These premises cannot stage the act.
    case unavailable
}

enum Mishap: Hashable {
    case reaches(celsius: Double)
    /// The probe sends a word instead of a number.
    case probeFails
    case probeDies
}

struct PhoneCall: Hashable, CustomStringConvertible {
    let sensor: String
    let phone: String

    var description: String { "\(phone) for \(sensor)" }
}

struct NodeView: Equatable {
    /// Any text that differs if the settings do.
    var settings: String
    /// The people and keys that get in, each with the sensors that it sees.
    var admitted: [String: Set<String>] = [:]
    /// Whether the bystander is shown, and no setting or change names it.
    var isBystanderFree = true
}
