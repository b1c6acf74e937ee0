import Foundation
import Messages
import Platform
import Synchronization

/// Shares one `QuotaCount` between all posters of a node, and keeps it over a restart.
package final class QuotaFile: Sendable {
    private static let bytesMax = 64 << 10

    private let path: String?
    private let state: Mutex<(count: QuotaCount, isSaveDue: Bool)>
    private let queue = DispatchQueue(label: "quotas")

    package init(path: String? = nil) {
        let bytes = path.flatMap { try? FileHandle(forReadingAtPath: $0)?.read(upToCount: Self.bytesMax) }
        let saved = bytes.flatMap { try? JSONDecoder().decode(QuotaCount.self, from: $0) }
        self.path = path
        state = Mutex((saved ?? QuotaCount(), false))
    }

    var count: QuotaCount { state.withLock { $0.count } }

    /// No message waits for the disk.
    func change(_ edit: (inout QuotaCount) -> Void) {
        let needsSave = state.withLock { state in
            let old = state.count
            edit(&state.count)
            return state.count != old && !exchange(&state.isSaveDue, with: true)
        }
        guard needsSave, let path else { return }
        queue.async { [self] in
            state.withLock { $0.isSaveDue = false }
            try? DurableFile.write(String(decoding: JSONEncoder().encode(count), as: UTF8.self), to: path)
        }
    }
}
