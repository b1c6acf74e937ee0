package import Telemetry

/// Turns the metrics of OTLP/HTTP into columns of readings. A bad data point rejects only itself.
///
/// The fields are those of `opentelemetry/proto/metrics/v1/metrics.proto`.
package struct OTLPParser: Sendable {
    package enum Encoding: Hashable, Sendable { case protobuf, json }

    private let encoding: Encoding
    private let rules: TagRules
    private let rates: SumRates
    private let merges: MergeWatch?

    package init(_ encoding: Encoding, rules: TagRules = TagRules(), rates: SumRates, merges: MergeWatch? = nil) {
        self.merges = merges
        self.encoding = encoding
        self.rules = rules
        self.rates = rates
    }

    /// The parameters are those of `ReadingParser.parse`. The batch may be empty.
    package func parse(
        _ body: UnsafeRawBufferPointer, receivedAt: Instant, through gate: any ReadingGate = OpenGate(),
        stamp: () -> Instant
    ) throws(MetricsFault) -> ParsedReadings {
        guard body.count <= LineLimits.bodyBytesMax else { throw .tooLarge }
        let result = withoutActuallyEscaping(stamp) { stamp in
            let readings = ReadingCollector(byteCount: body.count, receivedAt: receivedAt, gate: gate, stamp: stamp)
            var request = ExportRequest(rates: rates, samples: SampleCollector(readings, rules: rules, merges: merges))
            return Result { () throws(MetricsFault) in
                if encoding == .protobuf {
                    try request.read(ProtobufMessage(bytes: body))
                } else {
                    let tree = try JSONTree.parsed(body).mapError { $0 == .notJSON ? MetricsFault.damaged : .tooLarge }
                        .get()
                    guard case .object = tree else { throw .damaged }
                    try request.read(JSONMessage(tree: tree))
                }
                return request.samples.finish()
            }
        }
        return try result.get()
    }
}

/// The state of reading one request.
private struct ExportRequest {
    enum Kind { case level, risingTotal, rise }

    let rates: SumRates
    var samples: SampleCollector
    /// The number of data points so far.
    var index = 0

    static let distributions: [OTLPField] = [(9, "histogram"), (10, "exponentialHistogram"), (11, "summary")]
    static let dataPoints: OTLPField = (1, "dataPoints")
    static let deltaTemporality: Int64 = 1
    /// The flag of a data point that only marks its series as stale.
    static let noRecordedValue: Int64 = 1

    mutating func read<Message: OTLPMessage>(_ request: Message) throws(MetricsFault) {
        try request.forEach((1, "resourceMetrics")) { group throws(MetricsFault) in
            var attributes: [String: String] = [:]
            try group.forEach((1, "resource")) { resource throws(MetricsFault) in
                attributes = try Self.attributes((1, "attributes"), of: resource)
            }
            let origin = OTLPOrigin(attributes)
            samples.sender = attributes.filter { $0.key == "service.name" }
            try group.forEach((2, "scopeMetrics")) { scope throws(MetricsFault) in
                try scope.forEach((2, "metrics")) { metric throws(MetricsFault) in try read(metric: metric, of: origin)
                }
            }
        }
    }

    private mutating func read(metric: some OTLPMessage, of origin: OTLPOrigin) throws(MetricsFault) {
        let name = try metric.text((1, "name")) ?? ""
        let unit = try metric.text((3, "unit")).flatMap(OTLPUnit.shown)
        try metric.forEach((5, "gauge")) { gauge throws(MetricsFault) in try read(gauge, .level, name, unit, of: origin)
        }
        try metric.forEach((7, "sum")) { sum throws(MetricsFault) in
            let isDelta = try sum.integer((2, "aggregationTemporality")) == Self.deltaTemporality
            let isRising = (try sum.integer((3, "isMonotonic")) ?? 0) != 0
            try read(sum, !isRising ? .level : isDelta ? .rise : .risingTotal, name, unit, of: origin)
        }
        for field in Self.distributions {
            try metric.forEach(field) { distribution throws(MetricsFault) in
                let (owner, shown) = (DeviceID(origin.device), name.cut(toBytes: Metric.utf8CountMax))
                let reason = "\(shown) is a histogram or summary: send gauges and sums, or drop it with a view"
                try distribution.forEach(Self.dataPoints) { _ in
                    samples.reject(index, "metric", reason, of: owner)
                    index += 1
                }
            }
        }
    }

    private mutating func read(
        _ data: some OTLPMessage, _ kind: Kind, _ name: String, _ unit: String?, of origin: OTLPOrigin
    ) throws(MetricsFault) {
        try data.forEach(Self.dataPoints) { point throws(MetricsFault) in
            defer { index += 1 }
            guard (try point.integer((8, "flags")) ?? 0) & Self.noRecordedValue == 0 else {
                return samples.drop(name, because: "has no value", of: origin.device)
            }
            var attributes = try Self.attributes((7, "attributes"), of: point)
            // A gateway names the device in each data point.
            let named = attributes.removeValue(forKey: "device.id")
            let own = attributes.map { SeriesTag(name: $0.key, value: $0.value) }
            let (device, tags) = (named ?? origin.device, own + origin.tags.filter { attributes[$0.name] == nil })
            let former = origin.former.map { (device: named ?? $0, tags: own) }
            let (fraction, whole) = (try point.double((4, "asDouble")), try point.integer((6, "asInt")))
            let value = fraction ?? whole.map { Double($0) } ?? .nan
            let start = try Self.time((2, "startTimeUnixNano"), of: point)
            let time = try Self.time((3, "timeUnixNano"), of: point)
            let sum = SumRates.Point(value: value, start: start, time: time ?? samples.readings.receivedAt)
            var reading: Double? = value
            if kind == .rise {
                reading = sum.rateSinceStart ?? .nan
            } else if kind == .risingTotal {
                let total = try samples.target(
                    device: device, family: name + "_total", tags: tags, unit: unit, former: former)
                guard try samples.add(value, at: time, to: total, index: index), case .series(let number, _, _) = total
                else { return }
                reading = rates.rate(at: sum, of: samples.readings.series[number])
            }
            guard let reading else { return }
            let target = try samples.target(
                device: device, family: name, tags: tags, unit: kind == .level ? unit : unit.map { $0 + "/s" },
                former: former)
            try samples.add(reading, at: time, to: target, index: index)
        }
    }

    private static func time(_ field: OTLPField, of point: some OTLPMessage) throws(MetricsFault) -> Instant? {
        guard let nanoseconds = try point.integer(field), nanoseconds != 0 else { return nil }
        return Instant(microseconds: nanoseconds / 1_000)
    }

    /// Lists, maps and empty texts are left out.
    private static func attributes(
        _ field: OTLPField, of message: some OTLPMessage
    ) throws(MetricsFault) -> [String: String] {
        var attributes: [String: String] = [:]
        try message.forEach(field) { pair throws(MetricsFault) in
            guard let key = try pair.text((1, "key")) else { return }
            try pair.forEach((2, "value")) { value throws(MetricsFault) in
                var text = try value.text((1, "stringValue"))
                if let flag = try value.integer((2, "boolValue")) { text = String(flag != 0) }
                if let number = try value.integer((3, "intValue")) { text = String(number) }
                if let number = try value.double((4, "doubleValue")) { text = String(number) }
                if text?.isEmpty == false { attributes[key] = text }
            }
        }
        return attributes
    }
}
