import Telemetry

/// What an object says about the values in it: their time, their unit and their quality.
struct ObjectNotes {
    /// An older time may be an uptime, or come from a clock that began at its maker's date.
    private static let ageDaysMax: Int64 = 30
    /// Zones lie whole quarters of an hour apart, and at most 14 hours from UTC. In microseconds.
    private static let (zoneStep, zoneMax): (Int64, Int64) = (900_000_000, 50_400_000_000)
    /// A local time counts as the present within so many microseconds.
    private static let presentWithin: Int64 = 120_000_000
    private static let valueKeys: Set = ["value", "v"]

    let hasValue: Bool
    /// The object's own time, if that is believable.
    let time: Instant?
    /// Why a date that the object gives is ignored, if that may put its values at a wrong time.
    let doubt: String?
    private let unit: String?
    private let isBad: Bool

    init(_ object: JSONTree, receivedAt: Instant) {
        hasValue = object.members.contains { Self.valueKeys.contains($0.key.lowercased()) }
        let stated = Self.statedTime(of: object) ?? (hasValue ? object["t"] : nil)
        let given = PayloadTime(stated, receivedAt: receivedAt).instant
        let oldest = receivedAt.advanced(byMicroseconds: -Self.ageDaysMax * 86_400_000_000)
        time = given.flatMap { $0 >= oldest ? $0 : nil }
        doubt = time == nil ? stated.flatMap { Self.doubt(of: $0, receivedAt: receivedAt) } : nil
        unit = object["unit"]?.text
        isBad = ["false", "bad"].contains((object["q"] ?? object["quality"])?.word)
    }

    private static func doubt(of stated: JSONTree, receivedAt: Instant) -> String? {
        if PayloadTime(stated, receivedAt: receivedAt) == .missing {
            guard let local = stated.text.flatMap({ Instant(iso8601: $0 + "Z") }) else { return nil }
            let reach = abs(local.microseconds(since: receivedAt)) + presentWithin
            if reach <= zoneMax + 2 * presentWithin, reach % zoneStep <= 2 * presentWithin { return nil }
            return "has a time without a zone, which is ignored: send the zone, or an epoch"
        }
        // A small number is an uptime or a duration.
        let epoch = stated.number.flatMap(Instant.init(epoch:)).flatMap { $0 >= ReadingParser.earliestTime ? $0 : nil }
        guard let date = epoch ?? stated.text.flatMap({ Instant(iso8601: $0) }) else { return nil }
        let when = date > receivedAt ? "in the future" : "more than \(ageDaysMax) days ago"
        return "has a time \(when), which is ignored: check the clock"
    }

    static func timeKey(of object: JSONTree) -> String? {
        object.members.first { Sender.timeKeys.contains($0.key.lowercased()) }?.key
    }

    static func statedTime(of object: JSONTree) -> JSONTree? { timeKey(of: object).flatMap { object[$0] } }

    func unit(of key: String) -> String? { key == "value" ? unit : nil }

    func disowns(_ key: String) -> Bool { isBad && Self.valueKeys.contains(key.lowercased()) }
}
