import Lease
import Ports
import Store
import Synchronization
import Testing

@testable import StoreKit

/// The number of bytes after which the next connection is cut.
final class Fuse: Sendable {
    private let value = Mutex<Int?>(nil)

    var bytes: Int? {
        get { value.withLock { $0 } }
        set { value.withLock { $0 = newValue } }
    }

    /// Cuts the connection of `lease` after each of the byte counts. Every call gives an error or a complete reply, and
    /// the next call reconnects.
    func expectErrorsWhereItBreaks(at breaks: StrideTo<Int>, _ lease: RedisLease) async throws {
        var failures = 0
        for count in breaks {
            bytes = count
            do throws(LeaseKeeperError) {
                _ = try await lease.performPatiently(Leases.request(.acquire, 1))
            } catch {
                failures += 1
            }
            await lease.close()
            bytes = nil
            _ = try await lease.performPatiently(Leases.request(.acquire, 1))
            #expect(try await lease.performPatiently(Leases.request(.renew, 1)) == .granted)
            #expect(try await lease.performPatiently(Leases.request(.release, 1)) == .granted)
            await lease.close()
        }
        #expect(failures > 10, "the line must have broken")
    }
}
