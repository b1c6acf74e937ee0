import Ports
package import Telemetry

/// A value that can be sent between nodes. Decoding handles untrusted bytes and must never trap.
package protocol WireValue: Sendable {
    func encode(into writer: inout ByteWriter) throws(FormatError)
    init(decoding reader: inout ByteReader) throws(FormatError)
}
