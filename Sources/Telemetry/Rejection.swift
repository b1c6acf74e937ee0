/// The rejected readings of one device in one request body.
package struct Rejection: Hashable, Sendable {
    /// The device, or nil if the input names none.
    package let device: DeviceID?
    /// Number of rejected readings. A wholly invalid message or body counts as 1. 0 marks a warning.
    package var readings: Int
    /// The offending field and the error of the first rejected reading.
    package let field: String
    package let reason: String

    package init(device: DeviceID?, readings: Int, field: String, reason: String) {
        self.device = device
        self.readings = readings
        self.field = field
        self.reason = reason
    }
}
