import Gate
import HTTPServer
import HTTPTypes
import Plant
import Ports
import Telemetry

/// `PATCH /devices/{id}` and `PATCH /devices/{id}/metrics/{type}`: JSON merge patches (RFC 7396) of names.
extension Handlers {
    func patchDevice(_ call: Call) async throws -> Answer {
        let device = try Self.device(of: call)
        let patch = try await patch(
            call, members: ["name", "place", "labels"],
            example: #"{"name":"Milk tank 3","place":"Hall 1","labels":{"line":"2"}}"#)
        var fields = [("name", NameField.name), ("place", .place)]
        var values = try Self.values(of: fields, in: patch)
        var change = NameChange(by: .person(call.caller.name))
        if patch.isRemoval("labels") {
            change.relabelled = [device]
        } else if let labels = try patch.object("labels") {
            fields = try labels.names.map { name in
                guard LabelKey(name) != nil, let key = LabelText.key(name) else {
                    throw JSONObject.bad("labels", "must each have \(LabelText.keyRule)")
                }
                return (name, .label(key))
            }
            values.merge(try Self.values(of: fields, in: labels)) { $1 }
        }
        change.values[device] = values
        let names = try await rename(change)
        var json = JSONWriter()
        json.write(namesOf: device, in: names)
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func patchMetric(_ call: Call) async throws -> Answer {
        let (device, metric) = (try Self.device(of: call), try Self.metric(of: call))
        let patch = try await patch(
            call, members: ["name", "unit", "role", "valid", "formula"],
            example: #"{"name":"Milk temperature","unit":"°C"}"#)
        let role = try roleField(of: Series(device: device, metric: metric), in: patch)
        var values = try Self.values(
            of: [("name", .metricName(metric)), ("unit", .unit(metric)), ("role", role)], in: patch)
        values[.valid(metric)] = try Self.validRange(in: patch)
        values[.formula(metric)] = try await formula(of: Series(device: device, metric: metric), in: patch)
        let names = try await rename(NameChange(by: .person(call.caller.name), [device: values]))
        var json = JSONWriter()
        json.object { json in
            json.member("device_id", device.text)
            json.writeSettings(of: Series(device: device, metric: metric), in: names)
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    /// - Returns: The stored text, which is empty for a removal; nil if the patch leaves the range as it is.
    private static func validRange(in patch: JSONObject) throws(Problem) -> String? {
        guard let bounds = try patch.object("valid") else { return patch.names.contains("valid") ? "" : nil }
        guard bounds.names.allSatisfy(["low", "high"].contains),
            let range = ValidRange(low: try bounds.number("low"), high: try bounds.number("high"))
        else { throw JSONObject.bad("valid", "must have a low, a high above it or both, and nothing else") }
        return range.text
    }

    /// - Returns: The same as `validRange`.
    private func formula(of series: Series, in patch: JSONObject) async throws(Problem) -> String? {
        guard let given = try patch.object("formula") else { return patch.names.contains("formula") ? "" : nil }
        let (names, scale, offset) = (
            try given.texts("of") ?? [], try given.number("scale"), try given.number("offset")
        )
        guard given.names.allSatisfy(["operation", "of", "scale", "offset"].contains),
            let operation = Formula.Operation(rawValue: try given.text("operation") ?? "sum"),
            let formula = Formula(
                operation, of: names.map(Metric.init(unchecked:)), scale: scale ?? 1, offset: offset ?? 0)
        else {
            throw JSONObject.bad(
                "formula", #"must be like {"operation":"difference","of":["flow","return"],"scale":1,"offset":0}"#)
        }
        let known = node.names.formulas[series.device] ?? [:]
        let sent =
            try await asking { () async throws(StoreError) in try await node.device(series.device) }?.metrics ?? []
        if let odd = formula.operands.first(where: { !sent.contains($0) || known[$0] != nil || $0 == series.metric }) {
            throw JSONObject.bad("formula", "needs metrics that the device has sent, and \(odd) is none")
        }
        guard !known.values.contains(where: { $0.operands.contains(series.metric) }),
            known.count < HTTPLimits.formulasMax || known[series.metric] != nil
        else {
            throw JSONObject.bad(
                "formula", "cannot be added: another one uses this metric, or the device has \(HTTPLimits.formulasMax)")
        }
        guard known[series.metric] != nil || !sent.contains(series.metric) else {
            throw JSONObject.bad("formula", "needs a metric of its own: this one has readings already")
        }
        return formula.text
    }

    /// - Returns: The names afterwards.
    @discardableResult
    func rename(_ change: NameChange) async throws -> NameCatalogue {
        try await permit { $0.owns(change) }
        do {
            return try await plant.change(by: change.author.name) { try Self.rename(change, in: &$0) }.plant.names
        } catch let error as StoreError {
            throw problem(of: error)
        }
    }

    static func rename(_ change: NameChange, in draft: inout PlantDraft) throws(Problem) {
        switch draft.rename(change) {
        case .done: return
        case .tooManyLabels(let device):
            throw .badRequest("\(device) would have more than \(NameLimits.labelsMax) labels: remove some first")
        case .full:
            let limit = "at most \(change.entriesMax) names, places, labels and units"
            throw Problem(kind: .conflict, detail: "the store holds \(limit): remove some, or delete unused devices")
        }
    }

    private func patch(_ call: Call, members: [String], example: String) async throws -> JSONObject {
        let types = [MediaType.json, "application/merge-patch+json"]
        let body = try await body(call, of: types, bytesMax: HTTPLimits.namesBodyBytesMax)
        return try JSONObject(body, members: members, example: example)
    }

    private static func values(of fields: [(String, NameField)], in patch: JSONObject) throws(Problem) -> [NameField:
        String]
    {
        var values: [NameField: String] = [:]
        for (name, field) in fields {
            guard let text = patch.isRemoval(name) ? "" : try patch.text(name) else { continue }
            if let fault = field.fault(of: text) { throw JSONObject.bad(name, fault) }
            values[field] = text.withoutOuterBlanks
        }
        return values
    }
}
