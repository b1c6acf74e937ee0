import Glibc
import Platform
import Telemetry

enum PostgresPoll {
    /// - Returns: The events that occurred, or nil on timeout.
    static func wait(_ descriptor: Int32, for events: Int16, until deadline: Moment) -> Int16? {
        var one = pollfd(fd: descriptor, events: events, revents: 0)
        while true {
            let left = deadline.microseconds - SystemClock().moment.microseconds
            guard left > 0 else { return nil }
            let result = poll(&one, 1, Int32(clamping: left / 1_000 + 1))
            if result > 0 { return one.revents }
            // If polling fails, return as if ready and let libpq report the error.
            if result < 0, errno != EINTR { return events }
        }
    }

    /// Whether the kernel repeats data or probes that the peer has not acknowledged for a long time. A busy server's
    /// kernel answers the probes of its full buffer. False for a Unix socket.
    static func isUnacknowledged(_ descriptor: Int32) -> Bool {
        var info = tcp_info()
        var length = socklen_t(MemoryLayout<tcp_info>.size)
        guard getsockopt(descriptor, Int32(IPPROTO_TCP), TCP_INFO, &info, &length) == 0 else { return false }
        // Probes grow rare, so one that is just on its way follows a long silence too.
        let isRepeating = info.tcpi_retransmits > 0 || info.tcpi_probes > 1
        return isRepeating && Int64(info.tcpi_last_ack_recv) * 1_000 >= PostgresLimits.unacknowledgedMicroseconds
    }
}
