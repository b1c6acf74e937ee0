import Gate
import HTTPServer
import HTTPTypes
import Plant
import Ports
import Setup
import Telemetry

/// `/places`: lists, renames and moves places, and sets their calendars and rotas.
struct PlaceRoutes {
    let handlers: Handlers

    private var fixed: [String] { handlers.settings.setup?.receivers.fixedEntries.map(\.name) ?? [] }

    func list(_: Call) async throws -> Answer {
        let plant = try await handlers.asking { () async throws(StoreError) in try await handlers.plant.freshPlant() }
        let tree = PlaceTree(plant)
        let formers = Dictionary(grouping: tree.forwards) { Place($0.value) }
        let rotas = plant.rotas
        lazy var staff = Staff(plant, beside: fixed)
        var json = JSONWriter()
        json.array(tree.all.filter { isVisible($0.path) }) { json, place in
            json.object { json in
                write(place, in: tree, plant, rotas[place.place].map { ($0, staff) }, to: &json)
                json.member("former_paths", (formers[place.place] ?? []).map(\.key.text).sorted())
            }
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func patch(_ call: Call) async throws -> Answer {
        let id = try call.name()
        let (body, calendar): (JSONObject?, CalendarPatch)
        if let file = try await CalendarPatch(fileIn: call, handlers) {
            (body, calendar) = (nil, file)
        } else {
            let members = ["name", "parent", "path"] + CalendarPatch.members + RotaPatch.members
            let object = try await handlers.patch(call, members: members, example: #"{"name":"Cold room"}"#)
            (body, calendar) = (object, try CalendarPatch(object))
        }
        let rota = try RotaPatch(body)
        var (path, warnings) = ("", [String]())
        let draft = try await handlers.plant.change(by: call.caller.name) { draft in
            let tree = PlaceTree(draft.plant)
            guard let place = tree[id: id], isVisible(place.path) else { throw PlantRefusal.unknownPlace }
            path = try body.map { try self.path(of: place, after: $0, in: tree) } ?? place.path
            // A refusal of the move would tell which other places exist.
            guard isVisible(path) else { throw Problem.otherPlaces }
            try draft.move(place: id, to: path)
            try calendar.apply(to: path, in: &draft)
            warnings = try rota.apply(to: path, in: &draft, beside: fixed, isConfined: handlers.node is PlaceView)
        }
        let tree = PlaceTree(draft.plant)
        return handlers.secret { json in
            if let place = tree[Place(path)] {
                write(
                    place, in: tree, draft.plant,
                    draft.plant.rotas[place.place].map { ($0, Staff(draft.plant, beside: fixed)) }, to: &json)
            }
            if !warnings.isEmpty { json.member("warnings", warnings) }
            if let skipped = calendar.skipped { json.member("skipped", skipped) }
        }
    }

    private func path(of place: PlaceTree.Entry, after body: JSONObject, in tree: PlaceTree)
        throws(Problem) -> String
    {
        if body.names.contains("path") {
            guard !body.names.contains("name"), !body.names.contains("parent") else {
                throw JSONObject.bad("path", "cannot be combined with name or parent")
            }
            return try Self.text("path", in: body)
        }
        var levels = Place.levels(of: place.path)
        if body.names.contains("name") {
            let name = try Self.text("name", in: body)
            guard !name.contains("/") else {
                throw JSONObject.bad("name", "must have no /: give `parent` to move the place")
            }
            levels = levels.dropLast() + [name]
        }
        if body.isRemoval("parent") {
            levels = Array(levels.suffix(1))
        } else if let given = try body.text("parent") {
            guard let parent = tree[id: given] ?? tree[Place(given)], isVisible(parent.path) else {
                throw JSONObject.bad("parent", "must be the id or the path of a place in /places, or null for the top")
            }
            levels = [parent.path] + levels.suffix(1)
        }
        return levels.joined(separator: "/")
    }

    private static func text(_ name: String, in body: JSONObject) throws(Problem) -> String {
        let text = try body.required(name)
        if let fault = NameField.place.fault(of: text) { throw JSONObject.bad(name, fault) }
        guard Place(text) != .whole, !text.contains("|") else { throw JSONObject.bad(name, "must be a text without |") }
        return text
    }

    private func isVisible(_ path: String) -> Bool { (handlers.node as? PlaceView)?.has(Place(path)) ?? true }

    private func write(
        _ place: PlaceTree.Entry, in tree: PlaceTree, _ plant: PlantState, _ duty: (Rota, Staff)?,
        to json: inout JSONWriter
    ) {
        let parent = tree[place.place.parent].flatMap { isVisible($0.path) ? $0.id : nil }
        json.member("id", place.id)
        json.member("path", place.path)
        json.member("name", Place.levels(of: place.path).last)
        json.key("parent")
        json.value(parent)
        json.key("devices")
        json.value(place.devicesCount)
        if let (rota, staff) = duty {
            let (now, clock) = (handlers.node.receiptTime(), handlers.node.archive.localClock)
            let who = rota.who(at: now, plant.limitIndex.calendars.around(place.place), on: clock)
            rota.writeMembers(onDuty: who.filter { staff.hears($0, in: place.place) }, to: &json)
        }
        guard let calendar = plant.limitIndex.calendars[place.place] else { return }
        json.member("open", calendar.open?.text)
        json.member("holidays", calendar.holidays.map(\.text))
        json.key("work")
        json.array(calendar.work) { json, work in
            json.object {
                $0.member("hours", work.hours.text)
                $0.member("note", work.note)
            }
        }
    }
}
