import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `/audit`, `/prune` and its subpaths: the pruner's past decisions, its plan, and an operator's answer to it.
extension Handlers {
    func getAudit(_ call: Call) async throws -> Answer {
        let limit =
            try call.query().integer("limit", in: 1...HTTPLimits.auditLimitMax) ?? HTTPLimits.auditLimitDefault
        let rows = try await asking { () async throws(StoreError) in try await node.fleet.audit(limit: limit) }
        var json = JSONWriter(capacity: 256 + rows.count * 200)
        json.array(rows) { $0.write($1) }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func getPrune(_ call: Call) async throws -> Answer {
        let limit =
            try call.query().integer("limit", in: 1...HTTPLimits.pruneLimitMax) ?? HTTPLimits.pruneLimitDefault
        let plan = try await asking { () async throws(StoreError) in try await node.pruning.prunePlan(limit: limit) }
        var json = JSONWriter(capacity: 512 + (plan.hide.count + plan.delete.count) * 160)
        json.write(plan, keptFrom: keptFrom)
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    /// `POST /prune/refuse` keeps devices from the pruner, and `DELETE` releases them. Both list those that changed.
    func changeRefusal(_ call: Call) async throws -> Answer {
        var body: JSONObject?
        if !call.body.isAtEnd {
            body = try JSONObject(
                try await jsonBody(call, bytesMax: HTTPLimits.refusalBodyBytesMax), members: ["devices", "by"],
                example: #"{"devices":["press-7"]}"#)
        }
        let devices = try body?.devices("devices", countMax: HTTPLimits.pruneLimitMax)
        let author = try call.author(body?.text("by"))
        let changed = try await asking { () async throws(StoreError) in
            try await node.pruning.setKept(call.method == .post, devices, by: author)
        }
        var json = JSONWriter(capacity: 64 + changed.count * 32)
        json.object { json in
            json.key("devices")
            json.array(changed) { $0.value($1.text) }
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    /// Returns 200 even if nothing is pending, so a repeated request gets `approved: false`. Returns 409 if the pending
    /// reason differs from the one that the client read.
    func postApprove(_ call: Call) async throws -> Answer {
        let reason = try call.query().text("reason")
        let approved = try await asking { () async throws(StoreError) in try await node.pruning.approvePruning(reason) }
        if let approved, let reason, approved.reason != reason {
            throw Problem(
                kind: .conflict,
                detail: """
                    nothing was approved, because the pruner is now waiting for a different reason: \
                    \(approved.reason); check GET /prune again
                    """)
        }
        var json = JSONWriter(capacity: 512)
        json.object { json in
            json.key("approved")
            json.value(approved != nil)
            json.key("reason")
            json.value(approved?.reason)
            json.key("heard_through")
            json.value(approved?.approval.heardThrough)
            json.key("members")
            json.array(approved?.approval.members ?? []) { $0.value($1) }
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }
}

extension JSONWriter {
    fileprivate mutating func write(_ row: AuditRow) {
        object { json in
            json.key("time")
            json.value(row.time)
            json.key("job")
            json.value(row.job)
            json.key("device_id")
            json.value(row.device?.text)
            json.key("decision")
            json.value(row.decision.rawValue)
            json.key("reason")
            json.value(row.reason)
            json.key("fencing_token")
            json.value(row.token?.number)
        }
    }

    fileprivate mutating func write(_ plan: PrunePlan, keptFrom: Instant?) {
        object { json in
            json.key("last_run")
            json.value(plan.job?.lastRun)
            json.key("last_result")
            json.value(plan.job?.lastResult)
            json.key("waits")
            json.value(plan.job?.waiting?.reason)
            json.key("watched_seconds")
            json.value(Self.seconds(plan.job?.lastTick?.total ?? 0))
            json.key("inactive_after_seconds")
            json.value(Self.seconds(plan.inactiveAfter))
            json.key("retire_after_seconds")
            json.value(plan.retireAfter.map(Self.seconds))
            json.key("delete_after_seconds")
            json.value(plan.deleteAfter.map(Self.seconds))
            json.key("hide")
            json.array(plan.hide) { $0.write($1) }
            json.key("delete")
            json.array(plan.delete) { $0.write($1) }
            json.key("delete_soon")
            json.array(plan.deleteSoon) { $0.write($1) }
            json.key("kept")
            json.array(plan.kept) { $0.value($1.text) }
            json.key("leader")
            json.value(plan.leader)
            json.member("kept_from", keptFrom?.description)
            json.key("keeper_trouble")
            json.value(plan.keeperTrouble)
            json.key("approval")
            guard let approval = plan.job?.waiting?.approval.ifAny else { return json.null() }
            json.object { json in
                json.key("heard_through")
                json.value(approval.heardThrough)
                json.key("members")
                json.array(approval.members) { $0.value($1) }
                json.key("silent")
                json.array(plan.silent) { $0.write($1) }
            }
        }
    }

    private static func seconds(_ microseconds: Int64) -> Double { Double(microseconds) / 1_000_000 }

    fileprivate mutating func write(_ device: SilentDevice) {
        object { json in
            json.key("device_id")
            json.value(device.device.text)
            json.key("last_heard")
            json.value(device.lastHeard)
            json.key("readings")
            json.value(device.readings)
        }
    }
}
