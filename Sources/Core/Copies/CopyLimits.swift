/// The sizes and waits of copying a log to a peer. Times are in microseconds.
package struct CopyLimits: Hashable, Sendable {
    /// Maximum readings plus verdicts in a shipment. With the longest names, they still fit in one message.
    package static let shipmentCountMax = LogLimits.verdictsCountMax
    /// A link starts with this size, and grows it while answers are quick. On a thin line, the largest would time out.
    static let shipmentCountFirst = 2_048
    /// Maximum number of copies on one node.
    package static let copiesMax = 64

    /// A keeper that has not answered by then is replaced. It allows for two lost packets on a slow link.
    package var shipmentDeadline: Int64 = 1_500_000
    /// A keeper that takes this long for `slowAnswersMax` shipments in a row gives way to another, if there is one.
    package var slowAnswer: Int64 = 600_000
    package var slowAnswersMax = 3
    /// For how long a keeper that failed is the last choice. Each further failure doubles it, up to `shunnedMax`.
    package var shunnedFirst: Int64 = 30_000_000
    package var shunnedMax: Int64 = 960_000_000
    /// The pause before a keeper that failed is asked again, for want of another.
    package var retryPause: Int64 = 250_000
    /// How long a client waits for the second copy. It allows for one keeper that hangs, and the start with the next.
    package var patience: Int64 = 4_000_000
    /// How long verdicts wait for readings to travel with. A shipment of their own would delay the next 202.
    package var verdictsDelay: Int64 = 500_000
    /// Maximum readings plus verdicts that wait for the keeper in memory. Beyond it, they are read from the log.
    package var queuedMax = 400_000
    /// For how long a copy must be without its log's node until the keeper takes it over, also after the keeper's start.
    package var takeoverAfter: Int64 = 2_500_000
    /// For how long a takeover waits for news of a later run that has claimed the checkpoint. A node claims before it
    /// joins, and its news makes it needless to store the copy again under a new id.
    package var returnPatience: Int64 = 3_000_000
    /// For how long a takeover tries the store before it gets a keeper of its own.
    package var spreadAfter: Int64 = 1_000_000
    /// For how long a node that leaves tries the store before it also hands its log to a peer on the same machine.
    package var handOverAfter: Int64 = 500_000
    /// For how long a finished takeover stays in the news, so that its keeper drops the copy.
    package var linger: Int64 = 1_000_000
    /// For how long a node must be gone until its orphaned readings count as lost. It outlasts a restart.
    package var lostAfter: Int64 = 60_000_000

    package init() {}
}
