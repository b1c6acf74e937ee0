import Ports

extension MemoryStore: RecordStore {
    func sourceRecords() async throws(StoreError) -> [SourceRecord.Key: String] { try access { $0.sourceRecords } }

    func put(sourceRecords: [SourceRecord.Key: String]) async throws(StoreError) {
        try access { content in
            for (key, value) in sourceRecords { content.sourceRecords[key] = value.isEmpty ? nil : value }
        }
    }
}

extension MemoryStore: SetupStore {
    func setup(known: StoredSetup?) async throws(StoreError) -> StoredSetup? { try access { $0.setup } }

    func replace(setup old: Int64?, with new: StoredSetup, reason: String?) async throws(StoreError) -> Bool {
        try access { content in
            guard content.setup == nil || content.setup?.revision == old else { return false }
            content.setup = new
            return true
        }
    }
}
