package import Telemetry

/// A device whose readings were recently rejected. Until it sends a valid reading it appears in no other list.
package struct RejectedDevice: Hashable, Sendable {
    /// Nil if the message named no device; then only `sender` identifies it.
    package let device: DeviceID?
    package var readings: UInt64
    package var first: Instant
    package var last: Instant
    /// The invalid field and the reason, from the most recent rejection.
    package var field: String
    package var reason: String
    /// The client's address, or that of a proxy in between.
    package var sender: String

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

    /// Merges later rejections with the same key, or those from another node.
    package mutating func add(_ other: RejectedDevice) {
        readings &+= other.readings
        first = min(first, other.first)
        guard other.last >= last else { return }
        (last, field, reason, sender) = (other.last, other.field, other.reason, other.sender)
    }
}

/// The rejected devices of the whole cluster, most recent first.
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
        for row in lists.joined() { all[row.key, default: row.nothingYet].add(row) }
        devices = Array(all.values.sorted { $0.last > $1.last }.prefix(limit))
        self.missing = missing
    }
}

extension RejectedDevice {
    fileprivate var nothingYet: RejectedDevice {
        var row = self
        row.readings = 0
        return row
    }
}
