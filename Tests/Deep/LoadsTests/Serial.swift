import Testing

/// Nodes and the dashboard under heavy load.
///
/// These suites block their threads, so within one process they run one after the other.
@Suite(.serialized) struct Serial {}
