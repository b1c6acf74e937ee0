import Core
import Detection
import Ports
import Telemetry

/// A reference model of a slot's state, simpler than the real code: each reading is applied once, in reply order.
///
/// Only a reading newer than the last one of its series teaches the detector, so none can teach it twice. Of the values
/// of the newest time, the one received last holds, unless it is a sensor's first error. The model moves between owners
/// along with the real state.
struct SlotReferenceModel {
    struct Expected {
        var time: Instant?
        var value = 0.0
        var verdict = Verdict.learning
        var lastHeard = Instant.epoch
        var detector = DetectorState()
        /// Whether the last late reading was a sensor's error. No other owner learns that.
        var wasLateError = false

        var age: ReadingAge? { time.map { ReadingAge(time: $0, heard: lastHeard) } }

        func yields(to reading: Reading, receivedAt: Instant) -> Bool {
            time == reading.time && lastHeard <= receivedAt
        }
    }

    private(set) var series: [Series: Expected] = [:]
    private var tombstones: [DeviceID: Instant] = [:]
    /// The verdicts returned to origins, and the calls that they answered.
    var answers = Answers()

    /// - Parameter isWaiting: whether the slot has scored nothing yet, so newer stored rows replace known state.
    mutating func warm(_ rows: [LatestRow], _ stored: [Tombstone], isWaiting: Bool) {
        for tombstone in stored { forget(tombstone.device, at: tombstone.time) }
        for row in rows {
            if let known = series[row.series] {
                guard isWaiting, known.age.map({ row.age.isNewer(than: $0) }) ?? true else { continue }
            }
            if let deleted = tombstones[row.series.device], deleted >= row.lastHeard { continue }
            let known = SeriesState(row)
            series[row.series] = Expected(
                time: known.time, value: row.value, verdict: row.verdict, lastHeard: row.lastHeard,
                detector: known.detector)
        }
    }

    /// Applies the changes that an event makes other than scoring readings.
    mutating func follow(_ event: SlotCore.Event, from state: SlotCore, taking other: SlotReferenceModel?) {
        let isWaiting = if case .warming = state.state { true } else { false }
        switch event {
        case .warmed(let rows, let tombstones):
            if state.awaitsRows { warm(rows, tombstones, isWaiting: isWaiting) }
        case .forget(let device, let time):
            // If the device reported again before the deletion arrived, drop what its deleted readings taught.
            let isNews = tombstones[device].map { $0 < time } ?? true
            forget(device, at: time)
            guard isNews else { return }
            for name in series.keys where name.device == device { series[name]?.detector = DetectorState() }
        case .bury(let tombstone): forget(tombstone.device, at: tombstone.time)
        case .pulled: if let other, isWaiting || state.series != nil { take(other, isWaiting: isWaiting) }
        default: break
        }
    }

    /// Merges another owner's model. For each series the newer state wins as a whole.
    mutating func take(_ other: SlotReferenceModel, isWaiting: Bool) {
        for (device, time) in other.tombstones { forget(device, at: time) }
        for (name, theirs) in other.series {
            if let deleted = tombstones[name.device], deleted >= theirs.lastHeard { continue }
            if let mine = series[name]?.age, let age = theirs.age {
                guard age.isNewer(than: mine) || (isWaiting && mine.time == age.time) else { continue }
            }
            series[name] = theirs
            series[name]?.wasLateError = false
        }
        answers.take(other.answers)
    }

    /// Resets the model when the slot goes cold. Only tombstones are kept.
    mutating func drop() {
        series = [:]
        answers = Answers()
    }

    mutating func forget(_ device: DeviceID, at time: Instant) {
        tombstones[device] = max(tombstones[device] ?? time, time)
        series = series.filter { $0.key.device != device || $0.value.lastHeard > time }
    }

