import Detection
import Ports
import Telemetry

/// Says when the silence of a series without a limit is an alarm, although its device goes on.
enum UnguardedSilence {
    /// A quick look, which copies no state.
    static func mayCount(of number: Int, in states: inout SeriesStates) -> Bool {
        states[at: number]?.isAlarmingOrWatched() == true
    }

    /// Its sender has announced when its value expires, or a learned alarm stands that only its next reading can end.
    static func counts(of state: SeriesState, _ now: Moment) -> Bool {
        let (silence, verdict) = (state.vigil?.silence, state.verdict)
        if silence?.kind == .expired { return true }
        guard verdict.result == .anomaly, verdict.priority == nil, !verdict.isLate else { return false }
        // The checks of a quiet series read the store, so they begin only when a reading is late.
        let isLate = max(now.microseconds(since: state.heardAt), state.rhythm.unheardFor) > state.silentAfter / 2
        return silence != nil || (isLate && !state.isSilenceNoticed && state.rhythm.isRegular)
    }
}
