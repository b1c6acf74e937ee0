/// What a unit has sent. It does not name the registers that it is about.
struct Reply: Hashable, Sendable {
    enum Content: Hashable, Sendable {
        case data([UInt8])
        case exception(UInt8)
    }

    let function: UInt8
    let content: Content

    var hasData: Bool { if case .data = content { true } else { false } }
    /// Whether the answer may still follow: a gateway has given up, or the unit has only acknowledged the request.
    var isInterim: Bool { isFromGateway || content == .exception(5) }
    private var isFromGateway: Bool { content == .exception(10) || content == .exception(11) }

    func fits(_ shape: Shape) -> Bool {
        guard case .data(let bytes) = content, let count = shape.bytesCount else { return function == shape.function }
        return function == shape.function && bytes.count == count
    }

    func answer(to request: Request) -> Answer {
        switch content {
        case .data(let bytes) where request.table.holdsBits:
            .words((0..<min(request.span.count, 8 * bytes.count)).map { UInt16(bytes[$0 / 8] >> ($0 % 8)) & 1 })
        case .data(let bytes): .words((0..<bytes.count / 2).map { UInt16(high: bytes[2 * $0], low: bytes[2 * $0 + 1]) })
        case .exception(1):
            .refused(
                "is refused, because the device has no such table (exception 1): try the other of input and holding")
        case .exception(2):
            .refused(
                "is refused as an illegal address (exception 2): check the table, and whether the manual counts from 1")
        case .exception(3): .refused("is refused as an illegal request (exception 3): check the format's length")
        case .exception(4):
            .refused(
                "is refused, because the device failed to read it (exception 4): check the unit id and the register")
        case .exception(let code) where isFromGateway:
            .failed(
                "the gateway cannot reach unit \(request.unit) (exception \(code)): check the unit id and its wiring")
        case .exception(let code):
            .failed("unit \(request.unit) is busy or faulty (exception \(code)): try a longer pause between requests")
        }
    }
}

/// All that a reply shows of its request.
struct Shape: Hashable, Sendable {
    let function: UInt8
    /// Nil allows any length.
    var bytesCount: Int?
}

extension Request {
    /// These four functions only read, and Starling sends no other.
    var function: UInt8 {
        switch table {
        case .coil: 1
        case .discrete: 2
        case .holding: 3
        case .input: 4
        }
    }

    var bytesCount: Int { table.holdsBits ? (span.count + 7) / 8 : 2 * span.count }
    var shape: Shape { Shape(function: function, bytesCount: bytesCount) }
}

extension UInt16 {
    init(high: UInt8, low: UInt8) { self = UInt16(high) << 8 | UInt16(low) }
}
