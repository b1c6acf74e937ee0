import Telemetry

/// What an object says about the values in it: their time, their unit and their quality.
struct ObjectNotes {
    /// An older time may be an uptime, or come from a clock that began at its maker's date.
    static let ageDaysMax: Int64 = 30
    private static let valueKeys: Set = ["value", "v"]

    let hasValue: Bool
    /// The object's own time, if that is believable.
    let time: Instant?
    let isTooOld: Bool
    private let unit: String?
    private let isBad: Bool

    init(_ object: JSONTree, receivedAt: Instant) {
        hasValue = object.members.contains { Self.valueKeys.contains($0.key.lowercased()) }
        let stated = Self.statedTime(of: object) ?? (hasValue ? object["t"] : nil)
        let given = PayloadTime(stated, receivedAt: receivedAt).instant
        let oldest = receivedAt.advanced(byMicroseconds: -Self.ageDaysMax * 86_400_000_000)
        time = given.flatMap { $0 >= oldest ? $0 : nil }
        isTooOld = given != time
        unit = object["unit"]?.text
        isBad = ["false", "bad"].contains((object["q"] ?? object["quality"])?.word)
    }

    static func timeKey(of object: JSONTree) -> String? {
        object.members.first { Sender.timeKeys.contains($0.key.lowercased()) }?.key
    }

    static func statedTime(of object: JSONTree) -> JSONTree? { timeKey(of: object).flatMap { object[$0] } }

    func unit(of key: String) -> String? { key == "value" ? unit : nil }

    func disowns(_ key: String) -> Bool { isBad && Self.valueKeys.contains(key.lowercased()) }
}
