package import Telemetry

/// A device whose values were recently not stored. Until it sends a valid reading it appears in no other list.
package struct RejectedDevice: Hashable, Sendable {
    /// The values that met the same fate for the same reason.
    package struct Reason: Hashable, Sendable {
        package let outcome: Rejection.Outcome
        /// The field and the sample are those of the last such value.
        package var field: String
        package let text: String
        package var sample: String?
        package var values: UInt64
        package var last: Instant

        package init(
            outcome: Rejection.Outcome, field: String, text: String, sample: String?, values: UInt64, last: Instant
        ) {
            self.outcome = outcome
            self.field = field
            self.text = text
            self.sample = sample
            self.values = values
            self.last = last
        }

        /// A person deals with each field that is not understood by itself.
        fileprivate func isSame(as other: Reason) -> Bool {
            outcome == other.outcome && text == other.text
                && (outcome == .refused || outcome == .dropped || field == other.field)
        }

        /// The greater is shown first and forgotten last.
        fileprivate var rank: (Int, Instant) { (outcome == .refused ? 2 : outcome == .dropped ? 0 : 1, last) }
    }

    /// Maximum number of reasons of one device.
    package static let reasonsMax = 16

    /// Nil if the message named no device; then only `sender` identifies it.
    package let device: DeviceID?
    /// The number of refused readings.
    package var readings: UInt64
    package var first: Instant
    package var last: Instant
    /// The invalid field and the reason, from the most recent rejection.
    package var field: String
    package var reason: String
    /// The client's address, or that of a proxy in between.
    package var sender: String
    /// The gravest first.
    package var reasons: [Reason] = []

    package init(
        device: DeviceID?, readings: UInt64, first: Instant, last: Instant, field: String, reason: String,
        sender: String
    ) {
        self.device = device
        self.readings = readings
        self.first = first
        self.last = last
        self.field = field
        self.reason = reason
        self.sender = sender
    }

    /// Identifies an entry by its device, or by its sender if it has no device.
    package struct Key: Hashable, Sendable {
        let device: DeviceID?
        let sender: String

        package init(device: DeviceID?, sender: String) {
            self.device = device
            self.sender = device == nil ? sender : ""
        }
    }

    package var key: Key { Key(device: device, sender: sender) }

    /// Whether rules account for all that was not stored.
    package var isOnlyDropped: Bool { reasons.first?.outcome == .dropped }

    /// The greater is listed first and forgotten last.
    package var rank: (Int, Instant) { (isOnlyDropped ? 0 : 1, last) }

    /// Merges later rejections with the same key, or those from another node. The row goes on describing the gravest.
    package mutating func add(_ other: RejectedDevice) {
        readings &+= other.readings
        first = min(first, other.first)
        if (other.reasons.first?.rank.0 ?? 2, other.last) >= (reasons.first?.rank.0 ?? 2, last) {
            (last, field, reason, sender) = (other.last, other.field, other.reason, other.sender)
        }
        for new in other.reasons {
            guard let index = reasons.firstIndex(where: new.isSame) else {
                reasons.append(new)
                continue
            }
            let values = reasons[index].values &+ new.values
            if new.last >= reasons[index].last { reasons[index] = new }
            reasons[index].values = values
        }
        reasons = Array(reasons.sorted { $0.rank > $1.rank }.prefix(Self.reasonsMax))
    }

    /// The row without what happened before a time; nil if nothing is left.
    package func since(_ time: Instant) -> RejectedDevice? {
        var row = self
        row.reasons.removeAll { $0.last < time }
        guard last < time else { return row }
        guard let gravest = row.reasons.first else { return nil }
        (row.readings, row.last, row.field, row.reason) = (0, gravest.last, gravest.field, gravest.text)
        return row
    }
}

/// The rejected devices of the whole cluster, most recent first. Those whose values were only dropped come last.
package struct RejectedDevices: Hashable, Sendable {
    package var devices: [RejectedDevice]
    /// Members that did not answer, whose rejections may be missing.
    package var missing: [String]

    package init(devices: [RejectedDevice], missing: [String] = []) {
        self.devices = devices
        self.missing = missing
    }

    /// Merges the lists of several nodes.
    package init(_ lists: [[RejectedDevice]], missing: [String], limit: Int) {
        var all: [RejectedDevice.Key: RejectedDevice] = [:]
        for row in lists.joined() where all[row.key]?.add(row) == nil { all[row.key] = row }
        devices = Array(all.values.sorted { $0.rank > $1.rank }.prefix(limit))
        self.missing = missing
    }
}
