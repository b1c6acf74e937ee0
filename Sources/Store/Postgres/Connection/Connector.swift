import CDatabases
import Glibc
import Platform
import Ports
import Telemetry

/// Opens connections, trying each address in turn with the URL's TLS and password settings.
struct Connector: Sendable {
    let url: PostgresURL
    /// A file that contains only the password. Every new connection rereads it, so the password can be rotated.
    let passwordFile: String?

    /// - Parameters:
    ///   - purpose: Shown in `pg_stat_activity`.
    ///   - toWrite: False if a read-only server is acceptable.
    func connect(_ purpose: String, toWrite: Bool) throws(Failure) -> Link {
        var options = url.options
        var secret: String?
        if let passwordFile {
            secret = try password(in: passwordFile)
            options["password"] = secret
        }
        let defaults = [
            "application_name": "starling \(purpose)", "client_encoding": "UTF8",
            "keepalives": "1",
            "keepalives_idle": "\(PostgresLimits.keepaliveIdleSeconds)",
            "keepalives_interval": "\(PostgresLimits.keepaliveIntervalSeconds)",
            "keepalives_count": "\(PostgresLimits.keepaliveCount)",
        ]
        options.merge(defaults) { written, _ in written }
        options["client_encoding"] = "UTF8"
        TrustedRoots.complete(&options)
        // With several servers, or after a failover, use the first one that accepts writes.
        var last = Failure.refused(nil, "\(url) names no server")
        for address in url.addresses {
            var options = options
            options["host"] = address.host
            options["port"] = address.port
            for ip in Self.look(up: options) {
                options["hostaddr"] = ip ?? options["hostaddr"]
                do throws(Failure) {
                    return try connect(options, redacting: secret, toWrite: toWrite)
                } catch {
                    last = error
                }
            }
        }
        throw last
    }

    /// Resolves the host so that each address gets its own timeout. libpq would spend it all on an unresponsive one.
    /// - Returns: `[nil]` to leave resolution to libpq: for a socket, an explicit address or an unresolvable name.
    private static func look(up options: [String: String]) -> [String?] {
        guard let host = options["host"], !host.isEmpty, !host.hasPrefix("/"), !host.hasPrefix("@"),
            options["hostaddr"] == nil
        else { return [nil] }
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, nil, &hints, &list) == 0, let list else { return [nil] }
        defer { freeaddrinfo(list) }
        var found: [String?] = []
        var next: UnsafeMutablePointer<addrinfo>? = list
        while let one = next, found.count < PostgresLimits.addressesMax {
            var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
            let status = getnameinfo(
                one.pointee.ai_addr, one.pointee.ai_addrlen, &text, socklen_t(text.count), nil, 0, NI_NUMERICHOST)
            let ip = String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
            if status == 0, !found.contains(ip) { found.append(ip) }
            next = one.pointee.ai_next
        }
        return found.isEmpty ? [nil] : found
    }

    private func connect(
        _ options: [String: String], redacting secret: String?, toWrite: Bool
    ) throws(Failure) -> Link {
        guard let connection = Self.start(options) else {
            throw Failure.refused(nil, "memory ran out")
        }
        // Only verbose connection errors include the SQLSTATE.
        _ = PQsetErrorVerbosity(connection, PQERRORS_VERBOSE)
        guard Self.finish(connection) else {
            let message = Refusal(Link.message(of: connection))
            let isSilent = PQstatus(connection) != CONNECTION_BAD
            PQfinish(connection)
            let told = isSilent ? "no answer" : secret.map { message.text.replacing($0, with: "***") } ?? message.text
            throw Failure.refused(message.state, "connecting to \(url): \(url.redact(told))")
        }
        _ = PQsetErrorVerbosity(connection, PQERRORS_DEFAULT)
        PQsetNoticeProcessor(connection, { _, _ in }, nil)
        let link = Link(connection)
        guard PQsetnonblocking(connection, 1) == 0 else {
            throw Failure.refused(nil, "the connection to \(url) cannot be made non-blocking")
        }
        try link.introduce(url, toWrite: toWrite)
        return link
    }

    private static func start(_ options: [String: String]) -> OpaquePointer? {
        let pairs = options.sorted { $0.key < $1.key }
        let keywords = pairs.map { strdup($0.key) } + [nil]
        let values = pairs.map { strdup($0.value) } + [nil]
        defer { for text in keywords + values { free(text) } }
        return PQconnectStartParams(keywords.map { UnsafePointer($0) }, values.map { UnsafePointer($0) }, 0)
    }

    /// - Returns: false if the connection was refused or timed out.
    private static func finish(_ connection: OpaquePointer) -> Bool {
        guard PQstatus(connection) != CONNECTION_BAD else { return false }
        let deadline = SystemClock().moment.advanced(byMicroseconds: PostgresLimits.connectMicroseconds)
        var status = PGRES_POLLING_WRITING
        while true {
            switch status {
            case PGRES_POLLING_OK: return true
            case PGRES_POLLING_FAILED: return false
            default:
                let events = Int16(status == PGRES_POLLING_READING ? POLLIN : POLLOUT)
                guard PostgresPoll.wait(PQsocket(connection), for: events, until: deadline) != nil else { return false }
            }
            status = PQconnectPoll(connection)
        }
    }

    private func password(in path: String) throws(Failure) -> String {
        guard let file = fopen(path, "re") else {
            throw Failure.refused(
                nil, "the password file \(path) cannot be read (\(String(cString: strerror(errno))))")
        }
        defer { fclose(file) }
        var bytes = [UInt8](repeating: 0, count: PostgresLimits.passwordFileBytesMax)
        let count = bytes.withUnsafeMutableBytes { fread($0.baseAddress, 1, $0.count, file) }
        // Editors add a trailing newline, which is not part of the password.
        let line = bytes.prefix(count).prefix { $0 != UInt8(ascii: "\n") && $0 != UInt8(ascii: "\r") && $0 != 0 }
        guard !line.isEmpty else {
            throw Failure.refused(nil, "the password file \(path) is empty: write the password into its first line")
        }
        return String(decoding: line, as: UTF8.self)
    }
}

/// A parsed libpq connection error in its verbose form: `FATAL:  28P01: password …, LOCATION:  …`.
struct Refusal {
    let text: String
    let state: SQLState?

    init(_ verbose: String) {
        let told = verbose.firstRange(of: ", LOCATION:").map { String(verbose[..<$0.lowerBound]) } ?? verbose
        for range in told.ranges(of: ":  ") {
            let code = told[range.upperBound...].prefix(5)
            let rest = told[range.upperBound...].dropFirst(5)
            let isState =
                code.utf8.count == 5 && code.utf8.allSatisfy { (48...57).contains($0) || (65...90).contains($0) }
            guard isState, rest.hasPrefix(": ") else { continue }
            state = SQLState(String(code))
            text = String(told[..<range.upperBound]) + rest.dropFirst(2)
            return
        }
        text = told
        state = nil
    }
}
