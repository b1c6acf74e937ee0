import Platform

/// Makes a driver check its core's deadlines: often while there is work, and seldom at rest.
struct IngestTicker: Sendable {
    private static let busyPeriod = Duration.milliseconds(50)
    private static let restingPeriod = Duration.milliseconds(500)

    private let stirs = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

    /// Call it when the core has work.
    func stir() {
        Metronome.stir()
        stirs.continuation.yield()
    }

    /// Runs until it is cancelled.
    /// - Parameter tick: Returns whether work is left.
    func run(_ tick: @escaping @Sendable () async -> Bool) async {
        await withDiscardingTaskGroup { group in
            group.addTask { while await Metronome.pause(for: Self.restingPeriod, mayRest: true) { _ = await tick() } }
            for await _ in stirs.stream { while await Metronome.pause(for: Self.busyPeriod), await tick() {} }
        }
    }
}
