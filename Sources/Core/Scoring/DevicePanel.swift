package import Detection
package import Telemetry

/// Collects the metrics that a device reports together into rows for its multivariate detector, `DeviceWatch`.
///
/// A row holds all readings with one timestamp and is scored when its last reading arrives. An incomplete row is used
/// for learning but raises no alarm. The watch is fitted to the first rows and then validated for a day, because a
/// device that drifts or follows a daily cycle looks steady for an hour and would alarm from then on. A watch that
/// fails validation is fitted again, a few times at most. After that, or if most rows are incomplete, the device is
/// monitored per series only.
///
/// The panel is part of the state of one series, its carrier, and moves with it to other owners and to the store. Only
/// the learned watch is transferred; training rows are not.
package struct DevicePanel: Hashable, Sendable {
    enum Stage: Hashable, Sendable {
        /// Collecting training rows (row-major) and their times. Next: `proving` or `apart`.
        case learning([Double], [Instant])
        /// Validating: rows are scored but alarms are suppressed. Next: `watching`, or back to `learning`.
        case proving(DeviceWatch, Proof)
        /// Goes back to `learning` if it alarms too much.
        case watching(DeviceWatch)
        /// The device gets no multivariate detection.
        case apart
    }

    struct Proof: Hashable, Sendable {
        var rows = 0
        var alarms = 0
        let since: Instant
    }

    /// Minimum length of validation, in microseconds and in rows.
    static let proofTime: Int64 = 86_400_000_000
    static let proofRows = 1_000
    /// Alarms tolerated during validation: this many, plus one per `proofRowsPerAlarm` rows.
    static let proofAlarmsMax = 2
    static let proofRowsPerAlarm = 2_000
    /// Maximum number of attempts to fit a watch.
    static let triesMax = 3
    /// A watch that alarms on more than this fraction of about the last `alarmMemory` rows is fitted again.
    static let alarmPartMax = 0.25
    static let alarmMemory = 2_000.0

    /// Learning is abandoned when the device has been silent for this many microseconds.
    static let silenceMax: Int64 = 3_600_000_000

    /// Minimum and maximum number of metrics for a device to get a panel.
    package static let metricsMin = 3
    static let metricsMax = DeviceWatch.metricsCountMax
    /// A new metric joins the panel only if it appears within this many rows.
    static let gatheringRows = 50
    /// Minimum fraction of training rows that must be complete.
    static let togetherPart = 0.5
    /// Maximum devices per slot in the learning stage, which takes tens of kilobytes each. Others wait.
    static let learningMax = 2

    package private(set) var metrics: [Metric]
    private(set) var stage: Stage
    /// The row being collected and its timestamp, which is nil between rows.
    private var row: [Double]
    private var time: Instant?
    private var triesCount = 0
    /// Fraction of recent rows that were above the alarm threshold.
    private var alarmPart = 0.0
    private var disagreement = Disagreement()
    /// Whether the watch took the last row above its threshold as the new normal.
    private var hasAdapted = false

    /// - Parameter metrics: The metrics that the device has reported so far.
    init(_ metrics: [Metric]) {
        self.metrics = metrics.sorted()
        stage = metrics.count <= Self.metricsMax ? .learning([], []) : .apart
        row = .init(repeating: .nan, count: metrics.count)
    }

    var isApart: Bool { if case .apart = stage { true } else { false } }
    var isLearning: Bool { if case .learning = stage { true } else { false } }

    /// Whether the last alarm has ended because the panel changed, and not the device.
    var hasLearnedAlarm: Bool { hasAdapted || watch == nil }

    /// Abandons learning for a device that fell silent, to make room for another.
    mutating func giveUp() {
        if isLearning { stage = .apart }
    }

    /// The watch, or nil until one has passed validation.
    package var watch: DeviceWatch? {
        guard case .watching(let watch) = stage else { return nil }
        return watch
    }

    /// Adds a metric and restarts learning, if learning has only just begun.
    mutating func add(_ metric: Metric) {
        guard case .learning(_, let times) = stage, times.count < Self.gatheringRows, !metrics.contains(metric) else {
            return
        }
        self = DevicePanel(metrics + [metric])
    }

    /// Learns again without a metric that no model judges.
    mutating func remove(_ metric: Metric) {
        guard !isApart, metrics.contains(metric) else { return }
        self = DevicePanel(metrics.filter { $0 != metric })
        if metrics.count < Self.metricsMin { stage = .apart }
    }

    /// Adds the newest reading of a series to the current row.
    /// - Returns: The finding, if the reading completes a row that raises an alarm.
    mutating func take(_ value: Double, of metric: Metric, at time: Instant) -> DeviceWatch.Finding? {
        guard !isApart, let place = metrics.firstIndex(of: metric) else { return nil }
        if let open = self.time {
            // The reading is older than the current row, so its own row can no longer be scored.
            guard time >= open else { return nil }
            if time > open { _ = close(at: open) }
        }
        self.time = time
        row[place] = value
        guard row.allSatisfy(\.isFinite) else { return nil }
        return close(at: time)
    }

    private mutating func close(at time: Instant) -> DeviceWatch.Finding? {
        let whole = row
        row = .init(repeating: .nan, count: metrics.count)
        self.time = nil
        switch stage {
        case .apart:
            return nil
        case .watching(var watch):
            stage = .apart  // keeps the arrays uniquely referenced, avoiding copy-on-write
            let found = watch.assess(whole, at: time)
            if found.raw > 1 { hasAdapted = found.isLearned }
            alarmPart += ((found.raw > 1 ? 1 : 0) - alarmPart) / Self.alarmMemory
            let outcome = disagreement.take(isAboveLine: found.raw > 1, at: time)
            stage = alarmPart > Self.alarmPartMax || outcome == .tooOften ? learningAnew() : .watching(watch)
            return outcome == .alarm ? found : nil
        case .proving(var watch, var proof):
            stage = .apart
            let found = watch.assess(whole, at: time)
            proof.rows += 1
            if found.raw > 1 { proof.alarms += 1 }
            stage = next(watch, proof, at: time)
            return nil
        case .learning(var rows, var times):
            stage = .apart
            rows += whole
            times.append(time)
            stage = times.count < DeviceWatch.rowsCount ? .learning(rows, times) : learned(rows, times)
            return nil
        }
    }

    private mutating func next(_ watch: DeviceWatch, _ proof: Proof, at time: Instant) -> Stage {
        guard proof.alarms <= Self.proofAlarmsMax + proof.rows / Self.proofRowsPerAlarm else { return learningAnew() }
        let isProven = proof.rows >= Self.proofRows && time.microseconds(since: proof.since) >= Self.proofTime
        return isProven ? .watching(watch) : .proving(watch, proof)
    }

    private mutating func learningAnew() -> Stage {
        triesCount += 1
        alarmPart = 0
        disagreement = Disagreement()
        return triesCount < Self.triesMax ? .learning([], []) : .apart
    }

    private func learned(_ rows: [Double], _ times: [Instant]) -> Stage {
        let width = metrics.count
        let complete = stride(from: 0, to: rows.count, by: width).count { start in
            rows[start..<start + width].allSatisfy(\.isFinite)
        }
        guard Double(complete) >= Self.togetherPart * Double(times.count),
            let watch = DeviceWatch(fit: rows, metrics: metrics, times: times)
        else { return .apart }
        return .proving(watch, Proof(since: times[times.count - 1]))
    }

    /// Returns the worse of the reading's own verdict and that of the row it completes. A device watch learns all its
    /// parameters from the device, so its model version is a constant of this program.
    static func verdict(_ own: Verdict, _ found: DeviceWatch.Finding?) -> Verdict {
        guard let found, found.raw > 1, own.result == .normal || own.result == .anomaly else { return own }
        let score = min(Detector.score(raw: found.raw), Detector.scoreMax)
        guard score > own.score, Detector.result(score: score) == .anomaly else { return own }
        return Verdict(result: .anomaly, score: score, model: model, isLate: own.isLate).with(found.reason?.finding)
    }

    package static let model = ModelID(name: "device-watch", version: 1)
}

