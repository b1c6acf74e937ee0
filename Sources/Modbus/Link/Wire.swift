import CModbus
import Glibc
import Platform
import Telemetry

/// One connection or serial line through libmodbus. All calls block, and belong to one thread.
///
/// This file has all calls of the library that send, and they are the four functions that read.
final class Wire {
    /// A slow network needs longer for a connection than a device for its answer, in microseconds.
    private static let connectTimeoutMin: Int64 = 2_000_000
    /// How long the line must be quiet after a broken answer, in microseconds.
    private static let brokenAnswerEnd: Int64 = 100_000
    /// Fewer bytes are the noise of a line.
    private static let answerBytesMin = 5
    /// `EMBBADCRC`, a macro that Swift cannot import.
    private static let badChecksum = MODBUS_ENOBASE + 12
    /// Start bit, data, parity and stop bit.
    private static let characterBits: Int64 = 11

    private let link: Link
    private let descriptor: Descriptor?
    /// Waits until then, and returns false if the link is stopped meanwhile.
    private let sleep: (Moment) -> Bool
    private let clock = SystemClock()
    private var context: OpaquePointer?
    private var readyAt = Moment(microseconds: .min)
    /// For RTU, the units that may still owe an answer, and until when they are left alone.
    private var owing: [Int: Moment] = [:]
    private var pass = Pass()

    /// The requests since the last `endRound`.
    private struct Pass {
        var shapes: Set<[Int]> = []
        /// Whether the answer to one would pass for that to another.
        var hasLookalikes = false
        var hasSurplus = false
        /// The longest time until an answer, in microseconds.
        var slowest: Int64 = 0
    }

    init(_ link: Link, on descriptor: Descriptor?, sleep: @escaping (Moment) -> Bool) {
        (self.link, self.descriptor, self.sleep) = (link, descriptor, sleep)
        // libmodbus sends RTU frames with `write`, which would end the process if a gateway has hung up.
        signal(SIGPIPE, SIG_IGN)
    }

    deinit { close() }

    private func close() {
        guard let context = context.take() else { return }
        modbus_free(context)
        descriptor?.hangUp()
    }

    /// An RTU answer does not name its request. So after a failure, the unit's first answer is thrown away, with all that
    /// follows it.
    func ask(_ request: Request) -> Answer {
        if let until = owing[request.unit] {
            guard until <= clock.moment else { return .failed(Self.silence(of: request, link)) }
            let first = askOnAnyConnection(request)
            switch first {
            case .words, .refused: owing[request.unit] = nil
            case .failed, .unconnected: return first
            }
            if descriptor?.drain(quiet: link.lateAnswerTime) == nil { close() }
        }
        let answer = askOnAnyConnection(request)
        if case .words = answer, !pass.shapes.insert([request.table.rawValue, request.span.count]).inserted {
            pass.hasLookalikes = true
        }
        return answer
    }

    /// One answer too many shifts all later ones of an RTU round. The last is then still to come, so this listens for it.
    /// - Returns: Whether the answers since the last call belong to their requests.
    func endRound() -> Bool {
        let ended = pass
        pass = Pass()
        guard link.address.isRTU, ended.hasLookalikes else { return true }
        guard !ended.hasSurplus, context != nil else { return !ended.hasSurplus }
        return descriptor?.drain(quiet: min(link.timeout, 2 * ended.slowest)) ?? 0 < Self.answerBytesMin
    }

    /// Many devices close a connection that is idle, some without a word.
    private func askOnAnyConnection(_ request: Request) -> Answer {
        let wasOpen = context != nil
        var (answer, isClosed) = exchange(request)
        if isClosed, wasOpen { (answer, isClosed) = exchange(request) }
        return answer
    }

    private func exchange(_ request: Request) -> (Answer, isClosed: Bool) {
        if context == nil {
            do { try open() } catch { return (.unconnected(error), false) }
            readyAt = clock.moment.advanced(byMicroseconds: link.connectPause)
        }
        guard sleep(readyAt), let context, let descriptor else { return (.failed("the link has stopped"), false) }
        guard let stray = descriptor.drain(quiet: 0) else { return lose(request, code: ECONNRESET) }
        if stray >= Self.answerBytesMin, !pass.shapes.isEmpty { pass.hasSurplus = true }
        let (sentAt, timeout) = (
            clock.moment,
            link.timeout
                + lineTime(ofBytes: 13 + (request.table.holdsBits ? request.span.count / 8 : 2 * request.span.count))
        )
        defer {
            pass.slowest = max(pass.slowest, clock.moment.microseconds(since: sentAt))
            readyAt = clock.moment.advanced(byMicroseconds: max(link.pause, frameGap))
        }
        modbus_set_response_timeout(context, UInt32(timeout / 1_000_000), UInt32(timeout % 1_000_000))
        let (start, count) = (Int32(request.span.lowerBound), Int32(request.span.count))
        var (words, bits) = ([UInt16](repeating: 0, count: Int(count)), [UInt8](repeating: 0, count: Int(count)))
        guard modbus_set_slave(context, Int32(request.unit)) == 0 else {
            return (.failed("the unit id is not valid"), false)
        }
        let result =
            switch request.table {
            case .coil: modbus_read_bits(context, start, count, &bits)
            case .discrete: modbus_read_input_bits(context, start, count, &bits)
            case .holding: modbus_read_registers(context, start, count, &words)
            case .input: modbus_read_input_registers(context, start, count, &words)
            }
        let code = errno
        if result == count { return (.words(request.table.holdsBits ? bits.map(UInt16.init) : words), false) }
        return Self.answer(exception: code - MODBUS_ENOBASE, request).map { ($0, false) } ?? lose(request, code: code)
    }

