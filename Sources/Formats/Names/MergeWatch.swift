import Synchronization
import Telemetry

/// Notices when different tags lead to one series, so that the operator can part them. It never changes a name.
package final class MergeWatch: Sendable {
    /// The watch starts afresh after this many series, which take 8 MB.
    private static let seriesMax = 390_000

    /// The last `TagRules.source` of each series.
    private let sources = Mutex(KeyTable<UInt64>())

    package init() {}

    /// Records the source of a series' readings.
    /// - Parameter label: The one label that makes up the source, if the protocol has such.
    /// - Returns: A warning if the series had another source before. It rejects no readings.
    func note(_ source: UInt64, of series: Series, differingIn label: String? = nil) -> Rejection? {
        let key = series.key
        let before = sources.withLock { sources in
            if sources.count >= Self.seriesMax { sources = KeyTable() }
            return sources.updateValue(source, forKey: key)
        }
        guard let before, before != source else { return nil }
        return Rejection(
            device: series.device, readings: 0, field: "series",
            reason: label.map { "\(series.metric) mixes samples with different \($0): add \($0) to --named-tags" }
                ?? """
                \(series.metric) mixes lines with different tags or measurements: to part them, add the tag to \
                --named-tags, remove it from --ignored-tags, or rename the measurement
                """)
    }
}
