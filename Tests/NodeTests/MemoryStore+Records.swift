import Ports

extension MemoryStore: RecordStore {
    func sourceRecords() async throws(StoreError) -> [SourceRecord.Key: String] { try access { $0.sourceRecords } }

    func put(sourceRecords: [SourceRecord.Key: String]) async throws(StoreError) {
        try access { content in
            for (key, value) in sourceRecords { content.sourceRecords[key] = value.isEmpty ? nil : value }
        }
    }
}
