import CAllocator
import ServiceLifecycle

/// Returns free memory to the system. The C library otherwise keeps all that a burst of readings once needed.
struct MemoryTrim: Service {
    private static let period = Duration.seconds(10)

    func run() async throws {
        try? await cancelWhenGracefulShutdown {
            while true {
                try await Task.sleep(for: Self.period)
                malloc_trim(0)
            }
        }
    }
}
