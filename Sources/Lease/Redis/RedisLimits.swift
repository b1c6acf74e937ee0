/// This adapter's size limits, and the timeouts that are not derived from `LeaseLimits`.
enum RedisLimits {
    static let defaultPort: UInt16 = 6_379
    /// Maximum length of a URL, user name or password.
    static let textBytesMax = 4_096
    static let databaseMax = 1_000_000
    /// Maximum reads per reply, of up to 16 KiB each. Expected replies are a few bytes, and errors one line.
    static let readsPerReplyMax = 8
    /// Maximum redirections per command. More are treated as a loop.
    static let redirectionsMax = 4
    /// Maximum length of server text quoted in an error message.
    static let shownBytesMax = 200
    /// Maximum addresses tried per host name. They share the call's remaining time.
    static let addressesMax = 4
    /// Maximum concurrent DNS lookups, each on its own thread, for the server and its redirection targets.
    static let lookupsMax = 8
    /// Maximum size of the `sslrootcert=` file, about four times that of a system's CA bundle.
    static let rootsBytesMax = 1 << 20
    /// The read buffer size at each end of a tunnel.
    static let tunnelReadBytes = 16 << 10
    /// Bytes buffered for one end of a tunnel before reading from the other pauses. One more read and its TLS records
    /// may exceed this.
    static let tunnelWaitingBytesMax = 64 << 10
    /// How long a closing tunnel waits for the server's TLS `close_notify`.
    static let tlsShutdownMilliseconds: Int64 = 500
}
