package import NIOCore

/// The idle timeouts of connections.
package struct IdleLimits: Sendable {
    /// The timeout before the first successful request, and in the middle of a request.
    package var unproven = TimeAmount.seconds(Int64(HTTPLimits.idleSecondsMax))
    /// The keep-alive timeout after a successful request.
    package var betweenRequests = TimeAmount.seconds(Int64(HTTPLimits.keepAliveSecondsMax))
    /// The timeout for all connections near the connection limit. It is also the interval between idle checks.
    package var whileScarce = TimeAmount.seconds(Int64(HTTPLimits.idleScarceSecondsMax))

    package init() {}
}
