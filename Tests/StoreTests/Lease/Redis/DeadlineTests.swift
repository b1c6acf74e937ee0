import Dispatch
import Harness
import Lease
import Ports
import Store
import Testing

@testable import StoreKit

/// One deadline covers the whole call, including its time in the queue.
@Suite struct DeadlineTests {
    @Test func anExpiredCallDoesNotConnect() async throws {
        let server = try SilentServer()
        let lease = RedisLease(
            try RedisURL("redis://127.0.0.1:\(server.port)"), key: "pruner", limits: Leases.long)
        let error = await #expect(throws: LeaseKeeperError.self) {
            try await lease.perform(Leases.request(.acquire, 1), until: .now)
        }
        #expect(error?.description.contains("was not asked") == true)
        #expect(server.clientBytes(.zero) == nil, "nobody came in")
    }

    /// The deadlines of calls queued behind an unanswered one keep running.
    @Test(arguments: ["redis", "rediss"])
    func callsThatWaitForTheirTurnEndWithTheFirst(_ scheme: String) async throws {
        let server = try SilentServer()
        let lease = RedisLease(
            try RedisURL("\(scheme)://127.0.0.1:\(server.port)"), key: "pruner", limits: Leases.long)
        let failures = await withTaskGroup(of: String?.self) { group in
            for life in 1...40 {
                group.addTask {
                    do throws(LeaseKeeperError) {
                        _ = try await lease.perform(Leases.request(.acquire, UInt64(life)))
                        return nil
                    } catch {
                        return error.description
                    }
                }
            }
            return await group.reduce(into: [String]()) { if let text = $1 { $0.append(text) } }
        }
        #expect(failures.count == 40)
        // If each deadline began with its turn, every call would reach the server.
        #expect(failures.contains { $0.contains("was not asked") })
    }

    /// The resolver refuses an empty label without asking a name server.
    @Test func anUnknownHostIsReportedInTime() async throws {
        let lease = RedisLease(
            try RedisURL("redis://:corr3ct@nowhere..invalid"), key: "pruner", limits: Leases.long)
        let error = await #expect(throws: LeaseKeeperError.self) {
            try await lease.performUntilAsked(Leases.request(.acquire, 1))
        }
        #expect(error?.description.contains("cannot resolve the host name") == true, "\(error?.description ?? "none")")
    }

    /// A slow DNS lookup does not hold a call past its deadline, and its late result is kept.
    @Test func aSlowLookUpIsWaitedForInParts() async throws {
        let answer = DispatchSemaphore(value: 0)
        let slow = NameLookup {
            _ = answer.wait(timeout: .now() + .seconds(60))
            return .unknown("at last")
        }
        #expect(slow.wait(until: .now) == nil)
        #expect(slow.wait(until: .now + .milliseconds(20)) == nil)
        answer.signal()
        #expect(slow.wait(until: .now + .seconds(60)) == .unknown("at last"))
        #expect(slow.wait(until: .now) == .unknown("at last"))
    }
}
