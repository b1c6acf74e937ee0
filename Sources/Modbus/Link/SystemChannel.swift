import Foundation
import Glibc
import Platform
import Telemetry

/// A socket or a serial line of this machine.
final class SystemChannel: Channel {
    /// A slow network needs longer for a connection than a device for its answer, in microseconds.
    private static let connectTimeoutMin: Int64 = 2_000_000

    private let link: Link
    private let sleeper: (Moment) -> Bool
    private var descriptor: Int32?
    private var buffer = [UInt8](repeating: 0, count: 4_096)

    init(_ link: Link, sleep: @escaping (Moment) -> Bool) { (self.link, sleeper) = (link, sleep) }

    deinit { hangUp() }

    /// For a short visit, which nobody stops.
    convenience init(_ link: Link) {
        self.init(link) { until in
            let now = SystemClock().moment
            if now < until { Thread.sleep(forTimeInterval: Double(until.microseconds(since: now)) / 1e6) }
            return true
        }
    }

    var now: Moment { SystemClock().moment }

    func sleep(until: Moment) -> Bool { sleeper(until) }

    func connect() throws(LinkFault) {
        switch link.address.way {
        case .serial(let line): descriptor = try Self.open(line)
        case .network(let host, let port):
            descriptor = try Self.connect(to: host, port: port, within: max(link.timeout, Self.connectTimeoutMin))
        }
    }

    func hangUp() { if let open = descriptor.take() { close(open) } }

    func send(_ bytes: [UInt8]) -> Bool {
        guard let descriptor else { return false }
        guard link.address.line == nil else { return write(descriptor, bytes, bytes.count) == bytes.count }
        return Glibc.send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL)) == bytes.count
    }

    func receive(until: Moment) -> [UInt8]? {
        guard let descriptor else { return nil }
        guard Self.isReady(descriptor, for: POLLIN, within: max(0, until.microseconds(since: now))) else { return [] }
        let count = read(descriptor, &buffer, buffer.count)
        if count < 0, errno == EAGAIN || errno == EINTR { return [] }
        return count > 0 ? Array(buffer[..<count]) : nil
    }

    private static func open(_ line: LinkAddress.Line) throws(LinkFault) -> Int32 {
        let held = Glibc.open(line.path, O_RDWR | O_NOCTTY | O_NONBLOCK | O_CLOEXEC)
        if held >= 0, flock(held, LOCK_EX | LOCK_NB) != 0 {
            close(held)
            throw LinkFault(reason: "another program uses the serial line: stop that one", isOwn: true)
        }
        // Without further flags, the line passes bytes on as they are.
        var settings = termios()
        let parity = line.parity == UInt8(ascii: "N") ? 0 : line.parity == UInt8(ascii: "E") ? PARENB : PARENB | PARODD
        settings.c_cflag = tcflag_t(CREAD | CLOCAL | CS8 | parity) | tcflag_t(line.stopBits == 2 ? CSTOPB : 0)
        settings.c_iflag = tcflag_t(parity == 0 ? 0 : INPCK)
        guard held >= 0, isatty(held) == 1, let speed = LinkAddress.speeds[line.baud],
            cfsetspeed(&settings, speed_t(speed)) == 0, tcsetattr(held, TCSANOW, &settings) == 0
        else {
            let why = String(cString: strerror(errno)).lowercased()
            if held >= 0 { close(held) }
            let advice = "check its path, and that the node may use serial lines"
            throw LinkFault(reason: "the serial line cannot be opened (\(why)): \(advice)", isOwn: true)
        }
        return held
    }

    private static func isReady(_ descriptor: Int32, for event: Int32, within microseconds: Int64) -> Bool {
        var watched = pollfd(fd: descriptor, events: Int16(event), revents: 0)
        return poll(&watched, 1, Int32(clamping: (microseconds + 999) / 1_000)) > 0
    }

    /// Connects to the first of the host's addresses that answers.
    private static func connect(to host: String, port: UInt16, within timeout: Int64) throws(LinkFault) -> Int32 {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, "\(port)", &hints, &list) == 0, let list else {
            throw LinkFault(reason: "the name \(host) is not known: check its spelling, or use an IP address")
        }
        defer { freeaddrinfo(list) }
        var code: Int32 = 0
        for entry in sequence(first: list.pointee, next: { $0.ai_next?.pointee }) {
            let kind = entry.ai_socktype | Int32(SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
            let socket = socket(entry.ai_family, kind, entry.ai_protocol)
            code = socket < 0 || Glibc.connect(socket, entry.ai_addr, entry.ai_addrlen) != 0 ? errno : 0
            if code == EINPROGRESS {
                var size = socklen_t(MemoryLayout<Int32>.size)
                code = ETIMEDOUT
                if isReady(socket, for: POLLOUT, within: timeout) {
                    getsockopt(socket, SOL_SOCKET, SO_ERROR, &code, &size)
                }
            }
            if code == 0 { return socket }
            if socket >= 0 { close(socket) }
        }
        let advice =
            code == ECONNREFUSED
            ? "check the port, that Modbus TCP is turned on, and that no other program holds the only connection"
            : "check the address, and that the machine is on"
        throw LinkFault(reason: "there is no connection (\(String(cString: strerror(code)).lowercased())): \(advice)")
    }
}
