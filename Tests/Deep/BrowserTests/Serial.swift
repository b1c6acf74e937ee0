import Testing

/// The dashboard in a real browser.
///
/// These suites block their threads, so within one process they run one after the other.
@Suite(.serialized) struct Serial {}
