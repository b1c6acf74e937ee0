import Formats
import Telemetry

/// What is wrong with a register map, and what to do.
package struct MapError: Error, Hashable, Sendable, CustomStringConvertible {
    package let description: String

    init(_ description: String) { self.description = description }
}

/// One connection or serial line, and what is read through it. Times are in microseconds.
struct Link: Hashable, Sendable {
    let address: LinkAddress
    /// The node that must read it; nil lets the ring choose.
    var node: String?
    var timeout: Int64 = 1_000_000
    /// The least time between an answer and the next request.
    var pause: Int64 = 0
    /// The least time between connecting and the first request.
    var connectPause: Int64 = 0
    var units: [Unit] = []

    /// Unique in the flock: two nodes may each have a line of the same path.
    var id: String { address.line == nil ? "\(address)" : "\(address)@\(node ?? "")" }
}

/// A machine on a link, which is one device in Starling.
struct Unit: Hashable, Sendable {
    let device: DeviceID
    var id = 1
    /// In microseconds.
    var every: Int64 = 10_000_000
    var registersMax = MapLimits.registersMax
    /// A request may span this many registers that the map does not name. Reading one can have an effect.
    var gapMax = 0
    var name: String?
    var place: String?
    var values: [MappedValue] = []
}

/// How registers become one metric.
struct MappedValue: Hashable, Sendable {
    let metric: Metric
    let register: Register
    var format = ValueFormat.u16
    var order = ByteOrder.abcd
    var scale = 1.0
    var offset = 0.0
    /// The bits that hold it, counted from the least significant.
    var field: ClosedRange<Int>?
    var unit: String?
    var states: [UInt64: String] = [:]
    /// The bits with which the device says that it has no value.
    var blanks: Set<UInt64> = []

    var span: Range<Int> { register.address..<register.address + format.wordsCount }

    func meaning(of words: [UInt16]) -> ValueText {
        let all = order.bits(of: words)
        let bits = field.map { format.bits(in: $0, of: all) } ?? all
        guard !blanks.contains(all), field?.count == 1 || !blanks.contains(bits) else { return .blank }
        // An unknown code must show too, because it may be the fault that the manual forgot.
        guard states.isEmpty else { return .word(states[bits] ?? "code \(format.text(of: bits))") }
        // 231 / 10 is 23.1, but 231 * 0.1 is 23.100000000000001.
        let (number, divisor) = (format.number(of: bits), (1 / scale).rounded())
        let value = 1 / divisor == scale ? (number + offset * divisor) / divisor : number * scale + offset
        // No measurement reaches the end of 32 bits. `CodeSieve` decides on that of 16.
        let isBlank = !value.isFinite || format.wordsCount > 1 && hidesCode(all, as: value)
        return isBlank ? .blank : .number(value, unit: unit)
    }

    /// Whether the bits are a usual code for "no value", which the detectors would not know in the reading `value`.
    func hidesCode(_ bits: UInt64, as value: Double) -> Bool {
        field == nil && format.isUsualBlank(bits)
            && (value.magnitude < Self.knownCodeMin || !ErrorCode.all.contains(value))
    }

    /// The end of 16 bits in hundredths. The detectors take some smaller codes for measurements.
    private static let knownCodeMin = 327.0
}

package enum MapLimits {
    /// Each link has a thread.
    static let linksMax = 256
    static let unitsMax = 2_000
    static let valuesMax = 50_000
    package static let fileBytesMax = 16 << 20
    /// What one request can ask for, by the protocol.
    static let registersMax = 125
    static let bitsMax = 2_000
}