    /// - Parameter isOvertaken: Whether a repeated reading with a later receipt has just been scored again.
    /// - Returns: the expected verdict, assuming that the reading was not scored before.
    mutating func count(_ reading: Reading, receivedAt: Instant, by model: Model?, isOvertaken: Bool = false) -> Verdict
    {
        if let deleted = tombstones[reading.series.device], receivedAt <= deleted {
            var stranger = Expected()
            return Self.judge(reading, isLate: false, by: model, &stranger)
        }
        var expected = series[reading.series] ?? Expected()
        defer { series[reading.series] = expected }
        let isLate = isNothingNew(reading, receivedAt: receivedAt)
        let isDuplicate = expected.time == reading.time && expected.value == reading.value
        expected.lastHeard = max(expected.lastHeard, receivedAt)
        var verdict = Self.judge(reading, isLate: isLate, by: model, &expected)
        guard isLate else { return verdict }
        let isError = verdict.model == Detector.errorModel && expected.detector.knowsErrors
        let isFirstError = !isDuplicate && !exchange(&expected.wasLateError, with: isError) && isError
        if expected.yields(to: reading, receivedAt: receivedAt), !isFirstError, !isOvertaken {
            verdict.isLate = false
            (expected.value, expected.verdict) = (reading.value, verdict)
        }
        return verdict
    }

    /// Whether the reading is no newer than the last, so that the detector learns nothing from it.
    func isNothingNew(_ reading: Reading, receivedAt: Instant) -> Bool {
        let age = ReadingAge(time: reading.time, heard: receivedAt)
        return series[reading.series]?.age.map { !age.isNewer(than: $0) } ?? false
    }

    /// Handles a reading that was scored before, perhaps by a state that a newer one has since replaced. Whether its
    /// verdict is cached or it is rescored as late, it teaches nothing.
    /// - Parameter mayRescore: Whether its cached verdict may be gone. It can then become the value of its time again.
    mutating func hearAgain(_ reading: Reading, at time: Instant, as actual: SeriesState?, mayRescore: Bool) {
        let name = reading.series
        if mayRescore, let actual, actual.value == reading.value,
            series[name]?.yields(to: reading, receivedAt: time) == true
        {
            series[name]?.value = actual.value
            series[name]?.verdict = actual.verdict
        }
        guard let heard = series[name]?.lastHeard, let actual, actual.lastHeard == time, time > heard else { return }
        series[name]?.lastHeard = time
    }

    private static func judge(
        _ reading: Reading, isLate: Bool, by model: Model?, _ expected: inout Expected
    ) -> Verdict {
        if expected.time == reading.time, expected.value == reading.value { return expected.verdict }
        var detector = expected.detector
        let verdict: Verdict
        if let model {
            verdict = model.verdict(
                model.assess(reading.value, at: reading.time, state: &detector), isLate: isLate)
        } else if isLate {
            verdict = detector.judgeUntrained(late: reading.value, at: reading.time)
        } else {
            verdict =
                detector.judgeUntrained(reading.value, at: reading.time, isInvalid: false, isHistory: false).verdict
        }
        guard !isLate else { return ranked(verdict, of: reading.value, by: expected.detector) }
        expected.time = reading.time
        expected.value = reading.value
        expected.verdict = verdict
        expected.detector = detector
        return verdict
    }

    /// A late reading outside all that was seen scores higher with its distance: halfway at ten usual ranges.
    private static func ranked(_ verdict: Verdict, of value: Double, by detector: DetectorState) -> Verdict {
        let widths = abs(value - detector.usualMean) / detector.usualWidth
        guard verdict.score == Detector.newsLine, widths.isFinite else { return verdict }
        let score = Detector.newsLine + (Detector.scoreMax - Detector.newsLine) * widths / (widths + 10)
        return Verdict(result: .anomaly, score: score, model: verdict.model, isLate: true).with(verdict.finding)
    }

    /// The first series whose actual state differs from the model.
    func firstDifference(from state: SlotCore) -> Series? {
        guard let actual = state.series else { return nil }
        let names = Set(series.keys).union(actual.keys).sorted()
        return names.first { name in
            guard let one = actual[name], let other = series[name] else { return true }
            return one.time != other.time || one.value != other.value || one.verdict != other.verdict
                || one.lastHeard != other.lastHeard || one.detector != other.detector
        }
    }
}
