import Ports

extension MemoryStore: MQTTStore {
    func mqttRecords() async throws(StoreError) -> [MQTTRecord.Key: String] { try access { $0.mqttRecords } }

    func put(mqttRecords: [MQTTRecord.Key: String]) async throws(StoreError) {
        try access { content in
            for (key, value) in mqttRecords { content.mqttRecords[key] = value.isEmpty ? nil : value }
        }
    }
}
