import Telemetry

/// Collects the readings of protocols that send labelled samples: remote write and OTLP.
struct SampleCollector {
    /// A device and a metric, checked once for all their samples.
    enum Target {
        case series(Int, DeviceID, UnitConversion?)
        case bad(field: String, reason: String, DeviceID?)
    }

    private(set) var readings: ReadingCollector
    /// The labels that name the program which sent the next samples. They become part of a name only if they are among
    /// the named tags. Otherwise two programs can fill one series, and the operator is warned.
    var sender: [String: String] = [:]
    private let namedTags: [String]
    private let merges: MergeWatch?
    /// What the `MergeWatch` hears when the body ends, and the label that the sources come from.
    private var heard: [(source: UInt64, series: Int)] = []
    private var senderLabel: String?
    private var textBytes = 0
    /// The series for which the flock has no room, as indices of device and metric. They count towards the body's limit.
    private var roomless: Set<SIMD2<Int>> = []

    /// Labels can refer to shared text, so their total has a limit of its own.
    private static let textBytesMax = 4 * LineLimits.bodyBytesMax

    init(_ readings: consuming ReadingCollector, rules: TagRules, merges: MergeWatch?) {
        self.merges = merges
        self.readings = readings
        namedTags = rules.namedTags
    }

    /// Counts text against the body's limit.
    mutating func charge(bytes: Int) throws(MetricsFault) {
        textBytes += bytes
        guard textBytes <= Self.textBytesMax else { throw .tooLarge }
    }

    /// - Parameter former: The device and the tags under which release 0.2 stored the series, if they differ.
    mutating func target(
        device: String, family: String, tags: [SeriesTag], unit: String? = nil,
        former: (device: String, tags: [SeriesTag])? = nil
    ) throws(MetricsFault) -> Target {
        let named = sender.filter { namedTags.contains($0.key) }.map { SeriesTag(name: $0.key, value: $0.value) }
        let tags = tags + named
        try charge(bytes: sender.values.reduce(0) { $0 + $1.utf8.count })
        try charge(bytes: tags.reduce(device.utf8.count + family.utf8.count) { $0 + $1.value.utf8.count + 1 })
        guard max(readings.series.count + roomless.count, readings.metrics.names.count) <= LineLimits.namesMax else {
            throw .tooLarge
        }
        let deviceIndex: Int
        switch readings.devices.index(of: device) {
        case .success(let index): deviceIndex = index
        case .failure(let fault): return .bad(field: "device", reason: fault.reason, nil)
        }
        let name = readings.devices.names[deviceIndex]
        guard let metric = SeriesName.metric(family: family, instance: .init(tags: tags, namedTags: namedTags)),
            case .success(let metricIndex) = readings.metrics.index(of: metric.text)
        else {
            let shown = ShownText.harmless(family.cut(toBytes: Metric.utf8CountMax))
            return .bad(field: "name", reason: "'\(shown)' is empty, or it or a label has a control character", name)
        }
        var sample = Sample(series: Series(device: name, metric: metric), value: 0, labels: .init(unit: unit))
        if let former, let device = DeviceID(former.device) {
            let instance = SeriesName.Instance(tags: former.tags + named, namedTags: namedTags)
            sample.former = SeriesName.metric(family: family, instance: instance).map {
                Series(device: device, metric: $0)
            }
        }
        if let reason = readings.refusal(of: name, formerly: sample.former?.device, readings: 1) {
            return .bad(field: "device", reason: reason, name)
        }
        let placed = unit == nil && former == nil ? nil : readings.placement(of: sample)
        guard let number = placed.map(\.series) ?? readings.seriesNumber(device: deviceIndex, metric: metricIndex)
        else {
            if let note = placed?.placement.note, placed?.placement.isStored == false {
                return .bad(field: "unit", reason: note.reason, name)
            }
            roomless.insert(SIMD2(deviceIndex, metricIndex))
            return .bad(field: "series", reason: readings.gate.noRoom, name)
        }
        if let (label, value) = sender.first {
            heard.append((FNV1a.hash(value), number))
            senderLabel = label
        }
        return .series(number, name, placed?.placement.conversion)
    }

    mutating func drop(
        _ name: String, because reason: String, of device: String, as outcome: Rejection.Outcome = .dropped
    ) {
        let field = name.cut(toBytes: Metric.utf8CountMax)
        readings.unstored.add(Rejection(outcome, of: DeviceID(device), field: field, reason: reason))
    }

    /// - Parameters:
    ///   - time: Nil for the time of receipt.
    ///   - index: The place in the body that an error names.
    /// - Returns: Whether the sample is accepted.
    @discardableResult
    mutating func add(_ value: Double, at time: Instant?, to target: Target, index: Int) throws(MetricsFault) -> Bool {
        guard readings.count < LineLimits.readingsMax else { throw .tooLarge }
        switch target {
        case .bad(let field, let reason, let device): reject(index, field, reason, of: device)
        case .series(let series, let device, let conversion):
            let value = conversion?(value) ?? value
            if let time, case .bad(let fault) = MessageTime(checking: time, receivedAt: readings.receivedAt) {
                if fault == .ahead { readings.gate.noteFutureTime() }
                let reason = fault == .early ? "is before 2000" : "is more than 5 minutes ahead of this node's clock"
                reject(index, "timestamp", reason + ": check the sender's clock", of: device)
            } else if !value.isFinite {
                reject(index, "value", "must be a finite number", of: device)
            } else {
                readings.beginMessage(at: time)
                readings.append(value, to: series)
                return true
            }
        }
        return false
    }

    mutating func reject(_ index: Int, _ field: String, _ reason: String, of device: DeviceID?) {
        readings.reject(index, field, reason: reason, of: device)
    }

    consuming func finish() -> ParsedReadings {
        for warning in merges?.note(heard, of: readings.series, differingIn: senderLabel) ?? [] {
            readings.warn(warning)
        }
        return readings.finish()
    }
}
