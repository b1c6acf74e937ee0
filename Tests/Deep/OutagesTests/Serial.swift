import Testing

/// Flocks on PostgreSQL and Redis lose their servers, disks and leaders.
///
/// These suites block their threads, so within one process they run one after the other.
@Suite(.serialized) struct Serial {}
