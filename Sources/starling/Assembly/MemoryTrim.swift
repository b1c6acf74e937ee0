import CMemory
import ServiceLifecycle

/// Returns unused memory to the system. The C library otherwise keeps all that a burst of readings once needed.
struct MemoryTrim: Service {
    private static let startLasts = Duration.seconds(2)
    private static let period = Duration.seconds(10)

    /// Call this before the node starts its threads.
    static func prepare() { starling_limit_heaps() }

    func run() async throws {
        try? await cancelWhenGracefulShutdown {
            try await Task.sleep(for: Self.startLasts)
            while true {
                starling_trim_heap()
                try await Task.sleep(for: Self.period)
            }
        }
    }
}
