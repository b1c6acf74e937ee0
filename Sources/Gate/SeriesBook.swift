import Formats
import Ports
import Synchronization
import Telemetry

/// Shares a node's `Announcements` among its threads, and writes them to the store.
final class SeriesBook: Sendable {
    private static let writePause = Duration.milliseconds(250)
    private static let failurePause = Duration.seconds(2)
    /// How often announcements are compared with the catalogue again, in nanoseconds.
    private static let compareEvery: UInt64 = 60_000_000_000
    /// A clock that counts whole minutes would else cause a write each minute. In microseconds.
    private static let fixedKeptAfter: Int64 = 120_000_000

    private let state = Mutex((announcements: Announcements(), comparedAt: AdmissionControl.now))
    private let fixedTimes = Mutex(FixedTimes())
    private let changes = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    private let limits: @Sendable () -> LimitIndex

    init(limits: @escaping @Sendable () -> LimitIndex) { self.limits = limits }

    func place(_ sample: Sample, _ names: NameCatalogue, exists: (Series) -> Bool) -> (Placement, [NameEntry]) {
        let now = AdmissionControl.now
        return state.withLock { state in
            if now > state.comparedAt + Self.compareEvery {
                state.announcements.compareAgain()
                state.comparedAt = now
            }
            return state.announcements.place(sample, names, exists: exists, limits: limits)
        }
    }

    /// The catalogue keeps the finding of a fixed time, for other nodes and the next start.
    func standing(of reading: Reading, receivedAt: Instant, _ names: NameCatalogue) -> TimeStanding {
        let (device, field) = (reading.series.device, NameField.fixedTime(reading.series.metric))
        let wasFixed = names[device].text(field).map { $0 == "\(reading.time)" } ?? false
        let standing = fixedTimes.withLock { $0.take(reading, receivedAt: receivedAt, wasFixed: wasFixed) }
        if standing == .fixed, !wasFixed, receivedAt.microseconds(since: reading.time) >= Self.fixedKeptAfter {
            announce([NameEntry(device, field, "\(reading.time)", isDiscovered: true)])
        }
        return standing
    }

    func announce(_ entries: [NameEntry]) {
        state.withLock { $0.announcements.announce(entries) }
        changes.continuation.yield()
    }

    /// Runs until the task is cancelled.
    func keep(in node: any NodeService) async {
        for await _ in changes.stream {
            while (try? await write(to: node)) == nil, (try? await Task.sleep(for: Self.failurePause)) != nil {}
            try? await Task.sleep(for: Self.writePause)
        }
    }

    func write(to node: any NodeService) async throws(StoreError) {
        while let change = state.withLock({ $0.announcements.change }) {
            if try await node.catalogue.rename(change) == .full {
                let reason = "are not kept, because the store holds \(change.entriesMax) texts: delete unused devices"
                let warnings = change.values.keys.map {
                    Rejection(.warning, of: $0, field: "names and states", reason: reason)
                }
                node.intake.noteRejected(warnings, from: "")
            }
            state.withLock { $0.announcements.noteWritten(change) }
        }
    }
}
