package import Ports
package import Telemetry
import Transport

/// The request that a node sends to its peers for `GET /latest`.
package struct LatestCall: Hashable, Sendable, WireValue {
    package let query: LatestQuery
    /// The version of the caller's cached reply, if any.
    package let known: UInt64?

    package init(query: LatestQuery, known: UInt64? = nil) {
        self.query = query
        self.known = known
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.write(query.all)
        try writer.write(optional: query.device) { (writer, device) throws(FormatError) in
            try device.encode(into: &writer)
        }
        try writer.write(optional: query.metric) { (writer, metric) throws(FormatError) in
            writer.write(string: metric.text)
        }
        try writer.write(optional: query.result) { (writer, result) throws(FormatError) in
            writer.write(result.rawValue)
        }
        try writer.write(optional: query.limit) { (writer, limit) throws(FormatError) in
            writer.writeVarint(UInt64(max(0, limit)))
        }
        try writer.write(optional: query.after) { (writer, device) throws(FormatError) in
            try device.encode(into: &writer)
        }
        writer.write(optional: query.since)
        try writer.write(optional: known) { (writer, version) throws(FormatError) in writer.write(version) }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        var query = LatestQuery()
        query.all = try reader.readFlag()
        query.device = try reader.readOptional { (reader) throws(FormatError) in try DeviceID(decoding: &reader) }
        query.metric = try reader.readOptional { (reader) throws(FormatError) in try reader.readMetric() }
        query.result = try reader.readOptional { (reader) throws(FormatError) in
            guard let result = ScoreResult(rawValue: try reader.readUInt8()) else { throw .invalid(what: "result") }
            return result
        }
        query.limit = try reader.readOptional { (reader) throws(FormatError) in
            Int(clamping: try reader.readVarint())
        }
        query.after = try reader.readOptional { (reader) throws(FormatError) in try DeviceID(decoding: &reader) }
        query.since = try reader.readOptionalInstant()
        known = try reader.readOptional { (reader) throws(FormatError) in try reader.readUInt64() }
        self.query = query
    }

    /// The wire has room for one device, so each of several gets a call of its own.
    func wholeReply(_ ask: @escaping @Sendable (LatestCall) async throws -> LatestReply) async throws -> LatestReply {
        guard let devices = query.devices, devices.count != 1 else { return try await allPages(ask) }
        return try await withThrowingTaskGroup(of: LatestReply.self) { group in
            var single = query
            for device in devices {
                single.device = device
                group.addTask { [single] in try await ask(LatestCall(query: single)) }
            }
            var whole = LatestReply(devices: [], warm: SlotSet(), version: 0, validFor: 0)
            for try await reply in group {
                whole.devices += reply.devices
                whole.warm.formUnion(reply.warm)
            }
            whole.devices = Array(whole.devices.sorted { $0.device < $1.device }.prefix(max(0, query.limit ?? .max)))
            return whole
        }
    }

    private func allPages(_ ask: (LatestCall) async throws -> LatestReply) async throws -> LatestReply {
        var (rest, whole) = (query, try await ask(self))
        for _ in 1..<LatestReply.pagesMax where whole.isCut {
            rest.after = whole.devices.last?.device
            rest.limit = query.limit.map { $0 - whole.devices.count }
            whole.append(try await ask(LatestCall(query: rest)))
        }
        return whole
    }
}

