import Gate
import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import Telemetry

/// `/devices` and `/devices/{id}`: list, inspect and delete known devices.
extension Handlers {
    /// Streams the devices that are not retired, or those of `state`, up to `limit`, page by page as one JSON array.
    func getDevices(_ call: Call) async throws -> Answer {
        let query = try call.query()
        let limit = try query.integer("limit", in: 1...HTTPLimits.devicesLimitMax) ?? Int.max
        let after = try query.device("after")
        let names = node.names
        let filter = try NameFilter(query, names: names)
        let states = try Self.deviceStates(query)
        let first = try await page(after: after, limit: .max)
        return Answer(
            headers: [.contentType: MediaType.json, .cacheControl: "no-store"],
            body: .stream { stream in
                var json = JSONWriter(capacity: 64 << 10)
                json.beginArray()
                var page = first
                var left = limit
                var filter = filter
                while true {
                    for row in page
                    where left > 0 && states.contains(row.state) && filter?.accepts(row.device, row.metrics) ?? true {
                        json.object { $0.writeMembers(of: row, names: names) }
                        left -= 1
                    }
                    guard page.count >= HTTPLimits.devicesPageMax, left > 0, let last = page.last else { break }
                    try await stream.write(json.takeBuffer())
                    try Task.checkCancellation()
                    page = try await self.page(after: last.device, limit: .max)
                }
                json.endArray()
                try await stream.write(json.takeBuffer())
            })
    }

    private static func deviceStates(_ query: Query) throws(Problem) -> Set<DeviceRow.State> {
        guard let text = query.text("state") else { return [.active, .hidden] }
        if text == "all" { return Set(DeviceRow.State.allCases) }
        guard let state = DeviceRow.State(rawValue: text) else {
            throw .badParameter("state", "must be active, hidden, retired or all")
        }
        return [state]
    }

    func page(after: DeviceID?, limit: Int) async throws(Problem) -> [DeviceRow] {
        do {
            return try await node.fleet.devices(after: after, limit: min(limit, HTTPLimits.devicesPageMax))
        } catch {
            throw problem(of: error)
        }
    }

    func getDevice(_ call: Call) async throws -> Answer {
        let device = try Self.device(of: call)
        async let asked = node.intake.rejectedDevices(device, limit: 1)
        let row = try await asking { () async throws(StoreError) in try await node.fleet.device(device) }
        let rejected = await asked.devices.first
        guard let row else { throw rejected.map(Self.neverAccepted) ?? Self.unknownDevice }
        var json = JSONWriter()
        json.object { json in
            json.writeMembers(of: row, names: node.names)
            if let rejected { json.write(reasonsOf: rejected, as: "unstored") }
            if let rejected, !rejected.isOnlyDropped {
                json.key("rejected")
                json.object { $0.writeMembers(of: rejected, withDevice: false) }
            }
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    /// `POST /devices/{id}/restore`: makes a hidden or retired device visible again.
    func postRestore(_ call: Call) async throws -> Answer {
        let device = try Self.device(of: call)
        let existed = try await asking { () async throws(StoreError) in try await node.fleet.restore(device) }
        guard existed else { throw Self.unknownDevice }
        return try await getDevice(call)
    }

    /// `POST /devices/{id}/retire`: does now what the pruner would do after `--retire-after`.
    func postRetire(_ call: Call) async throws -> Answer {
        let device = try Self.device(of: call)
        let (row, isRetired): (DeviceRow?, Bool)
        do {
            row = try await node.fleet.device(device)
            isRetired = row?.isRetired == false ? try await node.fleet.retire(device, by: call.caller.name) : true
        } catch {
            throw problem(of: error)
        }
        guard row != nil else { throw Self.unknownDevice }
        guard isRetired else { throw Self.stillHeard }
        return try await getDevice(call)
    }

    /// `POST /devices/{id}/relearn`: discards the device's learned baseline.
    func postRelearn(_ call: Call) async throws -> Answer {
        let device = try Self.device(of: call)
        var metric: Metric?
        var author = call.caller.name
        if !call.body.isAtEnd {
            let body = try JSONObject(
                try await jsonBody(call, bytesMax: HTTPLimits.alarmBodyBytesMax), members: ["type", "by"],
                example: #"{"type":"temperature"}"#)
            metric = try body.metric("type")
            author = try call.author(body.text("by"))
        }
        let isKnown = try await asking { () async throws(StoreError) in
            try await node.actions.relearn(device, metric, by: author)
        }
        guard isKnown else { throw Self.unknownDevice }
        return Answer(.noContent)
    }

    static let stillHeard = Problem(
        kind: .conflict,
        detail: "the device was heard a short while ago: switch it off, and retire it once it is shown as silent")
    static let unknownDevice = Problem.notFound("unknown device: /devices lists the known ones")

    private static func neverAccepted(_ rejected: RejectedDevice) -> Problem {
        guard rejected.readings > 0 else {
            return .notFound("no reading of this device is stored: its \(rejected.field) \(rejected.reason)")
        }
        return .notFound(
            "no reading of this device is stored, and \(rejected.readings) were refused, the last at \(rejected.last) for its "
                + "\(rejected.field): \(rejected.reason)")
    }

    /// The device ID in the path. This is the only place that percent-decodes it.
    static func device(of call: Call) throws(Problem) -> DeviceID {
        let named = try call.query().device()
        if call.namesInQuery, let named { return named }
        guard let text = PercentCoding.decode(call.parameter, plusIsSpace: false) else {
            throw .badRequest("the device in the path is not percent-encoded UTF-8")
        }
        guard let device = DeviceID(text) else {
            throw .badRequest("a device_id must be 1 to \(DeviceID.utf8CountMax) bytes without control characters")
        }
        return device
    }
}

extension DeviceRow {
    fileprivate enum State: String, CaseIterable { case active, hidden, retired }

    fileprivate var state: State { isRetired ? .retired : isHidden ? .hidden : .active }
}

extension JSONWriter {
    mutating func writeMembers(of row: DeviceRow, names catalogue: NameCatalogue) {
        let names = catalogue[row.device]
        key("device_id")
        value(row.device.text)
        key("types")
        array(row.metrics) { $0.value($1.text) }
        key("first_seen")
        value(row.firstSeen)
        key("last_heard")
        value(row.lastHeard)
        key("state")
        value(row.state.rawValue)
        key("readings")
        value(row.readings)
        if let plan = catalogue.fittings[row.device].last, plan.old == row.device, !plan.hasBegun {
            key("planned_replacement")
            object {
                $0.member("by", plan.new.text)
                $0.member("at", plan.at.description)
            }
        }
        writeMembers(of: names)
        writeCalibration(in: names)
        if !names.metrics.isEmpty { writeMetrics(of: row.device, in: catalogue) }
    }
}
