import Logging
import Node
import Platform
import Ports
import ServiceLifecycle
import Store
import Telemetry

/// Converts the readings of an embedded store in the background, once 0.1 and 0.2 have left it.
struct StoreConversion: Service, CustomStringConvertible {
    let store: SQLiteStore
    let standing: Standing
    let logger: Logger

    private static let period = Duration.seconds(2)
    /// The owner of this slot does the work for the nodes that share the file.
    private static let slot = Slot(of: DeviceID(unchecked: "starling/conversion"))
    /// How long the file may take to give back room after a conversion, in microseconds. Later sweeps go on.
    private static let sweepAfter: Int64 = 2_000_000

    var description: String { "store conversion" }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var failure: StoreError?
            while (try? await Task.sleep(for: Self.period)) != nil {
                do throws(StoreError) {
                    try await convert()
                } catch {
                    // An outage, a full disk and damage have alarms of their own.
                    if error != failure { logger.warning("the conversion waits", metadata: ["reason": "\(error)"]) }
                    failure = error
                }
            }
        }
    }

    private func convert() async throws(StoreError) {
        guard standing.owns(Self.slot), store.isReachable else { return }
        if try await store.beginBlocksIfDue(members: standing.memberNames, now: SystemClock().moment) {
            logger.notice("the store now packs readings; 'starling convert-store --to rows' opens it to 0.1 and 0.2")
        }
        var (count, start) = (0, ContinuousClock.now)
        while let moved = try await store.convertPart() {
            count += moved
            // Half of the time stays free for commits.
            guard (try? await Task.sleep(for: start.duration(to: .now))) != nil else { return }
            start = .now
        }
        guard count > 0 else { return }
        await store.sweep(for: Self.sweepAfter)
        logger.notice("the store is converted", metadata: ["readings": "\(count)"])
    }
}
