import Telemetry

/// The bytes and the clock of a link. All calls block.
protocol Channel: AnyObject {
    var now: Moment { get }
    /// - Returns: false if the link is stopped meanwhile.
    func sleep(until: Moment) -> Bool
    func connect() throws(LinkFault)
    func hangUp()
    /// - Returns: false if the connection is closed.
    func send(_ bytes: [UInt8]) -> Bool
    /// - Returns: The next bytes, which may be none; nil if the connection is closed.
    func receive(until: Moment) -> [UInt8]?
}
