import Plant
import Ports
import Telemetry

/// Writes a change of the plant.
extension JSONWriter {
    /// The gifts of a fitting are edits of their own, which not every reader may see.
    private static let hidden = [FactValue.secret, "gift"]
    /// A Modbus map can be far longer.
    private static let memberLengthMax = 1_024

    /// Ids are texts, because a JavaScript number cannot hold them.
    mutating func writeMembers(of change: PlantChange, at time: Instant) {
        member("id", "\(change.id)")
        member("at", change.at.description)
        member("since", change.since.description)
        member("by", change.by)
        member("reason", change.reason.isEmpty ? nil : change.reason)
        member("undoes", change.undoes.map { "\($0)" })
        key("final")
        value(change.lastingRefusal(at: time) != nil)
        writeEdits(of: change)
    }

    mutating func writeEdits(of change: PlantChange) {
        if let move = change.move {
            key("moved")
            object {
                $0.member("from", move.from)
                $0.member("to", move.to)
            }
        }
        key("edits")
        array(change.edits.prefix(ChangeReader.listedMax)) { json, edit in
            let key = edit.key
            json.object { json in
                key.writeMembers(to: &json)
                json.key("old")
                json.write(MovedPlace(key, edit.new).map { FactValue([("path", $0.formerPath)]) } ?? edit.old, of: key)
                json.key("new")
                json.write(edit.new, of: key)
            }
        }
        key("edits_total")
        value(change.edits.count + change.unreadCount)
    }

    /// A name or a path is a text, a limit is as in `/limits`, and any other setting has a list of texts for each member.
    private mutating func write(_ setting: FactValue, of key: FactKey) {
        guard !setting.isRemoved else { return null() }
        if key.kind == NameEntry.kind || key.kind == MovedPlace.kind {
            let text = setting.members.first?.text ?? ""
            return text.isEmpty ? null() : value(text)
        }
        if key.kind == AlarmLimit.kind, let limit = AlarmLimit(key, setting) {
            return LimitJSON(limit).write(to: &self)
        }
        let members = Dictionary(grouping: setting.members.filter { !Self.hidden.contains($0.name) }, by: \.name)
        object { json in
            if key.kind == Rota.kind { Rota(key, setting)?.writeTurns(to: &json) }
            for (name, own) in members.sorted(by: { $0.key < $1.key }) {
                let isTime = ["at", "since", "from", "until", "written", "withdrawn"].contains(name)
                json.key(text: name)
                json.array(own) { json, member in
                    let time = isTime ? Int64(member.text).map { Instant(microseconds: $0).description } : nil
                    json.value(time ?? String(member.text.prefix(Self.memberLengthMax)))
                }
            }
        }
    }
}

extension FactKey {
    func writeMembers(to json: inout JSONWriter) {
        json.member("kind", kind)
        json.member("subject", subject)
        json.member("type", metric.isEmpty ? nil : metric)
        json.member("field", field.isEmpty ? nil : field)
    }
}
