import Ports
import Telemetry

/// An entry about the whole plant may name any device, so a person of some places sees none.
extension PlaceView {
    func owns(_ entry: JournalEntry) -> Bool {
        entry.device.map { has($0, at: entry.remark.at) } ?? has(entry.place.map(Place.init))
    }

    /// Work on a place around theirs holds back their alarms too.
    func journal(_ query: JournalQuery) async throws(StoreError) -> [JournalEntry] {
        try await node.records.journal(query).filter { entry in
            owns(entry) || (entry.kind == .work && places.contains { entry.concerns($0, node.names) })
        }
    }

    func add(_ entry: JournalEntry) async throws(StoreError) -> JournalEntry? {
        guard owns(entry) else { throw Self.refused }
        return try await node.records.add(entry)
    }

    func withdraw(_ entry: JournalEntry, by name: String) async throws(StoreError) {
        guard owns(entry) else { throw Self.refused }
        try await node.records.withdraw(entry, by: name)
    }

    func firstReading(of series: Series, in range: Range<Instant>) async throws(StoreError) -> Instant? {
        try await node.archive.firstReading(of: known(series), in: range)
    }

    func struck(_ series: Series, in range: Range<Instant>) async throws(StoreError) -> StruckReadings {
        try await node.archive.struck(known(series), in: range)
    }

    func settings(of series: Series) async throws(StoreError) -> PointHistory {
        try await node.archive.settings(of: known(series))
    }

    func fill(_ log: DayLog, from series: Series) async throws(StoreError) -> DayLog {
        try await node.archive.fill(log, from: known(series))
    }
}
