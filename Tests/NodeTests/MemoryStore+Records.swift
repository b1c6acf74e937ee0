import PlantKit
import Ports
import Synchronization
import Telemetry

extension MemoryStore: RecordStore {
    func sourceRecords() async throws(StoreError) -> [SourceRecord.Key: String] { try access { $0.sourceRecords } }

    func put(sourceRecords: [SourceRecord.Key: String]) async throws(StoreError) {
        try access { content in
            for (key, value) in sourceRecords { content.sourceRecords[key] = value.isEmpty ? nil : value }
        }
    }
}

extension MemoryStore: PlantHolding {
    var plant: any PlantStore {
        settings.fail { [weak self] in
            let fails = self?.content.withLock { content in
                content.plantFailuresCount -= 1
                return content.isAway || content.plantFailuresCount >= 0
            }
            return fails == false ? nil : StoreError(.unavailable, "away")
        }
        return settings
    }
}

extension MemoryStore: JournalStore {
    func journal(_ query: JournalQuery) async throws(StoreError) -> [JournalEntry] {
        try access { Array($0.journal.filter(query.admits).dropFirst(query.offset)) }
    }

    func add(_ entry: JournalEntry) async throws(StoreError) -> Bool {
        let isWidened = try access { content in
            guard let index = content.journal.firstIndex(where: { $0.kind.widens && $0.id == entry.id }) else {
                return false
            }
            let (old, new) = (content.journal[index].span, entry.span)
            content.journal[index].span = min(old.lowerBound, new.lowerBound)..<max(old.upperBound, new.upperBound)
            content.journal[index].body = entry.body
            return true
        }
        if isWidened { return true }
        guard try !access({ $0.isJournalFull }) else { return false }
        try access { $0.journal.insert(entry, at: 0) }
        return true
    }

    func withdraw(_ id: String, _ remark: Alarm.Remark) async throws(StoreError) {
        try access { content in
            for index in content.journal.indices where content.journal[index].id == id {
                content.journal[index].withdrawal = remark
            }
        }
    }

    func fill(_ log: DayLog, from series: Series) async throws(StoreError) -> DayLog {
        try await pour(series, into: log)
    }

    func summarise(_ series: Series, with summariser: Summariser) async throws(StoreError) -> Summariser {
        try await pour(series, into: summariser)
    }

    private func pour<Sink: ReadingSink>(_ series: Series, into sink: Sink) async throws(StoreError) -> Sink {
        try await history(of: series, from: sink.window.lowerBound, to: sink.window.upperBound, after: nil, limit: .max)
            .reduce(into: sink) { $0.add($1.value, at: $1.time) }
    }
}
