/// The limits of the statements that both stores share.
package enum SQLLimits {
    /// Readings of a span that one transaction deletes.
    static let deletedReadingsMax = 5_000
    /// Maximum number of rows that one call returns, regardless of the requested limit.
    package static let answerRowsMax = 100_000
    /// The length of a list of names in one statement. Shorter lists are filled with NULL, so that it is prepared once.
    static let listedNames = 100
    /// Maximum number of series ids that a connection caches. Each takes about 100 bytes.
    package static let seriesCacheCountMax = 1_500_000
    package static let flushRowsPerTransaction = 2_000
    /// Folding the pending counts rewrites the row of every active series. A large fleet leaves that to its commits, which
    /// do it less often.
    package static func mayFoldCounts(flushing rows: Int) -> Bool { rows <= flushRowsPerTransaction }
    static let factsPerStatement = 5_000
    /// Maximum number of ticks deleted per call.
    static let forgottenTicksMax: Int64 = 10_000
    /// The rows kept in `audit`, the excess tolerated before the oldest are deleted, and the rows deleted per call.
    static let auditCountMax: Int64 = 100_000
    static let auditCountOver: Int64 = 1_000
    static let forgottenAuditMax: Int64 = 10_000
}
