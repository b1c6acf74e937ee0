import Testing

/// How `cluster/test` schedules a suite. One without a tag has a load of its own, and runs beside no other such suite.
extension Tag {
    /// The suite mostly waits for timers and processes, so several such suites run side by side.
    @Tag static var waits: Self
    /// The suite needs the whole machine: it measures, or its node must train a model within a call's short pause.
    @Tag static var alone: Self
}
