import Telemetry

/// Validates scanned lines and collects their readings.
///
/// Heads and field names are looked up by their bytes, so only the first line of a pattern in a body is taken apart.
struct LineAssembler {
    /// What all heads of one pattern share.
    private struct Pattern {
        let source: UInt64
        /// The device, unless each head names its own.
        let device: Result<Int, NameFault>?
        let namesDevice: Bool
        let isPlain: Bool
    }

    private let parser: LineParser
    private var collector: ReadingCollector
    private let hash = NameHash(secret: NameHash.processSecret)
    private var patternNumbers: HeadPatterns
    private var patterns: [Result<Pattern, LineFault>] = []
    /// The first head of each valid pattern.
    private var heads: [LineHead?] = []
    private var fieldNames = NameTable()
    private var patternsAndFields = PairTable(secret: NameHash.processSecret, reserving: 0)
    /// The metric of each pair of a pattern and a field.
    private var metrics: [Result<Int, LineFault>] = []
    /// The pair that was found last. In many bodies, all lines have one.
    private var last: (pattern: Int, field: Int, metric: Int)?
    /// The source that each series had last.
    private var sources: [UInt64] = []
    /// What the `MergeWatch` hears when the body ends.
    private var heard: [(source: UInt64, series: Int)] = []

    init(_ parser: LineParser, into collector: consuming ReadingCollector) {
        self.parser = parser
        self.collector = collector
        patternNumbers = HeadPatterns(parser.rules)
    }

    var isOverLimit: Bool {
        collector.count > LineLimits.readingsMax
            || max(
                patterns.count, metrics.count, sources.count, collector.devices.names.count,
                collector.metrics.names.count) > LineLimits.namesMax
    }

    consuming func finish() -> ParsedReadings {
        for warning in parser.merges?.note(heard, of: collector.series) ?? [] { collector.warn(warning) }
        return collector.finish()
    }

    mutating func accept(_ line: LineScanner.Line) {
        let (number, name) = patternNumbers.number(of: line.head)
        if number == patterns.count { addPattern(of: line.head, hasOwnDevice: name != nil) }
        let pattern: Pattern
        switch patterns[number] {
        case .success(let known): pattern = known
        case .failure(let fault): return reject(line, fault, readings: line.valuesCount, of: nil)
        }
        guard pattern.isPlain else { return acceptWhole(line) }
        switch pattern.device ?? collector.devices.index(ofUTF8: name ?? line.head) {
        case .failure(let fault): reject(line, .device(fault), readings: line.valuesCount, of: nil)
        case .success(let device):
            if let fault = line.fault {
                // Text that is not line protocol at all must not be blamed on the database's device.
                return reject(line, fault, readings: line.valuesCount, of: pattern.namesDevice ? device : nil)
            }
            var texts: [Sample] = []
            if !line.texts.isEmpty, let head = heads[number] {
                texts = samples(of: line, head: head, device: device, withNumbers: false)
            }
            guard begin(line, count: line.fields.count + texts.count, device: device) else { return }
            append(line, pattern: number, source: pattern.source, device: device)
            if !texts.isEmpty { append(texts, of: line, source: pattern.source) }
        }
    }

    /// Takes a line apart whose pattern does not tell its series.
    private mutating func acceptWhole(_ line: LineScanner.Line) {
        let head: LineHead
        do { head = try LineHead(line.head, rules: parser.rules) } catch {
            return reject(line, error, readings: line.valuesCount, of: nil)
        }
        switch collector.devices.index(of: head.device ?? parser.database) {
        case .failure(let fault): reject(line, .device(fault), readings: line.valuesCount, of: nil)
        case .success(let device):
            if let fault = line.fault { return reject(line, fault, readings: line.valuesCount, of: device) }
            let samples = samples(of: line, head: head, device: device, withNumbers: true)
            guard begin(line, count: samples.count, device: device, formerly: samples.first?.former?.device) else {
                return
            }
            append(samples, of: line, source: head.source)
        }
    }

    /// Notes the values that give no sample.
    private mutating func samples(of line: LineScanner.Line, head: LineHead, device: Int, withNumbers: Bool) -> [Sample]
    {
        let read = LineValues(line, head: head, device: collector.devices.names[device], withNumbers: withNumbers)
        for fault in read.faults { reject(line, fault, of: device) }
        for entry in read.values.unstored.entries { collector.unstored.add(entry) }
        return read.values.samples
    }

