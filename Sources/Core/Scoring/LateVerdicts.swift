import Detection
import Ports
import Telemetry

/// Judges late readings by their neighbours in the upload, where one reading alone shows no fault. It is neither stored nor
/// handed over.
struct LateVerdicts: Hashable, Sendable {
    private struct State: Hashable, Sendable {
        let value: Double
        let time: Instant
        let stay: StateWatch.LateStay
    }

    private var replay: DetectorReplay?
    private var last: State?
    private var receivedAt = Instant.epoch

    func isOver(at time: Instant) -> Bool { time.microseconds(since: receivedAt).magnitude >= SeriesPast.keptFor }

    /// - Returns: nil unless a rule finds a fault.
    mutating func judge(_ reading: ReadingArrival, by detector: Detector, beside live: DetectorState) -> Verdict? {
        receivedAt = reading.receivedAt
        replay = replay ?? DetectorReplay(of: live, from: reading.value, at: reading.time)
        guard let found = replay?.assess(reading.value, at: reading.time, by: detector, beside: live), !found.isError,
            found.reason != nil
        else { return nil }
        return Model.detector(detector).verdict(found, isLate: true)
    }

    mutating func judge(state reading: ReadingArrival, in watch: inout StateWatch) -> Verdict {
        let pause = last.map { reading.time.microseconds(since: $0.time).magnitude } ?? .max
        let neighbour = pause <= AnomalyEpisode.gapMax ? last : nil
        if let neighbour, neighbour.stay.isCounted { watch.spend(Int64(pause), in: neighbour.value) }
        let stay =
            neighbour.flatMap { $0.value == reading.value ? $0.stay : nil }
            ?? watch.enter(late: reading.value, at: reading.time)
        (last, receivedAt) = (State(value: reading.value, time: reading.time, stay: stay), reading.receivedAt)
        return StateWatch.verdict(on: reading.value, isRare: stay.isRare, isLate: true)
    }
}
