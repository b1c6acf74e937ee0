import Testing

/// This version and the previous release in one flock.
///
/// These suites block their threads, so within one process they run one after the other.
@Suite(.serialized) struct Serial {}
