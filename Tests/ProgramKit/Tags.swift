import Testing

/// How `cluster/test` schedules a suite. One without a tag has a load of its own, and runs beside no other such suite.
extension Tag {
    /// The suite mostly waits for timers and processes, so several such suites run side by side.
    @Tag static var waits: Self
    /// The suite needs the whole machine: it measures, or it compares scores exactly. On a busy machine, a first model
    /// can miss the short time for which scoring waits.
    @Tag static var alone: Self
}