// MARK: Encoding

extension DevicePanel {
    /// Maximum encoded size. The layout is the metric count, the length-prefixed names, then the watch.
    static let encodedCountMax =
        2 + Disagreement.encodedCount + metricsMax * (1 + Metric.utf8CountMax) + DeviceWatch.encodedCountMax
    /// Marks a `Disagreement` state, written once a row has exceeded the threshold. Never a valid metric count.
    private static let disagreementMark: UInt8 = 0xFB

    /// Encodes the panel. The result is empty until a watch has passed validation.
    func encoded() -> [UInt8] {
        guard let watch else { return [] }
        var bytes = disagreement == Disagreement() ? [] : [Self.disagreementMark] + disagreement.encoded()
        bytes.append(UInt8(metrics.count))
        for metric in metrics {
            let text = Array(metric.text.utf8)
            bytes.append(UInt8(text.count))
            bytes += text
        }
        return bytes + watch.encoded()
    }

    /// - Returns: nil unless the bytes are what `encoded` wrote; the device is then learned anew.
    init?(decoding bytes: ArraySlice<UInt8>) {
        var rest = bytes
        var disagreement: Disagreement?
        if rest.first == Self.disagreementMark {
            disagreement = Disagreement(decoding: rest.dropFirst().prefix(Disagreement.encodedCount))
            rest = rest.dropFirst(1 + Disagreement.encodedCount)
        }
        guard let count = rest.popFirst(), (Self.metricsMin...Self.metricsMax).contains(Int(count)) else { return nil }
        var metrics: [Metric] = []
        for _ in 0..<count {
            guard let length = rest.popFirst(), Int(length) <= rest.count,
                let text = String(validating: rest.prefix(Int(length)), as: UTF8.self), let metric = Metric(text)
            else { return nil }
            metrics.append(metric)
            rest = rest.dropFirst(Int(length))
        }
        guard zip(metrics, metrics.dropFirst()).allSatisfy({ $0 < $1 }),
            let watch = DeviceWatch(decoding: rest, metrics: metrics)
        else { return nil }
        self.init(metrics)
        self.disagreement = disagreement ?? Disagreement()
        stage = .watching(watch)
    }
}
