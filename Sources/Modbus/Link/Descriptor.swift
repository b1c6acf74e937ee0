import Glibc

/// A file descriptor that a link keeps for all its connections.
///
/// libmodbus waits with `select`, which overwrites the stack for a descriptor from 1,024 on. A node with many clients has
/// no lower one free when a link reconnects, so the link holds its own open on `/dev/null` meanwhile.
final class Descriptor: Sendable {
    private static let limit: Int32 = 1_024

    let number: Int32

    init?() {
        let opened = open("/dev/null", O_RDONLY | O_CLOEXEC)
        guard opened >= 0 else { return nil }
        guard opened < Self.limit else {
            close(opened)
            return nil
        }
        number = opened
    }

    deinit { close(number) }

    /// Closes what the descriptor stood for, and moves `other` into its place.
    @discardableResult
    func become(_ other: Int32) -> Bool {
        defer { close(other) }
        return dup2(other, number) == number && fcntl(number, F_SETFD, FD_CLOEXEC) == 0
    }

    func hangUp() {
        shutdown(number, Int32(SHUT_RDWR))
        become(open("/dev/null", O_RDONLY | O_CLOEXEC))
    }

    /// Discards input until none has come for `quiet` microseconds.
    /// - Returns: The number of bytes; nil if the other side has closed the connection, or does not stop sending.
    func drain(quiet: Int64) -> Int? {
        var (buffer, total) = ([UInt8](repeating: 0, count: 4_096), 0)
        for _ in 0..<Self.drainedReadsMax {
            guard Self.isReady(number, for: POLLIN, within: quiet) else { return total }
            guard case let count = read(number, &buffer, buffer.count), count > 0 else { return nil }
            total += count
        }
        return nil
    }

    /// Enough for two answers of the largest size that come byte by byte.
    private static let drainedReadsMax = 512

    private static func isReady(_ descriptor: Int32, for event: Int32, within microseconds: Int64) -> Bool {
        var watched = pollfd(fd: descriptor, events: Int16(event), revents: 0)
        return poll(&watched, 1, Int32(clamping: (microseconds + 999) / 1_000)) > 0
    }

    /// Connects to the first of the host's addresses that answers. libmodbus would call every failure a refusal.
    static func connect(to host: String, port: UInt16, within timeout: Int64) throws(LinkFault) -> Int32 {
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
