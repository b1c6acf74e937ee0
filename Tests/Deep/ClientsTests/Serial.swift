import Testing

/// Nodes with real brokers, proxies and senders.
///
/// These suites block their threads, so within one process they run one after the other.
@Suite(.serialized) struct Serial {}
