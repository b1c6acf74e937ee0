import Dispatch
import Glibc
import Synchronization

/// A socket address of the server, including the port.
package struct ResolvedAddress: Hashable, Sendable {
    let family: Int32
    /// A `sockaddr` of that family.
    let bytes: [UInt8]
}

/// Resolves a host name on a separate thread, because `getaddrinfo` cannot be cancelled and takes half a minute when
/// name servers do not respond. A caller that times out can wait on the same lookup later, so a lease never has more
/// than one such thread.
package final class NameLookup: Sendable {
    package enum Outcome: Hashable, Sendable {
        /// The addresses in the order in which to try them. Never empty.
        case places([ResolvedAddress])
        /// Resolution failed with this message from the C library.
        case unknown(String)
    }

    private let outcome = Mutex<Outcome?>(nil)
    private let ended = DispatchSemaphore(value: 0)

    convenience init(of host: String, port: UInt16) {
        self.init { Self.ask(host, port) }
    }

    /// - Parameter look: The blocking resolver.
    package init(_ look: @escaping @Sendable () -> Outcome) {
        DispatchQueue(label: "starling.lease.names").async { [self] in
            let found = look()
            outcome.withLock { $0 = found }
            ended.signal()
        }
    }

    /// Blocks until the result is available or the deadline passes.
    /// - Returns: nil on timeout. The caller may wait again.
    package func wait(until deadline: ContinuousClock.Instant) -> Outcome? {
        if let known = outcome.withLock({ $0 }) { return known }
        let left = ContinuousClock.now.duration(to: deadline)
        guard left > .zero else { return nil }
        // Truncating to microseconds is harmless.
        let microseconds = left.components.seconds * 1_000_000 + left.components.attoseconds / 1_000_000_000_000
        _ = ended.wait(timeout: .now() + .microseconds(Int(microseconds)))
        return outcome.withLock { $0 }
    }

    private static func ask(_ host: String, _ port: UInt16) -> Outcome {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        hints.ai_flags = AI_NUMERICSERV
        var list: UnsafeMutablePointer<addrinfo>?
        let status = getaddrinfo(host, "\(port)", &hints, &list)
        guard status == 0, let list else { return .unknown(String(cString: gai_strerror(status))) }
        defer { freeaddrinfo(list) }
        var found: [ResolvedAddress] = []
        var next: UnsafeMutablePointer<addrinfo>? = list
        while let one = next, found.count < RedisLimits.addressesMax {
            let bytes = UnsafeRawBufferPointer(start: one.pointee.ai_addr, count: Int(one.pointee.ai_addrlen))
            let place = ResolvedAddress(family: one.pointee.ai_family, bytes: [UInt8](bytes))
            if !found.contains(place) { found.append(place) }
            next = one.pointee.ai_next
        }
        return found.isEmpty ? .unknown("it has no address") : .places(found)
    }
}
