package import Telemetry

package struct LatestQuery: Hashable, Sendable {
    /// Whether to include devices that have not reported within `inactive-after`.
    package var all = false
    /// Nil for all.
    package var devices: Set<DeviceID>?
    package var metric: Metric?
    package var result: ScoreResult?
    package var limit: Int?
    /// Only devices after this one.
    package var after: DeviceID?
    /// Only series that changed at or after this time, by the nodes' clocks. Lets a client catch up after losing the
    /// live feed.
    package var since: Instant?

    package init() {}

    /// The device, if the query names exactly one.
    package var device: DeviceID? {
        get { devices?.count == 1 ? devices?.first : nil }
        set { devices = newValue.map { [$0] } }
    }

    /// The slots of `devices`.
    package var slots: [Slot]? { devices.map { Set($0.map(Slot.init(of:))).sorted() } }
}

package struct LatestAnswer: Hashable, Sendable {
    package let devices: [LatestDevice]
    /// Members that did not answer, by name.
    package let missing: [String]

    /// A stable hash of the devices' displayed data, used as the ETag. Equal answers hash equally on every node.
    package let revision: UInt64

    /// - Parameter devices: sorted bytewise by device id.
    package init(devices: [LatestDevice], missing: [String]) {
        self.devices = devices
        self.missing = missing.sorted()
        revision = devices.indices.reduce(0) { SeededGenerator.mixed($0 ^ devices[$1].digest) }
    }

    /// Merges the owners' answers. The result does not depend on how devices are distributed among owners.
    ///
    /// During a hand-over two owners may report a device; the newer row of each series wins.
    /// - Parameter limit: the query's limit, which each owner has already applied to its part.
    package init(gathering parts: [[LatestDevice]], missing: [String], limit: Int?) {
        guard parts.count != 1 else {
            self.init(devices: parts[0], missing: missing)
            return
        }
        var devices: [LatestDevice] = []
        for device in parts.flatMap(\.self).sorted(by: { $0.device < $1.device }) {
            if let last = devices.last, last.device == device.device {
                devices[devices.count - 1] = last.merged(with: device)
            } else if let limit, devices.count >= limit {
                break
            } else {
                devices.append(device)
            }
        }
        self.init(devices: devices, missing: missing)
    }

    package func only(_ wanted: Set<DeviceID>, limit: Int?) -> LatestAnswer {
        let kept = devices.filter { wanted.contains($0.device) }.prefix(max(0, limit ?? .max))
        return LatestAnswer(devices: Array(kept), missing: missing)
    }
}

package struct LatestDevice: Hashable, Sendable {
    package let device: DeviceID
    package let time: Instant
    package let isSilent: Bool
    package var metrics: [LatestMetric] { didSet { rehash() } }
    /// This device's part in `LatestAnswer.revision`. It is kept because most devices outlast many answers.
    fileprivate var digest: UInt64 = 0
    /// A hash of all fields. Comparing it is much faster than comparing `metrics`, which lies elsewhere in memory.
    package private(set) var fingerprint: UInt64 = 0

    package init(device: DeviceID, time: Instant, isSilent: Bool, metrics: [LatestMetric]) {
        self.device = device
        self.time = time
        self.isSilent = isSilent
        self.metrics = metrics
        rehash()
    }

    private mutating func rehash() {
        digest = hashed
        var hasher = Hasher()
        hasher.combine(digest)
        hasher.combine(time)
        for metric in metrics {
            hasher.combine(metric.expected)
            hasher.combine(metric.learnsUntil)
            hasher.combine(metric.verdict.reason)
        }
        fingerprint = UInt64(truncatingIfNeeded: hasher.finalize())
    }
}

package struct LatestMetric: Hashable, Sendable {
    package let metric: Metric
    package let value: Double
    package var verdict: Verdict
    package let time: Instant
    package let isSilent: Bool
    /// The finite range in which the series' next reading is expected. Nil if the series is silent or too new, its
    /// model gives no range, or the answering node has no state for it. Excluded from the answer's revision because it
    /// adds nothing about received readings.
    package var expected: ClosedRange<Double>?
    /// When a new series will have learned what is usual. Like `expected`, only its owner knows that.
    package var learnsUntil: Instant?

    package init(
        metric: Metric, value: Double, verdict: Verdict, time: Instant, isSilent: Bool,
        expected: ClosedRange<Double>? = nil, learnsUntil: Instant? = nil
    ) {
        self.metric = metric
        self.value = value
        self.verdict = verdict
        self.time = time
        self.isSilent = isSilent
        self.expected = expected
        self.learnsUntil = learnsUntil
    }
}

extension LatestDevice {
    fileprivate func merged(with other: LatestDevice) -> LatestDevice {
        var newest = Dictionary(metrics.map { ($0.metric, $0) }) { $0.newer($1) }
        newest.merge(other.metrics.map { ($0.metric, $0) }) { $0.newer($1) }
        return LatestDevice(
            device: device, time: max(time, other.time), isSilent: isSilent && other.isSilent,
            metrics: newest.values.sorted { $0.metric < $1.metric })
    }

    private var hashed: UInt64 {
        var word = DeviceHash.hash(device)
        word = SeededGenerator.mixed(word ^ (isSilent ? 1 : 0))
        for metric in metrics { word = metric.mixed(into: word) }
        return word
    }
}

extension LatestMetric {
    /// Returns the newer of two rows of a series. Ties go to the scored row, then the higher score, then the non-silent
    /// row, so the merge order does not matter.
    fileprivate func newer(_ other: LatestMetric) -> LatestMetric {
        rank < other.rank ? other : self
    }

    private var rank: (Instant, Int, Double, Int) {
        let isJudged = verdict.result == .normal || verdict.result == .anomaly
        return (time, isJudged ? 1 : 0, verdict.score, isSilent ? 0 : 1)
    }

    fileprivate func mixed(into revision: UInt64) -> UInt64 {
        var word = DeviceHash.hash(metric.text, seed: revision)
        for bits in [
            value.bitPattern, UInt64(bitPattern: time.microseconds), verdict.score.bitPattern,
            UInt64(verdict.result.rawValue) << 1 | (isSilent ? 1 : 0),
            DeviceHash.hash(verdict.model.name, seed: UInt64(verdict.model.version)),
        ] { word = SeededGenerator.mixed(word ^ bits) }
        return word
    }
}
