import Plant
import Ports
import Telemetry

/// Turns what others have written into the tables of earlier releases into facts. That also migrates a released store.
struct ReleasedWrites<Connection: SQLConnection> {
    private(set) var rows: PlantRows<Connection>

    private var connection: Connection { rows.connection }

    /// Takes a batch of the noted writes off their list. What a released store held counts as first values, and is no change.
    mutating func take() throws {
        let id = connection.dialect == .sqlite ? "rowid" : "ctid"
        let noted = try connection.select(
            """
            DELETE FROM released_writes WHERE \(id) IN (SELECT \(id) FROM released_writes LIMIT $1)
            RETURNING \(PlantSchema.key), is_first
            """, [.limit(SQLLimits.factsPerStatement)]
        ) { ($0.factKey, $0.bool(4)) }
        let isFirst = Dictionary(noted) { $0 || $1 }
        let found = try found(Array(isFirst.keys))
        var old = try rows.facts(found.map(\.key))
        let clock = min(rows.head.clock, .max - 1)
        var change = PlantChange(clock + 1, at: try connection.time(), by: "an earlier release")
        var (parcel, edits) = (PlantParcel(), [PlantChange.Edit]())
        for fact in found
        where fact.value != old[fact.key]?.value ?? .removed || (old[fact.key] == nil && fact.version > 0) {
            let key = fact.key
            let edit = PlantChange.Edit(
                key, from: old[key]?.value.withoutSecret ?? .removed, to: fact.value.withoutSecret)
            if isFirst[key] ?? isFirst[.origin] == false { edits.append(edit) }
            let version = max(fact.version, Self.isOfPerson(edit) ? change.id : 0)
            parcel.facts.append(Fact(key, fact.value, after: old[key], atLeast: version))
        }
        if let former = OverwrittenValues(by: edits, sequence: rows.head.sequence) {
            old.merge(try rows.facts([former.key]).all)
            parcel.facts.append(Fact(former.key, former.factValue, after: old[former.key]))
        }
        for edit in edits where Self.isOfPerson(edit) { change.edits.append(edit) }
        if !change.edits.isEmpty { parcel.changes = [change] }
        try rows.write(parcel, over: old)
    }

    /// Announcements, sessions and what goes with a deleted device have no history.
    private static func isOfPerson(_ edit: PlantChange.Edit) -> Bool {
        switch edit.key.kind {
        case NameEntry.kind: NameEntry(edit.key, edit.new)?.isDiscovered == false
        case Work.kind: !edit.new.isRemoved
        default: edit.old != edit.new && edit.key != .origin
        }
    }

    /// What the released tables hold for these keys. The key `origin` stands for the whole set-up.
    private mutating func found(_ keys: [FactKey]) throws -> [Fact] {
        var values = Dictionary(keys.filter { $0 != .origin }.map { ($0, FactValue.removed) }) { $1 }
        func read<Setting: PlantSetting>(_ columns: String, from table: String, _ row: (Connection.Row) -> Setting?)
            throws
        {
            let own = keys.filter { $0.kind == Setting.kind }
            guard !own.isEmpty else { return }
            let sql = "SELECT \(columns) FROM (\(connection.dialect.rows("$1", 4))) AS given CROSS JOIN \(table)"
            for one in try connection.select(sql, [.rows(own.map(\.texts))], row) { values[one.key] = one.factValue }
        }
        try read(NameRows.columns, from: "device_names WHERE device = c1 AND metric = c2 AND field = c3") {
            NameRows.row($0)
        }
        try read(LimitTable.columns, from: "limits WHERE id = c1") { LimitTable.row($0) }
        try read(JournalTable.columns, from: "journal WHERE id = c1") { JournalTable.row($0).map { Work($0) } }
        try read("device, metric, since, until, reason", from: "mutes WHERE device = c1 AND metric = c2") { row in
            Mute(
                scope: Mute.Scope(device: DeviceID(row.text(0)), metric: Metric(row.text(1))), since: row.time(2),
                until: row.timeIfAny(3), reason: row.text(4))
        }
        return values.map { Fact($0.key, $0.value, version: 0) } + (keys.contains(.origin) ? try setup() : [])
    }

    /// A document that cannot be read removes nothing. One that somebody has deleted counts as lost, as it did in 0.3:
    /// nodes with a copy write it back, and a copy of the store for staging stays without it.
    private mutating func setup() throws -> [Fact] {
        let document = try connection.select("SELECT document FROM setup", []) { $0.text(0) }.first
        if document == nil { try rows.forgetSetup() }
        guard let facts = document.flatMap(ReleasedSetup.facts(in:)) else { return [] }
        let listed = Set(facts.map(\.key))
        let gone = try rows.factsOfSetup().filter { !listed.contains($0.key) }
        return facts + gone.map { Fact($0.key, .removed, version: 0) }
    }
}
