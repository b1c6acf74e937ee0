import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `GET /rejected`: devices with values that were recently not stored, and the reasons. A device whose readings are all rejected
/// appears in no other list.
extension Handlers {
    func getRejected(_ call: Call) async throws -> Answer {
        let query = try call.query()
        let limit = try query.integer("limit", in: 1...HTTPLimits.rejectedMax) ?? HTTPLimits.rejectedDefault
        let rejected = await node.intake.rejectedDevices(try query.device(), limit: limit)
        let withDropped = try query.flag("dropped")
        let rows = rejected.devices.filter { withDropped || !$0.isOnlyDropped }
        var json = JSONWriter(capacity: 64 + rows.count * 256)
        json.array(rows) { json, row in json.object { $0.writeMembers(of: row, withDevice: true) } }
        var answer = Answer(json: json, headers: [.cacheControl: "no-store"])
        if !rejected.missing.isEmpty { answer.headers[.partial] = Self.headerList(rejected.missing) }
        return answer
    }
}

extension JSONWriter {
    mutating func writeMembers(of row: RejectedDevice, withDevice: Bool) {
        if withDevice {
            key("device_id")
            value(row.device?.text)
        }
        key("readings")
        value(row.readings)
        key("first")
        value(row.first)
        key("last")
        value(row.last)
        key("field")
        value(row.field)
        key("reason")
        value(row.reason)
        key("sender")
        value(row.sender)
        write(reasonsOf: row, as: "reasons")
    }

    mutating func write(reasonsOf row: RejectedDevice, as name: StaticString) {
        guard !row.reasons.isEmpty else { return }
        key(name)
        array(row.reasons) { json, reason in
            json.object { json in
                json.member("outcome", reason.outcome.rawValue)
                json.key("values")
                json.value(reason.values)
                json.member("last", reason.last.description)
                json.member("field", reason.field)
                json.member("reason", reason.text)
                json.member("sample", reason.sample)
            }
        }
    }
}
