/// A Modbus link that an administrator has set up on the page.
package struct ModbusEntry: Hashable, Sendable {
    /// The link's address, with the node of a serial line.
    package let id: String
    /// The link as JSON, like an entry of `--modbus`.
    package let map: String

    package init(id: String, map: String) { (self.id, self.map) = (id, map) }
}

/// The part of a node that reads Modbus, as the API sees it.
package protocol ModbusControl: Sendable {
    /// The state of the flock's links, as JSON.
    func overview() async -> String

    /// Checks a map in JSON or CSV, whose links would replace the stored ones of the same ids.
    func entries(in map: [UInt8], beside stored: [ModbusEntry]) throws(SetupError) -> [ModbusEntry]

    /// Reads the values of a link with one device now, and stores nothing.
    /// - Returns: JSON.
    func probe(_ link: [UInt8]) async throws(SetupError) -> String
}
