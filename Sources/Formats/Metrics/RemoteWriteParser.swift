import CSnappy
package import Telemetry

/// Turns bodies of Prometheus remote write into columns of readings. A bad sample rejects only itself.
///
/// The field numbers are those of https://prometheus.io/docs/specs/prw/, versions 1.0 and 2.0.
package struct RemoteWriteParser: Sendable {
    package enum Version: Sendable { case first, second }

    private let version: Version
    private let rules: TagRules
    private let merges: MergeWatch?

    package init(_ version: Version, rules: TagRules = TagRules(), merges: MergeWatch? = nil) {
        self.merges = merges
        self.version = version
        self.rules = rules
    }

    /// The parameters are those of `ReadingParser.parse`. The batch may be empty.
    package func parse(
        _ packed: UnsafeRawBufferPointer, receivedAt: Instant, through gate: any ReadingGate = OpenGate(),
        stamp: () -> Instant
    ) throws(MetricsFault) -> ParsedReadings {
        let body = try Self.unpacked(packed)
        defer { body.deallocate() }
        let result = withoutActuallyEscaping(stamp) { stamp in
            let readings = ReadingCollector(byteCount: body.count, receivedAt: receivedAt, gate: gate, stamp: stamp)
            var request = WriteRequest(
                version: version, samples: SampleCollector(readings, rules: rules, merges: merges))
            return Result { () throws(MetricsFault) in
                try request.read(UnsafeRawBufferPointer(body))
                return request.finish()
            }
        }
        return try result.get()
    }

    private static func unpacked(_ packed: UnsafeRawBufferPointer) throws(MetricsFault) -> UnsafeMutableRawBufferPointer
    {
        let start = packed.baseAddress?.assumingMemoryBound(to: CChar.self)
        var count = 0
        guard !packed.isEmpty, snappy_uncompressed_length(start, packed.count, &count) == SNAPPY_OK else {
            throw .notSnappy
        }
        // A few bytes can announce any length, so the body is validated before it gets memory.
        guard snappy_validate_compressed_buffer(start, packed.count) == SNAPPY_OK else { throw .notSnappy }
        guard count <= LineLimits.bodyBytesMax else { throw .tooLarge }
        let body = UnsafeMutableRawBufferPointer.allocate(byteCount: count, alignment: 1)
        let target = body.baseAddress?.assumingMemoryBound(to: CChar.self)
        guard snappy_uncompress(start, packed.count, target, &count) == SNAPPY_OK else {
            body.deallocate()
            throw .notSnappy
        }
        return body
    }
}

/// The state of reading one request.
private struct WriteRequest {
    let version: RemoteWriteParser.Version
    var samples: SampleCollector
    /// Version 2.0 lists each text once, and its labels are indices into that list.
    var symbols: [UnsafeRawBufferPointer] = []
    var down: Set<DeviceID> = []

    /// The NaN with which Prometheus marks a series that has vanished.
    static let staleMarker: UInt64 = 0x7FF0_0000_0000_0002
    /// An older `up` of 0 belongs to a backlog and says nothing about the present. In microseconds.
    static let downAgeMax: Int64 = 120_000_000
    static let nativeHistogram = "is a native histogram: send its sum and count through a recording rule"
    static let deviceLabels = ["device_id", "instance", "job"]
    /// Starling's own export. Taking it back would make new series of every series, without end.
    static let ownNames = ["starling_reading", "starling_anomaly_score"]
    /// Prometheus writes these with the labels of a target, also of one that is down.
    static let alertNames = ["ALERTS", "ALERTS_FOR_STATE"]

    mutating func read(_ body: UnsafeRawBufferPointer) throws(MetricsFault) {
        var fields = ProtobufReader(body)
        while version == .second, let field = try fields.next() {
            if case (4, .bytes(let symbol)) = field { symbols.append(symbol) }
            guard symbols.count <= LineLimits.readingsMax else { throw .tooLarge }
        }
        fields = ProtobufReader(body)
        var index = 0
        while let field = try fields.next() {
            guard field.number == (version == .first ? 1 : 5), case .bytes(let series) = field.value else { continue }
            try read(series: series, index: index)
            index += 1
        }
    }