    /// Checks the time and the device of a line.
    /// - Returns: Whether it has readings to append.
    private mutating func begin(_ line: LineScanner.Line, count: Int, device: Int, formerly former: DeviceID? = nil)
        -> Bool
    {
        guard count > 0 else { return false }
        var time: Instant?
        if let timestamp = line.timestamp {
            let instant = parser.precision.instant(timestamp)
            if case .bad(let fault) = MessageTime(checking: instant, receivedAt: collector.receivedAt) {
                if fault == .ahead { collector.gate.noteFutureTime() }
                reject(line, fault == .early ? .early : .ahead, readings: count, of: device)
                return false
            }
            time = instant
        }
        if collector.checksDevices, case let name = collector.devices.names[device],
            let reason = collector.refusal(of: name, formerly: former, readings: count)
        {
            collector.reject(line.index, "device_id", reason: reason, readings: count, of: name)
            return false
        }
        collector.beginMessage(at: time)
        return true
    }

    private mutating func append(_ samples: [Sample], of line: LineScanner.Line, source: UInt64) {
        for sample in samples {
            guard let (series, placement) = collector.place(sample, index: line.index, field: "series") else {
                continue
            }
            // A changed unit changes the measurement of Home Assistant's lines, and has a warning of its own.
            note(source, of: series, mayWarn: placement.conversion == nil)
            collector.append(placement.value, to: series)
        }
    }

    private mutating func append(_ line: LineScanner.Line, pattern: Int, source: UInt64, device: Int) {
        for field in line.fields {
            switch field.value.isNaN ? .failure(.value) : metric(of: field.name, pattern: pattern) {
            case .failure(let fault):
                collector.reject(
                    line.index, fault.part, reason: fault.reason, of: collector.devices.names[device],
                    sample: "the field " + String(decoding: field.name, as: UTF8.self))
            case .success(let metric):
                guard let series = collector.seriesNumber(device: device, metric: metric) else {
                    let (reason, name) = (collector.gate.noRoom, collector.devices.names[device])
                    collector.reject(line.index, "series", reason: reason, of: name)
                    continue
                }
                note(source, of: series)
                collector.append(field.value, to: series)
            }
        }
    }

    private mutating func addPattern(of text: UnsafeRawBufferPointer, hasOwnDevice: Bool) {
        do {
            let head = try LineHead(text, rules: parser.rules)
            let device = hasOwnDevice ? nil : collector.devices.index(of: head.device ?? parser.database)
            heads.append(head)
            patterns.append(
                .success(
                    Pattern(source: head.source, device: device, namesDevice: head.device != nil, isPlain: head.isPlain)
                ))
        } catch {
            heads.append(nil)
            patterns.append(.failure(error))
        }
    }

    private mutating func metric(of name: UnsafeRawBufferPointer, pattern: Int) -> Result<Int, LineFault> {
        if let last, last.pattern == pattern, fieldNames.isName(last.field, equalTo: name) {
            return .success(last.metric)
        }
        let field = fieldNames.number(of: name, hash: hash(name))
        if let known = patternsAndFields.known(pattern, field) {
            if case .success(let metric) = metrics[known] { last = (pattern, field, metric) }
            return metrics[known]
        }
        do {
            let text = try heads[pattern]?.metric(ofField: LineHead.name(ofField: name)).text ?? ""
            metrics.append(collector.metrics.index(of: text).mapError { _ in .control })
        } catch {
            metrics.append(.failure(error))
        }
        return metrics[patternsAndFields.add(pattern, field)]
    }

    /// Reports the source of a series' first line in this body, and each change of it.
    private mutating func note(_ source: UInt64, of series: Int, mayWarn: Bool = true) {
        if series == sources.count {
            sources.append(source)
        } else if exchange(&sources[series], with: source) == source {
            return
        }
        if mayWarn { heard.append((source, series)) }
    }

    private mutating func reject(_ line: LineScanner.Line, _ fault: LineFault, readings: Int = 1, of device: Int?) {
        let name = device.map { collector.devices.names[$0] }
        collector.reject(line.index, fault.part, reason: fault.reason, readings: max(1, readings), of: name)
    }
}
