import SQL

/// The lock that writers hold shared and a deletion holds exclusively, until their transactions end. It is a table lock
/// because, unlike row locks, those are granted in request order.
enum DeletionLock {
    static let keepOut = Link.Statement(SQLDialect.keepDeletionsOut)
    static let take = Link.Statement("LOCK TABLE flock IN EXCLUSIVE MODE")
}

/// The keys of Starling's advisory locks: "starlin" in ASCII followed by a counter byte.
enum AdvisoryLock {
    private static let base: Int64 = 0x7374_6172_6C69_6E00

    static let migrating = Parameter.int64(base)
    static let settling = Parameter.int64(base + 1)
    /// Held exclusively while saving outlines or packed days, and shared while storing old readings.
    static let outlining = Parameter.int64(base + 2)
}
