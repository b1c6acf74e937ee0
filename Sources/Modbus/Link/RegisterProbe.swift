import Telemetry

/// Reads one register and those behind it on a connection of its own, for `starling modbus probe`.
package enum RegisterProbe {
    /// Slow devices need this between requests, in microseconds.
    private static let pause: Int64 = 250_000

    /// It blocks.
    /// - Parameter timeout: In microseconds. So is `connectPause`.
    /// - Returns: Four words, or two or one and why the device gives no more; one for a coil or a discrete input.
    package static func words(
        at register: Register, of unit: Int, behind address: LinkAddress, timeout: Int64, connectPause: Int64
    ) throws(MapError) -> (words: [UInt16], shortage: String?) {
        let link = Link(address: address, timeout: timeout, pause: pause, connectPause: connectPause)
        let wire = Wire(link, through: SystemChannel(link))
        var (longest, reason): ([UInt16]?, String?)
        // Some devices refuse half of a value, and some ignore a request that reaches beyond their last register.
        search: for count in register.table.holdsBits ? [1] : [1, 2, 4]
        where register.address + count <= Register.addresses.upperBound {
            switch wire.ask(
                Request(unit: unit, table: register.table, span: register.address..<register.address + count))
            {
            case .words(let words), .part(let words): (longest, reason) = (words, nil)
            case .refused(let why):
                reason = reason ?? "\(register)\(count > 1 ? " with the next \(count - 1)" : "") \(why)"
            case .failed(let why), .postponed(let why, _):
                reason = reason ?? why
                break search
            case .unconnected(let fault): throw MapError(fault.reason)
            }
        }
        guard let longest else { throw MapError(reason ?? "") }
        return (longest, reason)
    }
}

extension Register {
    package var isBit: Bool { table.holdsBits }
}
