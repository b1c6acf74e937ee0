import Testing

/// Campaigns of random faults.
///
/// These suites block their threads, so within one process they run one after the other.
@Suite(.serialized) struct Serial {}