/// An owner's devices, sorted bytewise by id, and the slots for which that list is complete.
package struct LatestReply: Hashable, Sendable, WireValue {
    package var devices: [LatestDevice]
    package var warm: SlotSet
    /// Whether more devices follow on another page.
    package var isCut: Bool
    /// Increases with every event that may change the reply.
    package var version: UInt64
    /// How long the reply stays valid if the version does not change, in microseconds.
    package var validFor: Int64
    /// Whether the caller's cached reply is still current. If so, this one is empty.
    package var isUnchanged = false

    /// Maximum number of devices in a reply, and of metrics per device.
    package static let devicesMax = 1 << 20
    package static let metricsMax = 1 << 16
    /// Approximate page size in bytes. A page plus the largest possible device still fits in one message.
    package static let pageBytes = 2 << 20
    /// Maximum number of pages fetched from one owner per query: about ten million metrics.
    package static let pagesMax = 256

    /// Upper bound of `validFor`, in microseconds. Limits staleness after clock changes or unforeseen expiries.
    package static let validMax: Int64 = 5_000_000

    package init(devices: [LatestDevice], warm: SlotSet, isCut: Bool = false, version: UInt64, validFor: Int64) {
        self.devices = devices
        self.warm = warm
        self.isCut = isCut
        self.version = version
        self.validFor = validFor
    }

    package static func unchanged(version: UInt64) -> LatestReply {
        var reply = LatestReply(devices: [], warm: SlotSet(), version: version, validFor: 0)
        reply.isUnchanged = true
        return reply
    }

    /// Appends the next page. Keeps the first page's version, so that changes since then are fetched again.
    package mutating func append(_ page: LatestReply) {
        devices += page.devices
        // A slot that moved away between pages is incomplete.
        warm.formIntersection(page.warm)
        isCut = page.isCut
        validFor = min(validFor, page.validFor)
    }

    /// This reply, truncated to one page.
    var page: LatestReply {
        var bytes = 0
        let end = devices.firstIndex { device in
            defer { bytes += Self.bytes(of: device) }
            return bytes >= Self.pageBytes
        }
        guard let end else { return self }
        var page = self
        page.devices.removeSubrange(end...)
        page.isCut = true
        return page
    }

    /// An upper bound of the device's encoded size.
    private static func bytes(of device: LatestDevice) -> Int {
        device.metrics.reduce(64 + device.device.text.utf8.count) { bytes, metric in
            bytes + 64 + metric.metric.text.utf8.count + metric.verdict.model.name.utf8.count
                + (metric.verdict.reason?.utf8.count ?? 0)
        }
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        try warm.encode(into: &writer)
        writer.write(isCut)
        writer.write(version)
        writer.write(validFor)
        writer.write(isUnchanged)
        writer.writeVarint(devices.count)
        for row in devices {
            writer.write(string: row.device.text)
            writer.write(row.time.microseconds)
            writer.write(row.isSilent)
            writer.writeVarint(row.metrics.count)
            for metric in row.metrics { Self.write(metric, into: &writer) }
        }
        for row in devices { for metric in row.metrics { writer.write(metric.expected) } }
        guard devices.contains(where: { $0.metrics.contains { $0.learnsUntil != nil } }) else { return }
        for row in devices { for metric in row.metrics { writer.write(optional: metric.learnsUntil) } }
    }

    /// Omits `expected` and `learnsUntil`, which follow all rows. The latter is sent only if a row has it.
    static func write(_ metric: LatestMetric, into writer: inout ByteWriter) {
        writer.write(string: metric.metric.text)
        writer.write(metric.value)
        writer.write(metric.time.microseconds)
        writer.write(metric.isSilent)
        writer.write(metric.verdict)
    }

    static func readMetric(_ reader: inout ByteReader) throws(FormatError) -> LatestMetric {
        let metric = try reader.readMetric()
        let value = try reader.readDouble()
        guard value.isFinite else { throw .invalid(what: "value") }
        let time = Instant(microseconds: try reader.readInt64())
        let isSilent = try reader.readFlag()
        return LatestMetric(
            metric: metric, value: value, verdict: try reader.readVerdict(), time: time, isSilent: isSilent)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        warm = try SlotSet(decoding: &reader)
        isCut = try reader.readFlag()
        version = try reader.readUInt64()
        validFor = max(0, min(Self.validMax, try reader.readInt64()))
        isUnchanged = try reader.readFlag()
        var devices: [LatestDevice] = []
        for _ in 0..<(try reader.readCount(of: "devices", max: Self.devicesMax)) {
            let device = try DeviceID(decoding: &reader)
            let time = Instant(microseconds: try reader.readInt64())
            let isSilent = try reader.readFlag()
            var metrics: [LatestMetric] = []
            for _ in 0..<(try reader.readCount(of: "metrics", max: Self.metricsMax)) {
                metrics.append(try Self.readMetric(&reader))
            }
            devices.append(LatestDevice(device: device, time: time, isSilent: isSilent, metrics: metrics))
        }
        func amend(_ read: (inout LatestMetric, inout ByteReader) throws(FormatError) -> Void) throws(FormatError) {
            for row in devices.indices {
                var metrics = devices[row].metrics
                for place in metrics.indices { try read(&metrics[place], &reader) }
                devices[row].metrics = metrics
            }
        }
        try amend { (metric, reader) throws(FormatError) in metric.expected = try reader.readRange() }
        if !reader.isAtEnd {
            try amend { (metric, reader) throws(FormatError) in metric.learnsUntil = try reader.readOptionalInstant() }
        }
        self.devices = devices
    }
}
