extension DetectorState {
    /// Whether this state, learned from a series' history, should replace `today`, learned from its live readings. It
    /// does if only `today` is still new, neither has an alarm, and history explains the values seen today.
    package func supersedes(_ today: DetectorState) -> Bool {
        guard alarm == nil, today.alarm == nil, today.acceptance == nil, !watch.isNew(at: watch.lastTime),
            today.watch.isNew(at: today.watch.lastTime)
        else { return false }
        // A counter's range is that of its rate, which a new series does not know yet.
        if counter.isKnown || today.counter.isKnown { return counter.isKnown }
        let margin = SeriesWatch.newsPart * watch.width
        return today.watch.lowest >= watch.lowest - margin && today.watch.highest <= watch.highest + margin
    }
}
