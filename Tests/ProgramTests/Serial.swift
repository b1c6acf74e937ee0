import Testing

/// The built program as real processes: each promise, each way in, released data and one walk in a browser.
///
/// These suites block their threads, so within one process they run one after the other.
@Suite(.serialized) struct Serial {}
