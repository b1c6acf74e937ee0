import CSimdjson
import Telemetry

/// Validates each message of a `POST /data` body and collects the readings in columns.
///
/// Names are looked up by their bytes, so a `String` is created only for the first reading of a series.
struct ReadingAssembler {
    private let body: UnsafeRawBufferPointer
    private var collector: ReadingCollector
    private var lastTime = RepeatedTime()

    init(
        body: UnsafeRawBufferPointer, receivedAt: Instant, gate: any ReadingGate, stamp: @escaping () -> Instant
    ) {
        self.body = body
        collector = ReadingCollector(byteCount: body.count, receivedAt: receivedAt, gate: gate, stamp: stamp)
    }

    consuming func finish() -> ParsedReadings { collector.finish() }

    mutating func accept(_ message: starling_json_message) {
        let index = Int(truncatingIfNeeded: message.index)
        guard message.fault == .none else {
            let fault = Fault(message.fault, at: message.fault_offset, in: body)
            return collector.reject(index, "message", reason: fault.lineDescription, of: fault.deviceOfLine)
        }
        guard message.kind == .object else {
            return collector.reject(index, "message", reason: "must be a JSON object, not \(message.kind.noun)")
        }
        let device: Int
        switch collector.devices.index(of: message.device_id) {
        case .success(let index): device = index
        case .failure(let fault): return collector.reject(index, "device_id", reason: fault.reason)
        }
        let time = lastTime.time(of: message.timestamp, receivedAt: collector.receivedAt)
        if case .bad(let fault) = time {
            if fault == .ahead { collector.gate.noteFutureTime() }
            return collector.reject(
                index, "timestamp", reason: fault.reason(of: message.timestamp), of: name(device))
        }
        if let reason = metricsFault(of: message) {
            return collector.reject(index, "metrics", reason: reason, of: name(device))
        }
        if collector.checksDevices,
            let reason = collector.gate.refusal(of: name(device), readings: Int(message.metrics_count))
        {
            let readings = Int(message.metrics_count)
            collector.noteRefusal(at: index)
            return collector.reject(index, "device_id", reason: reason, readings: readings, of: name(device))
        }
        append(UnsafeBufferPointer(start: message.metrics, count: message.metrics_count), device, time, index)
    }

    private func metricsFault(of message: starling_json_message) -> String? {
        switch message.metrics_kind {
        case .absent: "is missing: send an array of {\"type\", \"value\"}"
        case .array where message.has_too_many_metrics:
            "has more than \(STARLING_JSON_METRICS_MAX) elements: send them in more than one message"
        case .array: message.metrics_count == 0 ? "is empty: send at least one {\"type\", \"value\"}" : nil
        default: "must be an array of {\"type\", \"value\"}, not \(message.metrics_kind.noun)"
        }
    }

    private mutating func append(
        _ list: UnsafeBufferPointer<starling_json_metric>, _ device: Int, _ time: MessageTime, _ message: Int
    ) {
        let given: Instant? = if case .given(let instant) = time { instant } else { nil }
        collector.beginMessage(at: given)
        for position in list.indices {
            let item = list[position]
            guard item.kind == .object else {
                let reason = "must be an object with \"type\" and \"value\", not \(item.kind.noun)"
                collector.reject(message, "metrics[\(position)]", reason: reason, of: name(device))
                continue
            }
            if item.value.kind != .number, let (field, reason) = Self.fault(ofNumberless: item) {
                collector.reject(message, "metrics[\(position)].\(field)", reason: reason, of: name(device))
                continue
            }
            let metric: Int
            switch collector.metrics.index(of: item.type) {
            case .success(let index): metric = index
            case .failure(let fault):
                collector.reject(message, "metrics[\(position)].type", reason: fault.reason, of: name(device))
                continue
            }
            guard item.value.kind == .number, item.unit.kind != .text else {
                let series = Series(device: name(device), metric: collector.metrics.names[metric])
                append(Self.sample(item, of: series), message, position)
                continue
            }
            guard let number = collector.seriesNumber(device: device, metric: metric) else {
                let reason = collector.gate.noRoom
                collector.reject(message, "metrics[\(position)].type", reason: reason, of: name(device))
                continue
            }
            collector.append(item.value.number, to: number)
        }
    }

    /// This sender reads its answer, so a sample that cannot be stored is an error.
    private mutating func append(_ sample: Sample, _ message: Int, _ position: Int) {
        let (number, placement) = collector.placement(of: sample)
        if let number { return collector.append(placement.value, to: number) }
        let reason = placement.isStored ? collector.gate.noRoom : placement.note?.reason ?? ""
        collector.reject(message, "metrics[\(position)].type", reason: reason, of: sample.series.device)
    }

    private static func sample(_ item: starling_json_metric, of series: Series) -> Sample {
        guard item.value.kind != .number else {
            return Sample(series: series, value: item.value.number, labels: .init(unit: item.unit.string))
        }
        var sample = Sample(series: series, word: item.state.string)
        sample.isDeclaredState = true
        return sample
    }

    /// - Returns: nil if the item has a state in place of its value.
    private static func fault(ofNumberless item: starling_json_metric) -> (field: String, reason: String)? {
        switch item.value.kind {
        case .absent where item.state.kind != .absent, .null where item.state.kind != .absent:
            StateWord.isValid(item.state.string) ? nil : ("state", StateWord.rule)
        case .absent: ("value", "is missing")
        case .infinite: ("value", "must be a finite number: this one is beyond ±1.8e308")
        default: ("value", "must be a finite number, not \(item.value.kind.noun)")
        }
    }

    private func name(_ device: Int) -> DeviceID { collector.devices.names[device] }
}
