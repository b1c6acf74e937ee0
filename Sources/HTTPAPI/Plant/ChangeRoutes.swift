import Gate
import HTTPServer
import HTTPTypes
import Plant
import Ports
import Setup
import Telemetry

/// `GET /changes` and `POST /changes/{id}/undo`.
struct ChangeRoutes {
    private static let pageUsual = 100
    private static let pageMax = 1_000

    let handlers: Handlers

    func list(_ call: Call) async throws -> Answer {
        let query = try call.query()
        let limit = try query.integer("limit", in: 1...Self.pageMax) ?? Self.pageUsual
        guard let before = query.text("before").map({ PlantChange.ID($0) }) ?? .max, before >= 0 else {
            throw Problem.badParameter("before", "must be the id of a change")
        }
        let plant = try await handlers.asking { () async throws(StoreError) in try await handlers.plant.freshPlant() }
        var areas = try query.device().map { [PlantArea($0, in: plant)] } ?? []
        if let place = query.text("place").map({ Place(handlers.today($0)) }), place != .whole {
            areas.append(PlantArea([place], in: plant))
        }
        let page = try await handlers.asking { () async throws(StoreError) in
            try await call.reader(of: plant).page(in: areas, before: before, limit: limit, from: handlers.plant)
        }
        let time = handlers.node.receiptTime()
        var json = JSONWriter()
        json.array(page.changes) { json, change in json.object { $0.writeMembers(of: change, at: time) } }
        var answer = Answer(json: json, headers: [.cacheControl: "no-store"])
        if let next = page.next, let name = HTTPField.Name("X-Starling-Before") { answer.headers[name] = "\(next)" }
        return answer
    }

    func undo(_ call: Call) async throws -> Answer {
        let unknown = Problem.notFound("there is no such change: /changes lists all")
        guard let id = PlantChange.ID(call.parameter), id < .max else { throw unknown }
        var query = ChangeQuery(limit: Self.pageMax)
        query.ids = id...id
        guard let change = try await handlers.plant.changes(query).first else { throw unknown }
        query.ids = id + 1 ... .max
        query.subjects = change.undoSubjects
        let later = query.subjects == [] ? [] : try await handlers.plant.changes(query)
        let draft = try await handlers.plant.change(by: call.caller.name) { draft in
            guard let shown = call.reader(of: draft.plant).shown(change) else { throw unknown }
            do { try draft.undo(change, later: later) } catch {
                // The refusal could name a setting that the caller may not see.
                guard shown.edits.count < change.edits.count else { throw error }
                throw PlantRefusal.conflict("this change cannot be undone now: an administrator sees why")
            }
            try call.require(draft.ownEdits.contains { $0.key.scopes.edit == .admin } ? .admin : .operate)
            guard let book = handlers.settings.setup else { return }
            do throws(SetupError) { try SetupEdits(book).check(undo: draft, modbus: handlers.settings.modbus) } catch {
                throw handlers.problem(ofSetup: error)
            }
        }
        var made = PlantChange(id, at: draft.time, by: call.caller.name)
        made.edits = draft.ownEdits.sorted { $0.key < $1.key }
        return handlers.secret { json in
            json.member("undoes", "\(id)")
            json.writeEdits(of: made)
        }
    }
}

extension Call {
    func require(_ scope: Scope) throws(Problem) {
        guard !has(scope) else { return }
        throw Problem(kind: .forbidden, detail: "this change needs the scope \(scope.rawValue): ask an administrator")
    }

    private func has(_ scope: Scope) -> Bool { if case .holder(let key) = caller { key.allows(scope) } else { true } }

    fileprivate func reader(of plant: PlantState) -> ChangeReader {
        ChangeReader(of: plant, isAdministrator: has(.admin), places: caller.places)
    }
}
