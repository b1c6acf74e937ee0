package import Ports
package import Telemetry

extension Ledger {
    /// Sums the checkpoints of logs that have no live node.
    /// - Parameters:
    ///   - safe: For each log, the position before which its readings are stored or in a live node's copy.
    ///   - isGivenUp: Whether the data folder of the node with this name is no longer expected back.
    package init(departed rows: [Checkpoint], safe: [LogID: LogPosition], isGivenUp: (String) -> Bool) {
        self.init()
        for row in rows {
            let waiting = row.accepted - row.position
            let stranded = row.accepted - max(row.position, safe[row.log] ?? .start)
            accepted &+= row.position.readings &+ waiting
            stored &+= row.stored
            duplicates &+= row.duplicates
            discarded &+= row.discarded
            damaged &+= row.damaged
            pending &+= waiting
            orphaned &+= stranded
            if stranded > 0, isGivenUp(row.node) { lost &+= stranded }
        }
    }
}
