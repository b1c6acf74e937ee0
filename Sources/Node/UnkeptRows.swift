import Core
import Ports
import Synchronization
import Telemetry

/// The alarm for late rows that only this node's memory has. It counts as a loss and stays until a person has seen it,
/// because after a crash nothing could raise it again.
final class UnkeptRows: TroubleSource {
    private let node: String
    private let trouble = Mutex<Trouble?>(nil)

    /// A disk that has not refused may only be slow, and gets this many microseconds.
    private static let slowDiskPatience: Int64 = 10_000_000
    private static let namedMax = 5

    init(node: String) { self.node = node }

    var isEmpty: Bool { trouble.withLock { $0 == nil } }

    func troubles(at time: Instant) -> [Trouble] { trouble.withLock { $0.map { [$0] } ?? [] } }

    func clear() { trouble.withLock { $0 = nil } }

    func note(_ rows: LateRows, isRefused: Bool) {
        let starts = [rows.live, rows.history, rows.outdated].flatMap(\.values).map(\.lowerBound)
        guard let from = starts.min() else { return clear() }
        let series = rows.series.sorted()
        let named = series.prefix(Self.namedMax).map { "\($0.device) \($0.metric)" }
        let list = (named + (series.count > named.count ? ["…"] : [])).joined(separator: ", ")
        let found = Trouble(
            .disk, of: "\(Trouble.loss) derived \(Trouble.subject(naming: node))", .medium,
            after: isRefused ? 0 : Self.slowDiskPatience,
            "Node \(node) has late readings to derive from, and can note that neither on its disk nor in the store. "
                + "If it stops before one of them works again, derived values since \(from) may stay missing or wrong. "
                + "Mark this alarm as seen to end it. It concerns \(list)")
        trouble.withLock { $0 = found }
    }
}
