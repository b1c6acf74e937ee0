package import Ports
package import Telemetry

/// Turns a node's observations into its troubles: each gets its start, and is confirmed once it has outlasted its patience.
package struct TroubleWatch: Sendable {
    private struct Seen {
        var trouble: Trouble
        /// Microseconds for which it was observed.
        var lasted: Int64 = 0
        var last: Moment
    }

    /// A trouble outlasts a gap of this many microseconds in its observations, as when a connection fails again and again.
    /// No longer gap counts towards its patience, so a process that was frozen looks again before it raises an alarm.
    package static let gapMax: Int64 = 4_000_000

    private var seen: [Metric: Seen] = [:]

    package init() {}

    package var troubles: [Trouble] { seen.values.map(\.trouble).sorted { $0.key < $1.key } }

    /// - Returns: the troubles that are newly confirmed or have changed their priority, and the confirmed ones that are over.
    package mutating func look(
        _ observed: [Trouble], now: Moment, at time: Instant
    ) -> (begun: [Trouble], over: [Trouble]) {
        var begun: [Trouble] = []
        let worst = Dictionary(observed.map { ($0.key, $0) }) { $1.priority > $0.priority ? $1 : $0 }
        for (key, var trouble) in worst.sorted(by: { $0.key < $1.key }) {
            var one = seen[key] ?? Seen(trouble: trouble, last: now)
            let old = one.trouble
            one.lasted += min(now.microseconds(since: one.last), Self.gapMax)
            trouble.since = (old.priority == trouble.priority ? old.since : nil) ?? trouble.since ?? time
            trouble.isConfirmed = old.isConfirmed || one.lasted >= trouble.patience
            if trouble.isConfirmed, !old.isConfirmed || old.priority != trouble.priority { begun.append(trouble) }
            (one.trouble, one.last) = (trouble, now)
            seen[key] = one
        }
        let gone = seen.values.filter { now.microseconds(since: $0.last) > Self.gapMax }.map(\.trouble)
        for trouble in gone { seen[trouble.key] = nil }
        return (begun, gone.filter(\.isConfirmed).sorted { $0.key < $1.key })
    }
}
