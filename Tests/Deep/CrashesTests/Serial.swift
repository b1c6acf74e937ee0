import Testing

/// A node meets full disks, damaged files, restored stores and freezes, and tells of its troubles.
///
/// These suites block their threads, so within one process they run one after the other.
@Suite(.serialized) struct Serial {}
