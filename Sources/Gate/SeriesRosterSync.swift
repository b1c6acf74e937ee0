package import Ports
import ServiceLifecycle
import Telemetry

/// Reloads the cluster's series from the store: at startup, after many new series, and when one was refused at the
/// limit.
package struct SeriesRosterSync: Service, CustomStringConvertible {
    let control: AdmissionControl
    let node: any NodeService

    package var description: String { "series roster sync" }

    package init(control: AdmissionControl, node: any NodeService) {
        self.control = control
        self.node = node
    }

    private static let devicesPage = 5_000
    /// The minimum interval between reloads, however many series are refused.
    private static let pause = Duration.seconds(10)

    package func run() async throws {
        guard control.hasLimit else {
            try? await gracefulShutdown()
            return
        }
        await cancelWhenGracefulShutdown { await watch() }
    }

    private func watch() async {
        var wants = control.updatesWanted.makeAsyncIterator()
        while !Task.isCancelled {
            // Store errors are not logged here because the write path reports them.
            let wasAnswered = (try? await look()) != nil
            guard (try? await Task.sleep(for: Self.pause)) != nil else { return }
            if wasAnswered, await wants.next() == nil { return }
        }
    }

    package func look() async throws(StoreError) {
        control.learn(try await stored())
    }

    private func stored() async throws(StoreError) -> Set<UInt64> {
        var hashes: Set<UInt64> = []
        var last: DeviceID?
        repeat {
            let page = try await node.devices(after: last, limit: Self.devicesPage)
            for row in page where !row.isRetired {
                for metric in row.metrics {
                    hashes.insert(control.hash(of: Series(device: row.device, metric: metric)))
                }
            }
            last = page.count < Self.devicesPage ? nil : page.last?.device
        } while last != nil
        return hashes
    }
}
