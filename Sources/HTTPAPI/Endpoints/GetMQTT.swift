import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `GET /mqtt`: the connections to the broker, and the topics that arrived but gave no readings.
extension Handlers {
    func getMQTT(_: Call) async -> Answer {
        let overview = await node.brokers.mqtt()
        let readers = overview.readers
        var json = JSONWriter(capacity: 4_096)
        json.object { json in
            json.key("enabled")
            json.value(!readers.isEmpty)
            json.key("broker")
            json.value(readers.first?.broker)
            json.key("connected")
            json.value(!readers.isEmpty && readers.allSatisfy { $0.state == .connected || $0.state == .paused })
            json.key("readers")
            json.array(readers) { json, reader in json.object { $0.writeMembers(of: reader) } }
            json.key("unmapped")
            json.array(overview.unmapped) { json, row in json.object { $0.writeMembers(of: row) } }
        }
        var answer = Answer(json: json, headers: [.cacheControl: "no-store"])
        if !overview.missing.isEmpty { answer.headers[.partial] = Self.headerList(overview.missing) }
        return answer
    }
}

extension JSONWriter {
    fileprivate mutating func writeMembers(of reader: MQTTReaderStatus) {
        key("number")
        value(reader.number)
        key("node")
        value(reader.node)
        key("client_id")
        value(reader.clientID)
        key("state")
        value(reader.state.rawValue)
        key("since")
        value(reader.since)
        key("protocol")
        value(reader.version)
        key("trouble")
        array(reader.troubles) { $0.value($1) }
        key("filters")
        array(reader.filters) { json, filter in
            json.object { json in
                json.key("filter")
                json.value(filter.text)
                json.key("state")
                json.value(filter.refusal != nil ? "refused" : filter.isGranted ? "granted" : "pending")
                json.key("reason")
                json.value(filter.refusal)
            }
        }
        key("counts")
        let counts = MQTTReaderStatus.Count.allCases.map { "\"\($0.rawValue)\":\(reader.counts[$0] ?? 0)" }
        value(json: Array("{\(counts.joined(separator: ","))}".utf8))
    }

    fileprivate mutating func writeMembers(of row: MQTTReaderStatus.Unmapped) {
        key("topic")
        value(row.topic)
        key("sample")
        value(row.sample)
        key("reason")
        value(row.reason)
        key("messages")
        value(row.messages)
        key("last")
        value(row.last)
    }
}
