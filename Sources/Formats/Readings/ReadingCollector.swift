import Telemetry

/// Collects the readings of one body in columns, and its errors, for the parser of any format.
struct ReadingCollector {
    let receivedAt: Instant
    private let stamp: () -> Instant
    let gate: any ReadingGate
    let checksDevices: Bool

    var devices: NamePool<DeviceID>
    var metrics: NamePool<Metric>
    private var pairs: PairTable

    private(set) var series: [Series] = []
    /// The last receipt timestamp assigned to each series, or `distantPast`.
    private var lastStamps: [Instant] = []
    private var seriesIndices: [UInt32] = []
    private var times: [Instant] = []
    private var values: [Double] = []
    private var messageTime: Instant?
    private var isStamped = false

    private var rejected = 0
    private var errors: [ItemError] = []
    private var rejections = RejectionList()
    private var retry: RetryPoint?
    var unstored = UnstoredList()

    init(
        byteCount: Int, receivedAt: Instant, gate: any ReadingGate, stamp: @escaping () -> Instant
    ) {
        self.gate = gate
        checksDevices = gate.checksDevices
        self.receivedAt = receivedAt
        self.stamp = stamp
        let count = min(byteCount / Self.readingByteCountUsual + 1, Self.reservedCountMax)
        devices = NamePool(reserving: count)
        metrics = NamePool(reserving: 0)
        pairs = PairTable(secret: NameHash.processSecret, reserving: count)
        series.reserveCapacity(count)
        lastStamps.reserveCapacity(count)
        seriesIndices.reserveCapacity(count)
        times.reserveCapacity(count)
        values.reserveCapacity(count)
    }

    /// The approximate size of one reading in a body, used to reserve capacity.
    private static let readingByteCountUsual = 48
    private static let reservedCountMax = 8192

    var count: Int { values.count }

    consuming func finish() -> ParsedReadings {
        let batch = ReadingBatch(
            receivedAt: receivedAt, series: Self.tight(series), seriesIndices: Self.tight(seriesIndices),
            times: Self.tight(times), values: Self.tight(values))
        var parsed = ParsedReadings(
            batch: batch, rejected: rejected, errors: errors, rejections: rejections.rejections, retry: retry)
        parsed.unstored = unstored
        return parsed
    }

    /// Drops spare capacity, because a batch stays in memory until it is stored.
    private static func tight<Element>(_ column: [Element]) -> [Element] {
        let isLoose = column.capacity - column.count > max(spareCountMax, column.count / 4)
        return isLoose ? column.withUnsafeBufferPointer { Array($0) } : column
    }

    private static let spareCountMax = 64

    /// - Returns: nil for a series that the gate has no room for.
    mutating func seriesNumber(device: Int, metric: Int) -> Int? {
        if let known = pairs.known(device, metric) { return known }
        let new = Series(
            device: devices.names[device], metric: metrics.names[metric],
            hashes: (devices.hashes[device], metrics.hashes[metric]))
        guard gate.hasRoom(for: new) else { return nil }
        series.append(new)
        lastStamps.append(.distantPast)
        return pairs.add(device, metric)
    }

    /// Asks the gate where a sample goes.
    /// - Returns: No series for a sample that is not stored, or that has no room.
    mutating func placement(of sample: Sample) -> (series: Int?, placement: Placement) {
        var number: Int?
        let gate = gate
        let placement = gate.place(sample) { series in
            guard case .success(let device) = devices.index(of: series.device.text),
                case .success(let metric) = metrics.index(of: series.metric.text)
            else { return false }
            number = seriesNumber(device: device, metric: metric)
            return number != nil
        }
        if let warning = placement.note, number != nil { unstored.add(warning) }
        return (number, placement)
    }

    /// Like `placement`, but also lists or rejects a sample that goes nowhere.
    /// - Parameter field: The field that an error names.
    mutating func place(_ sample: Sample, index: Int, field: @autoclosure () -> String) -> (
        series: Int, placement: Placement
    )? {
        let (number, placement) = placement(of: sample)
        if let number { return (number, placement) }
        if let note = placement.note, !placement.isStored {
            unstored.add(note)
        } else {
            let reason = gate.noRoom
            reject(index, field(), reason: reason, of: placement.series.device)
        }
        return nil
    }

    /// Why the gate refuses a device's readings. A key that is bound to the device's former name still covers it.
    func refusal(of device: DeviceID, formerly former: DeviceID?, readings: Int) -> String? {
        guard checksDevices else { return nil }
        return gate.refusal(of: former.flatMap { gate.mayBeSentFor(device) ? nil : $0 } ?? device, readings: readings)
    }

    /// - Parameter time: The time of the readings that follow, or nil for the time of receipt.
    mutating func beginMessage(at time: Instant?) {
        (messageTime, isStamped) = (time, time == nil)
    }

    /// Takes a receipt timestamp only at a message's first reading, so a rejected message uses none.
    mutating func append(_ value: Double, to series: Int) {
        var time = messageTime ?? stamp()
        if isStamped {
            if lastStamps[series] == time { time = stamp() }
            lastStamps[series] = time
            messageTime = time
        }
        seriesIndices.append(UInt32(truncatingIfNeeded: series))
        times.append(time)
        values.append(value == 0 ? 0 : value)  // normalizes −0 to 0
    }

    /// Call this before rejecting a message that the gate has refused.
    mutating func noteRefusal(at index: Int) {
        guard let seconds = gate.waitSeconds else { return }
        if retry == nil { retry = RetryPoint(index: index, rejectedBefore: rejected, afterSeconds: seconds) }
        retry?.afterSeconds = seconds
    }

    /// Tells the operator, but not the sender.
    mutating func warn(_ warning: Rejection) {
        if !rejections.add(0, of: warning.device) { rejections.begin(warning) }
    }

    mutating func reject(
        _ index: Int, _ field: @autoclosure () -> String, reason: @autoclosure () -> String, readings: Int = 1,
        of device: DeviceID? = nil, sample: @autoclosure () -> String? = nil
    ) {
        rejected += readings
        let isListed = errors.count < ParsedReadings.errorsCountMax
        let isKnown = rejections.add(readings, of: device)
        guard isListed || !isKnown else { return }
        let error = ItemError(index: index, field: field(), reason: reason())
        if isListed { errors.append(error) }
        if !isKnown {
            let outcome: Rejection.Outcome = readings == 0 ? .warning : .refused
            rejections.begin(
                Rejection(outcome, readings, of: device, field: error.field, reason: error.reason, sample: sample()))
        }
    }
}
