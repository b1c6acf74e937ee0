import NIOCore
import Synchronization

/// Counts open connections, so that idle ones time out sooner near the connection limit.
package final class ConnectionCount: Sendable {
    private let count = Atomic<Int>(0)
    private let scarceFrom: Int
    let max: Int
    private let idle: IdleLimits

    package init(max: Int, idle: IdleLimits) {
        self.max = max
        self.idle = idle
        scarceFrom = max / HTTPLimits.connectionsScarceDivisor * HTTPLimits.connectionsScarceParts
    }

    func add(_ change: Int) {
        count.wrappingAdd(change, ordering: .relaxed)
    }

    /// The idle timeout that currently applies.
    /// - Parameter isProven: The connection has completed a successful request and awaits the next.
    func idleMax(isProven: Bool) -> TimeAmount {
        if count.load(ordering: .relaxed) >= scarceFrom { return idle.whileScarce }
        return isProven ? idle.betweenRequests : idle.unproven
    }

    /// The interval between idle checks of a connection.
    var lookPeriod: TimeAmount { idle.whileScarce }
}