    private mutating func read(series: UnsafeRawBufferPointer, index: Int) throws(MetricsFault) {
        let labels = try labels(of: series)
        let name = labels["__name__"] ?? ""
        let device = Self.deviceLabels.lazy.compactMap { labels[$0] }.first ?? "prometheus"
        let rule = Self.rule(dropping: name, labels)
        samples.sender = labels.filter { $0.key == "job" }
        var target: SampleCollector.Target?
        var fields = ProtobufReader(series)
        while let field = try fields.next() {
            if field.number == (version == .first ? 4 : 3) {
                samples.drop(name, because: Self.nativeHistogram, of: device, as: .unread)
            }
            guard case (2, .bytes(let sample)) = field else { continue }
            let (value, time) = try Self.sample(sample)
            let isDown = name == "up" && value == 0
            if isDown { noteDown(device, at: time) }
            // A summary reports NaN while it has no observations.
            let isBlank = value.bitPattern == Self.staleMarker || (value.isNaN && labels["quantile"] != nil)
            if let reason = rule ?? (isDown ? "says that the target is down" : isBlank ? "has no value" : nil) {
                samples.drop(name, because: reason, of: device)
                continue
            }
            if target == nil {
                target = try samples.target(device: device, family: name, tags: Self.tags(among: labels))
            }
            if let target { try samples.add(value, at: time, to: target, index: index) }
        }
    }

    private static func rule(dropping name: String, _ labels: [String: String]) -> String? {
        if name.hasPrefix("scrape_") || alertNames.contains(name) {
            return "comes from Prometheus, not from the target"
        }
        if name.hasSuffix("_bucket"), labels["le"] != nil { return "is a bucket of a histogram" }
        return ownNames.contains(name) ? "is Starling's own export" : nil
    }

    private static func tags(among labels: [String: String]) -> [SeriesTag] {
        labels.filter { !$0.key.hasPrefix("__") && !deviceLabels.contains($0.key) }
            .map { SeriesTag(name: $0.key, value: $0.value) }
    }

    private mutating func noteDown(_ name: String, at time: Instant) {
        guard samples.readings.receivedAt.microseconds(since: time) <= Self.downAgeMax, let device = DeviceID(name),
            samples.readings.gate.refusal(of: device, readings: 0) == nil
        else { return }
        down.insert(device)
    }

    /// A label with an empty value is absent, as in Prometheus.
    private mutating func labels(of series: UnsafeRawBufferPointer) throws(MetricsFault) -> [String: String] {
        var labels: [String: String] = [:]
        var texts: [UnsafeRawBufferPointer] = []
        var fields = ProtobufReader(series)
        while let field = try fields.next() {
            switch field {
            case (1, .bytes(let label)) where version == .first: texts += try Self.nameAndValue(of: label)
            case (1, .varint(let reference)): texts.append(try symbol(reference))
            case (1, .bytes(let packed)):
                var references = ProtobufReader(packed)
                while !references.isAtEnd, texts.count <= LineLimits.fieldsMax {
                    texts.append(try symbol(references.varint()))
                }
            default: break
            }
            guard texts.count <= LineLimits.fieldsMax else { throw .tooLarge }
        }
        guard texts.count.isMultiple(of: 2) else { throw .damaged }
        try samples.charge(bytes: texts.reduce(0) { $0 + $1.count })
        for index in stride(from: 0, to: texts.count, by: 2) where !texts[index + 1].isEmpty {
            labels[String(decoding: texts[index], as: UTF8.self)] = String(decoding: texts[index + 1], as: UTF8.self)
        }
        return labels
    }

    private func symbol(_ reference: UInt64) throws(MetricsFault) -> UnsafeRawBufferPointer {
        guard reference < symbols.count else { throw .damaged }
        return symbols[Int(reference)]
    }

    private static func nameAndValue(of label: UnsafeRawBufferPointer) throws(MetricsFault) -> [UnsafeRawBufferPointer]
    {
        var pair = [UnsafeRawBufferPointer](repeating: .init(start: nil, count: 0), count: 2)
        var fields = ProtobufReader(label)
        while let field = try fields.next() {
            if field.number <= 2, case .bytes(let text) = field.value { pair[Int(field.number) - 1] = text }
        }
        return pair
    }

    private static func sample(_ bytes: UnsafeRawBufferPointer) throws(MetricsFault) -> (Double, Instant) {
        var (value, milliseconds) = (0.0, Int64(0))
        var fields = ProtobufReader(bytes)
        while let field = try fields.next() {
            if case (1, .fixed64(let bits)) = field { value = Double(bitPattern: bits) }
            if case (2, .varint(let bits)) = field { milliseconds = Int64(bitPattern: bits) }
        }
        return (value, Instant(microseconds: min(max(0, milliseconds), .max / 1_000) * 1_000))
    }

    /// A device with readings in the same request may have recovered, and the next failed scrape reports it again.
    func finish() -> ParsedReadings {
        var parsed = samples.finish()
        parsed.offline = down.isEmpty ? [] : down.subtracting(parsed.batch.series.lazy.map(\.device)).sorted()
        return parsed
    }
}
