import Synchronization
import Telemetry

/// Notices when different tags lead to one series, so that the operator can part them. It never changes a name.
package final class MergeWatch: Sendable {
    /// The watch starts afresh after this many series, which take 8 MB.
    private static let seriesMax = 390_000

    /// The last `TagRules.source` of each series.
    private let sources = Mutex(KeyTable<UInt64>())

    package init() {}

    /// Records the sources of a body's series.
    /// - Parameter heard: Each `series` is an index into `all`.
    /// - Parameter label: The one label that makes up the source, if the protocol has such.
    /// - Returns: A warning for each series that had another source before. It rejects no readings.
    func note(_ heard: [(source: UInt64, series: Int)], of all: [Series], differingIn label: String? = nil)
        -> [Rejection]
    {
        var mixed: Set<Int> = []
        sources.withLock { sources in
            for index in heard.indices {
                if index + Prefetch.lead < heard.count {
                    sources.prefetch(all[heard[index + Prefetch.lead].series].key)
                }
                let (source, key) = (heard[index].source, all[heard[index].series].key)
                guard sources[key] != source else { continue }
                if sources.count >= Self.seriesMax { sources = KeyTable() }
                if sources.updateValue(source, forKey: key) != nil { mixed.insert(heard[index].series) }
            }
        }
        return mixed.sorted().map { Self.warning(of: all[$0], differingIn: label) }
    }

    private static func warning(of series: Series, differingIn label: String?) -> Rejection {
        Rejection(
            device: series.device, readings: 0, field: "series",
            reason: label.map { "\(series.metric) mixes samples with different \($0): add \($0) to --named-tags" }
                ?? """
                \(series.metric) mixes lines with different tags or measurements: to part them, add the tag to \
                --named-tags, remove it from --ignored-tags, or rename the measurement
                """)
    }
}