    /// The silence that ends a frame on a serial line: 3.5 characters of 11 bits, and at least 1.75 ms.
    private var frameGap: Int64 { link.address.line == nil ? 0 : max(1_750, lineTime(ofBytes: 7) / 2) }

    private func lineTime(ofBytes count: Int) -> Int64 {
        link.address.line.map { Int64(count) * Self.characterBits * 1_000_000 / Int64($0.baud) } ?? 0
    }

    private static func answer(exception code: Int32, _ request: Request) -> Answer? {
        switch code {
        case 1:
            .refused(
                "is refused, because the device has no such table (exception 1): try the other of input and holding")
        case 2:
            .refused(
                "is refused as an illegal address (exception 2): check the table, and whether the manual counts from 1")
        case 3: .refused("is refused as an illegal request (exception 3): check the format's length")
        case 4:
            .refused(
                "is refused, because the device failed to read it (exception 4): check the unit id and the register")
        case 5...9:
            .failed("unit \(request.unit) is busy or faulty (exception \(code)): try a longer pause between requests")
        case 10, 11:
            .failed(
                "the gateway cannot reach unit \(request.unit) (exception \(code)): check the unit id and its wiring")
        default: nil
        }
    }

    private static func silence(of request: Request, _ link: Link) -> String {
        let line = link.address.isRTU ? "the wiring, the baud rate and parity" : "that it is on"
        return
            "unit \(request.unit) does not answer within \(link.timeout / 1_000) ms: check its id, \(line), and the timeout"
    }

    /// Makes sure that a late answer is not taken for that of the next request.
    private func lose(_ request: Request, code: Int32) -> (Answer, isClosed: Bool) {
        guard code == ETIMEDOUT || code > MODBUS_ENOBASE else {
            close()
            let advice =
                link.address.line == nil ? "check that no other program holds the only one" : "check the adapter"
            return (.failed("the connection was closed: \(advice)"), true)
        }
        // A whole frame that does not fit is the answer to another request.
        if code != ETIMEDOUT, code != Self.badChecksum { pass.hasSurplus = true }
        if link.address.isRTU { owing[request.unit] = clock.moment.advanced(byMicroseconds: link.lateAnswerTime) }
        // A gateway that has lost its power never says so. Only a new connection finds it again.
        if link.address.line == nil || code != ETIMEDOUT && descriptor?.drain(quiet: Self.brokenAnswerEnd) == nil {
            close()
        }
        guard code != ETIMEDOUT else { return (.failed(Self.silence(of: request, link)), false) }
        let advice =
            link.address.isRTU ? "the wiring, the baud rate and parity" : "whether the gateway needs rtu+tcp://"
        return (
            .failed("the answer for unit \(request.unit) is broken or late: check \(advice), and the timeout"), false
        )
    }

    private func open() throws(LinkFault) {
        guard let descriptor else {
            throw LinkFault(reason: "the node has too many connections open for a new link: restart it", isOwn: true)
        }
        let line = link.address.line ?? LinkAddress.Line(path: "/dev/null")
        let made =
            link.address.isRTU
            ? modbus_new_rtu(
                line.path, Int32(line.baud), CChar(truncatingIfNeeded: line.parity), 8, Int32(line.stopBits))
            : modbus_new_tcp("127.0.0.1", 502)
        guard let made else { throw LinkFault(reason: "libmodbus cannot begin a connection", isOwn: true) }
        context = made
        do throws(LinkFault) {
            let opened: Int32
            if case .network(let host, let port) = link.address.way {
                opened = try Descriptor.connect(to: host, port: port, within: max(link.timeout, Self.connectTimeoutMin))
            } else {
                opened = try Self.open(line, made)
            }
            guard descriptor.become(opened) else {
                throw LinkFault(reason: "the connection cannot be kept", isOwn: true)
            }
        } catch {
            close()
            throw error
        }
        modbus_set_socket(made, descriptor.number)
        // The timeout then covers the whole answer, and does not begin anew with each byte.
        modbus_set_byte_timeout(made, 0, 0)
    }

    private static func open(_ line: LinkAddress.Line, _ context: OpaquePointer) throws(LinkFault) -> Int32 {
        // libmodbus sets the line up as it opens it, which must not hit a line that another process is using.
        let held = Glibc.open(line.path, O_RDWR | O_NOCTTY | O_NONBLOCK | O_CLOEXEC)
        if held >= 0, flock(held, LOCK_EX | LOCK_NB) != 0 {
            Glibc.close(held)
            throw LinkFault(reason: "another program uses the serial line: stop that one", isOwn: true)
        }
        guard held >= 0, isatty(held) == 1, modbus_connect(context) == 0 else {
            let why = String(cString: strerror(errno)).lowercased()
            if held >= 0 { Glibc.close(held) }
            let advice = "check its path, and that the node may use serial lines"
            throw LinkFault(reason: "the serial line cannot be opened (\(why)): \(advice)", isOwn: true)
        }
        Glibc.close(modbus_get_socket(context))
        return held
    }
}
