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
    /// The source that each series had last.
    private var sources: [UInt64] = []

    init(_ parser: LineParser, into collector: consuming ReadingCollector) {
        self.parser = parser
        self.collector = collector
        patternNumbers = HeadPatterns(parser.rules)
    }

    var isOverLimit: Bool {
        collector.count > LineLimits.readingsMax
            || max(patterns.count, metrics.count, sources.count, collector.devices.names.count) > LineLimits.namesMax
    }

    consuming func finish() -> ParsedReadings { collector.finish() }

    mutating func accept(_ line: LineScanner.Line) {
        let (number, name) = patternNumbers.number(of: line.head)
        if number == patterns.count { addPattern(of: line.head, hasOwnDevice: name != nil) }
        let pattern: Pattern
        switch patterns[number] {
        case .success(let known): pattern = known
        case .failure(let fault): return reject(line, fault, readings: line.fields.count, of: nil)
        }
        switch pattern.device ?? collector.devices.index(ofUTF8: name ?? line.head) {
        case .failure(let fault): reject(line, .device(fault), readings: line.fields.count, of: nil)
        case .success(let device):
            if let fault = line.fault {
                // Text that is not line protocol at all must not be blamed on the database's device.
                return reject(line, fault, of: pattern.namesDevice ? device : nil)
            }
            if !line.fields.isEmpty { append(line, pattern: number, source: pattern.source, device: device) }
        }
    }

    private mutating func append(_ line: LineScanner.Line, pattern: Int, source: UInt64, device: Int) {
        let (name, count, gate) = (collector.devices.names[device], line.fields.count, collector.gate)
        var time: Instant?
        if let timestamp = line.timestamp {
            let instant = parser.precision.instant(timestamp)
            if case .bad(let fault) = MessageTime(checking: instant, receivedAt: collector.receivedAt) {
                if fault == .ahead { gate.noteFutureTime() }
                return reject(line, fault == .early ? .early : .ahead, readings: count, of: device)
            }
            time = instant
        }
        if collector.checksDevices, let reason = gate.refusal(of: name, readings: count) {
            return collector.reject(line.index, "device_id", reason: reason, readings: count, of: name)
        }
        collector.beginMessage(at: time)
        for field in line.fields {
            switch metric(of: field.name, pattern: pattern) {
            case .failure(let fault): reject(line, fault, of: device)
            case .success(let metric):
                guard let series = collector.seriesNumber(device: device, metric: metric) else {
                    collector.reject(line.index, "series", reason: gate.noRoom, of: name)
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
            patterns.append(.success(Pattern(source: head.source, device: device, namesDevice: head.device != nil)))
        } catch {
            heads.append(nil)
            patterns.append(.failure(error))
        }
    }

    private mutating func metric(of name: UnsafeRawBufferPointer, pattern: Int) -> Result<Int, LineFault> {
        let field = fieldNames.number(of: name, hash: hash(name))
        if let known = patternsAndFields.known(pattern, field) { return metrics[known] }
        do {
            let text = try heads[pattern]?.metric(ofField: name).text ?? ""
            metrics.append(collector.metrics.index(of: text).mapError { _ in .control })
        } catch {
            metrics.append(.failure(error))
        }
        return metrics[patternsAndFields.add(pattern, field)]
    }

    /// Reports the source of a series' first line in this body, and each change of it.
    private mutating func note(_ source: UInt64, of series: Int) {
        if series == sources.count {
            sources.append(source)
        } else if exchange(&sources[series], with: source) == source {
            return
        }
        if let warning = parser.merges?.note(source, of: collector.series[series]) { collector.warn(warning) }
    }

    private mutating func reject(_ line: LineScanner.Line, _ fault: LineFault, readings: Int = 1, of device: Int?) {
        let name = device.map { collector.devices.names[$0] }
        collector.reject(line.index, fault.part, reason: fault.reason, readings: max(1, readings), of: name)
    }
}
