import HTTPServer
import Plant
import Ports
import Telemetry

/// What `PATCH /places/{id}` says of a place's rota.
struct RotaPatch {
    static let members = ["rota", "next_after"]

    private var turns: [Rota.Turn]?
    private var wait: Int64?

    init(_ body: JSONObject?) throws(Problem) {
        guard let body else { return }
        if body.names.contains("rota") { turns = body.isRemoval("rota") ? [] : try body.objects("rota").map(Self.turn) }
        guard turns?.count ?? 0 <= Rota.turnsMax else {
            throw JSONObject.bad("rota", "must have at most \(Rota.turnsMax) turns: leave out the swaps that are over")
        }
        guard let text = try body.text("next_after") else { return }
        guard let length = Mute.length(text), length <= CalendarUnit.day.length else {
            throw JSONObject.bad("next_after", "must be a duration such as 15m, at most 1d")
        }
        wait = length
    }

    private static func turn(_ given: JSONObject) throws(Problem) -> Rota.Turn {
        try given.allow(["who", "hours", "from", "until"])
        guard let who = try given.texts("who"), (1...Rota.namesMax).contains(who.count), Set(who).count == who.count
        else { throw JSONObject.bad("who", "must be 1 to \(Rota.namesMax) people or receivers, the one on duty first") }
        let text = given.isRemoval("hours") ? nil : try given.text("hours")
        let hours = text.flatMap(LimitHours.init)
        guard text == nil || hours != nil else {
            throw JSONObject.bad("hours", "must be like mon-fri 07:00-18:00, several such with commas, open or closed")
        }
        switch (try given.instant("from"), try given.instant("until")) {
        case (nil, nil): return Rota.Turn(who, hours: hours)
        case (let from?, let until?) where from < until: return Rota.Turn(who, hours: hours, span: from..<until)
        default: throw JSONObject.bad("until", "must be after `from`; a swap has both")
        }
    }

    /// Refuses a misspelt name. One that the rota has already may have left since.
    /// - Parameters:
    ///   - fixed: The receivers of the node's settings.
    ///   - isConfined: Whether the author has only some places. A rota holds alarms back, so they add only its own people.
    /// - Returns: A warning for each name that the place's alarms do not reach.
    func apply(to path: String, in draft: inout PlantDraft, beside fixed: [String], isConfined: Bool) throws -> [String]
    {
        guard turns != nil || wait != nil else { return [] }
        let (staff, former) = (Staff(draft.plant, beside: fixed), draft.plant.rotas[Place(path)]?.turns.flatMap(\.who))
        let names = Set(turns?.flatMap(\.who) ?? []).sorted()
        for name in names where former?.contains(name) != true {
            if isConfined, !staff.isLocal(name, to: Place(path)) {
                throw JSONObject.bad(
                    "who",
                    "must name people of this place; an administrator can add \(name.prefix(64)), if that is a name")
            }
            guard staff.has(name) else {
                throw JSONObject.bad("who", "must name people or receivers, and \(name.prefix(64)) is neither")
            }
        }
        try draft.setRota(of: path, turns: turns, wait: wait)
        return names.filter { !staff.hears($0, in: Place(path)) }.map {
            "\($0) has no phone for this place, so their turns pass to the next"
        }
    }
}

extension Rota {
    func writeMembers(onDuty: [String], to json: inout JSONWriter) {
        writeTurns(to: &json)
        json.member("next_after", Mute.text(wait))
        json.member("on_duty", onDuty)
    }

    func writeTurns(to json: inout JSONWriter) {
        json.key("rota")
        json.array(turns) { json, turn in
            json.object { json in
                json.member("who", turn.who)
                json.member("hours", turn.hours?.text)
                json.member("from", turn.span?.lowerBound.description)
                json.member("until", turn.span?.upperBound.description)
            }
        }
    }
}
