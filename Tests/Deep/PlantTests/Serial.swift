import Testing

/// A plant's daily life: alarms, commands, people and keys.
///
/// These suites block their threads, so within one process they run one after the other.
@Suite(.serialized) struct Serial {}
