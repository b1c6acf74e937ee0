import Testing

/// Nodes join, leave, die and lose each other.
///
/// These suites block their threads, so within one process they run one after the other.
@Suite(.serialized) struct Serial {}
