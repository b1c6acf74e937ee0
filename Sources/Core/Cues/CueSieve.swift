import Detection
import Ports
import Telemetry

/// Reads a cue with what its owner knows of the series: its errors, its pace and its silences.
struct CueSieve {
    private let cue: Cue
    private let state: SeriesState?
    private let valid: ValidRange?
    private let codes: [Double]
    private let holding: Holding?
    private let isDropped: Bool

    /// A reading that a call has brought may wait so many microseconds for its slot.
    private static let judgedWithin: Int64 = 60_000_000

    init(_ cue: Cue, _ state: SeriesState?, _ models: ModelRegistry) {
        (self.cue, self.state, codes) = (cue, state, state?.detector.errorCodes ?? [])
        isDropped = models.roles.role(of: cue.series) == .dropped
        (valid, holding) = (models.roles.validRange(of: cue.series), models.roles.holding(of: cue.series))
    }

    /// A sensor's error says nothing, so the limit applies.
    func word(for value: Double) -> CueTrack.Run.Word {
        let isError = codes.contains(value) || (valid?.contains(value) == false && !StateWord.isCode(value))
        return isError ? .unknown : cue.test.isPassed(by: value).map { $0 ? .given : .failed } ?? .unknown
    }

    /// Makes the end of a track agree with the series' state.
    func align(_ track: inout CueTrack, fedAt: Moment, now: Moment, at wall: Instant) {
        guard let state, let time = state.time else { return }
        let word = word(for: state.value)
        if time.microseconds(since: wall) > Alert.aheadMax {
            // The clock has gone back since the newest reading, whose value still holds.
            track.cut(after: wall)
            if track.runs.last(where: { $0.word != .silent })?.word != word { track.add(word, at: wall) }
        } else if track.newest ?? time <= time {
            track.add(word, at: time)
        } else if state.isBehindStep || (!state.isAwaited && now.microseconds(since: fedAt) > Self.judgedWithin) {
            track.cut(after: time)
            track.add(word, at: time)
        }
        var rhythm = state.rhythm
        rhythm.holding = holding
        // A sender of changes holds its value while its device is alive.
        let repeats = holding.map { $0 != .untilChange } ?? (track.step > 0 || rhythm.isRegular)
        let waited = now.microseconds(since: state.heardAt)
        let hasEnded = isDropped || state.vigil?.struckAt == time || state.vigil?.restedAt != nil
        if hasEnded || state.isSilenceNoticed || state.vigil?.silence != nil || (repeats && waited > rhythm.silentAfter)
        {
            track.fallSilent(at: state.isAwaited ? wall : min(wall, time.advanced(byMicroseconds: waited)))
        } else if !repeats, !state.isAwaited || state.isResumed {
            track.resume()
        }
    }
}
