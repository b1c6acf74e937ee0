import Ports
import Telemetry

extension FakeNode {
    func journal(_ query: JournalQuery) async throws(StoreError) -> [JournalEntry] {
        Array(now.journal.filter(query.admits).dropFirst(query.offset))
    }

    func add(_ entry: JournalEntry) async throws(StoreError) -> JournalEntry? {
        var entry = entry
        entry.id = "e\(now.journal.count)"
        change { [entry] in $0.journal.insert(entry, at: 0) }
        return entry
    }

    func withdraw(_ entry: JournalEntry, by name: String) async throws(StoreError) {
        change { $0.journal.removeAll { $0.id == entry.id } }
    }

    func firstReading(of series: Series, in range: Range<Instant>) async throws(StoreError) -> Instant? {
        now.history[series]?.first { range.contains($0.time) }?.time
    }

    func struck(_ series: Series, in range: Range<Instant>) async throws(StoreError) -> StruckReadings {
        try await history(of: series, from: range.lowerBound, to: range.upperBound, after: nil, limit: .max)
            .reduce(into: StruckReadings()) { $0.add($1.value, shownAs: $1.value, at: $1.time) }
    }

    func settings(of series: Series) async throws(StoreError) -> PointHistory { PointHistory(of: series, in: names) }

    func fill(_ log: DayLog, from series: Series) async throws(StoreError) -> DayLog {
        var log = log
        for point in now.history[series] ?? [] {
            log.add(point.value, at: point.time)
        }
        return log
    }
}
