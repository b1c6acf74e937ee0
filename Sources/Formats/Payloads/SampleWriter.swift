package import Telemetry

/// Collects the samples of a source that has parsed its messages itself.
package struct SampleWriter {
    private var collector: ReadingCollector
    private var origins: [String: [DeviceID]] = [:]

    /// The parameters are those of `ReadingParser.parse`.
    package init(receivedAt: Instant, through gate: any ReadingGate, stamp: @escaping () -> Instant) {
        collector = ReadingCollector(byteCount: 0, receivedAt: receivedAt, gate: gate, stamp: stamp)
    }

    package var count: Int { collector.count }

    /// Writes the values of one message. Those without a time share one time of receipt, unless a series occurs twice.
    /// - Parameters:
    ///   - index: The place of the message that an error names.
    ///   - heard: Called with each sample that is taken, and the series that it went to.
    package mutating func write(_ values: PayloadValues, index: Int = 0, heard: (Sample, Series) -> Void = { _, _ in })
    {
        for entry in values.unstored.entries { collector.unstored.add(entry) }
        var rest = values.samples[...]
        while let device = rest.first?.series.device {
            let own = rest.prefix { $0.series.device == device }
            rest = rest.dropFirst(own.count)
            if let reason = collector.refusal(of: device, formerly: own.first?.former?.device, readings: own.count) {
                collector.noteRefusal(at: index)
                collector.reject(index, "device_id", reason: reason, readings: own.count, of: device)
                continue
            }
            if let origin = values.origin { origins[origin, default: []].append(device) }
            var time: Instant??
            for sample in own {
                guard let (series, placement) = collector.place(sample, index: index, field: "type") else { continue }
                let measured = checked(sample.time, of: placement, among: values.guessedTimes)
                if exchange(&time, with: .some(measured)) != .some(measured) { collector.beginMessage(at: measured) }
                collector.append(placement.value, to: series)
                heard(sample, placement.series)
                if let words = placement.words { endState(of: words) }
            }
        }
    }

    /// - Returns: nil for the time of receipt.
    private mutating func checked(_ time: Instant?, of placement: Placement, among guessed: Set<Instant>) -> Instant? {
        // A time that is a number is also stored as a value.
        guard let time, guessed.contains(time), Instant(epoch: placement.value) != time else { return time }
        let reading = Reading(series: placement.series, time: time, value: placement.value)
        let standing = collector.gate.standing(of: reading, receivedAt: collector.receivedAt)
        guard standing != .believable else { return time }
        let reason =
            standing == .fixed
            ? "has changed while its time stood still, so it gets the time of receipt: check the clock"
            : "comes again with an old time, and is stored only at that time: check the sensor and its clock"
        collector.unstored.add(
            Rejection(
                .warning, of: reading.series.device, field: reading.series.metric.text, reason: reason,
                sample: "\(time)"))
        return standing == .fixed ? nil : time
    }

    /// Without this reading, a word such as `error` would hold, and keep its alarm, after the sensor has recovered.
    private mutating func endState(of series: Series) {
        var sample = Sample(series: series, word: StateWord.measuring)
        sample.isDeclaredState = true
        guard case (let number?, let placement) = collector.placement(of: sample) else { return }
        collector.append(placement.value, to: number)
    }

    package mutating func reject(_ index: Int, _ field: String, reason: String, readings: Int, of device: DeviceID?) {
        collector.reject(index, field, reason: reason, readings: readings, of: device)
    }

    package consuming func finish() -> ParsedReadings {
        let origins = origins
        var parsed = collector.finish()
        parsed.origins = origins
        return parsed
    }
}
