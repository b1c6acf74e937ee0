package import Ports
package import Telemetry

extension FactKey {
    /// `limit frozen`, or `unit of milk of tank-3`.
    package var title: String {
        let owners = [metric, subject].filter { !$0.isEmpty }
        return kind == NameEntry.kind
            ? ([field] + owners).joined(separator: " of ") : ([kind] + owners).joined(separator: " ")
    }
}

extension PlantChange.Edit {
    /// A node of 0.3 looks for the words of a removal before it sets a missing limit again.
    func limitWords(by author: String) -> String {
        AlarmLimit(key, new)?.told(by: author) ?? AlarmLimit.removal(of: key.subject, by: author)
    }
}

/// A change as `/audit` shows it.
extension PlantChange {
    package typealias AuditLine = (decision: AuditRow.Decision, device: DeviceID?, reason: String)

    /// Maximum number of edits that one line spells out.
    private static let spelledMax = 8

    package var auditLines: [AuditLine] {
        var (lines, names, others): ([AuditLine], [NameEntry], [String]) = ([], [], [])
        for edit in edits {
            let key = edit.key
            switch key.kind {
            case NameEntry.kind: if let entry = NameEntry(key, edit.new) { names.append(entry) }
            case AlarmLimit.kind: lines.append((.limit, nil, edit.limitWords(by: by)))
            case Mute.kind:
                let scope = Mute.Scope(key)
                if let mute = Mute(key, edit.new) {
                    lines.append((.mute, scope.device, mute.told(by: by)))
                } else if edits.count == 1 || Mute(key, edit.old)?.isInForce(at: at) == true {
                    lines.append((.unmute, scope.device, scope.told(by: by, "are no longer muted")))
                }
            case Work.kind: break
            default: others.append("\(edit.new.isRemoved ? "removed" : "set") the \(key.title)")
            }
        }
        if !names.isEmpty { lines.append(line(of: names)) }
        if !others.isEmpty { lines.append((.setup, nil, "\(by): \(reason.isEmpty ? Self.list(others) : reason)")) }
        return lines.sorted { $0.reason < $1.reason }
    }

    private func line(of entries: [NameEntry]) -> AuditLine {
        let devices = Set(entries.map(\.device))
        guard devices.count == 1 else { return (.name, nil, "\(by): changed the names of \(devices.count) devices") }
        let changes = entries.map { entry in
            let field = entry.field.stored.field + (entry.field.metric.map { " of \($0)" } ?? "")
            return entry.value.isEmpty ? "\(field) is removed" : "\(field) is \"\(entry.value)\""
        }
        return (.name, devices.first, "\(by): \(Self.list(changes))")
    }

    private static func list(_ all: [String]) -> String {
        all.sorted().prefix(spelledMax).joined(separator: ", ")
            + (all.count > spelledMax ? " and \(all.count - spelledMax) more" : "")
    }
}
