import Core
import Distributed
import Pipeline
import Ports
import Synchronization

/// Keeps what alarms need besides the plant through a crash while the store is away.
extension Node {
    private static let keepFaultsEvery = Duration.seconds(1)
    private static let linkKeyBytes = 32

    func keepFaults() async {
        var isRunning = localCopy != nil
        while isRunning {
            isRunning = (try? await Task.sleep(for: Self.keepFaultsEvery)) != nil
            if let waiting = await scoring.whenLocal({ $0.faults.faults }) { await localCopy?.keep(faults: waiting) }
        }
    }

    func takeLocalCopy() async {
        guard let localCopy else { return }
        let (key, faults) = await (localCopy.readLinkKey(), localCopy.readFaults())
        linkKey.withLock { $0 = key }
        await scoring.whenLocal { $0.faults.note(faults) }
    }

    /// Proposes the key from the data folder, so that sent links outlast a store that was emptied.
    func takeLinkKey() async throws(StoreError) {
        let new = HexText.text(of: (0..<Self.linkKeyBytes).map { _ in UInt8.random(in: .min ... .max) })
        let key = try await store.linkKey(proposing: linkKey.withLock { $0 } ?? new)
        linkKey.withLock { $0 = key }
        await localCopy?.keep(linkKey: key)
    }
}
