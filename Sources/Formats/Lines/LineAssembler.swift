import Telemetry

/// Validates scanned lines and collects their readings.
///
/// Heads and field names are looked up by their bytes, so only the first line of a series in a body allocates.
struct LineAssembler {
    private enum Head {
        case good(LineHead, device: Int)
        case bad(LineFault)
    }

    /// Where the values of one field under one head go.
    private enum Target {
        case series(Int)
        case noRoom
        case bad(LineFault)
    }

    private let parser: LineParser
    private var collector: ReadingCollector
    private let hash = NameHash(secret: NameHash.processSecret)
    private var headTexts = NameTable()
    private var heads: [Head] = []
    private var fieldNames = NameTable()
    private var headsAndFields = PairTable(secret: NameHash.processSecret, reserving: 0)
    private var targets: [Target] = []

    init(_ parser: LineParser, into collector: consuming ReadingCollector) {
        self.parser = parser
        self.collector = collector
    }

    var isOverLimit: Bool {
        collector.count > LineLimits.readingsMax || max(heads.count, targets.count) > LineLimits.namesMax
    }

    consuming func finish() -> ParsedReadings { collector.finish() }

    mutating func accept(_ line: LineScanner.Line) {
        let number = headTexts.number(of: line.head, hash: hash(line.head))
        if number == heads.count { heads.append(newHead(line.head)) }
        switch heads[number] {
        case .bad(let fault): reject(line, fault, readings: line.fields.count, of: nil)
        case .good(let head, let device):
            if let fault = line.fault {
                // Text that is not line protocol at all must not be blamed on the database's device.
                return reject(line, fault, of: head.device == nil ? nil : device)
            }
            if !line.fields.isEmpty { append(line, head, number: number, device: device) }
        }
    }

    private mutating func append(_ line: LineScanner.Line, _ head: LineHead, number: Int, device: Int) {
        let (name, count, gate) = (collector.devices.names[device], line.fields.count, collector.gate)
        var time: Instant?
        if let timestamp = line.timestamp {
            let instant = parser.precision.instant(timestamp)
            if case .bad(let fault) = MessageTime(checking: instant, receivedAt: collector.receivedAt) {
                return reject(line, fault == .early ? .early : .ahead, readings: count, of: device)
            }
            time = instant
        }
        if let reason = gate.refusal(of: name, readings: count) {
            return collector.reject(line.index, "device_id", reason: reason, readings: count, of: name)
        }
        collector.beginMessage(at: time)
        for field in line.fields {
            switch target(of: field.name, head, number: number, device: device) {
            case .series(let series): collector.append(field.value, to: series)
            case .noRoom: collector.reject(line.index, "series", reason: gate.noRoom, of: name)
            case .bad(let fault): reject(line, fault, of: device)
            }
        }
    }

    private mutating func newHead(_ text: UnsafeRawBufferPointer) -> Head {
        do {
            let head = try LineHead(text, rules: parser.rules)
            switch collector.devices.index(of: head.device ?? parser.database) {
            case .success(let device): return .good(head, device: device)
            case .failure(let fault): return .bad(.device(fault))
            }
        } catch {
            return .bad(error)
        }
    }

    private mutating func target(of name: UnsafeRawBufferPointer, _ head: LineHead, number: Int, device: Int) -> Target
    {
        let field = fieldNames.number(of: name, hash: hash(name))
        if let known = headsAndFields.known(number, field) { return targets[known] }
        targets.append(newTarget(of: name, head, device: device))
        return targets[headsAndFields.add(number, field)]
    }

    private mutating func newTarget(of name: UnsafeRawBufferPointer, _ head: LineHead, device: Int) -> Target {
        do {
            let text = try head.metric(ofField: name).text
            guard case .success(let metric) = collector.metrics.index(of: text) else { return .bad(.control) }
            guard let number = collector.seriesNumber(device: device, metric: metric) else { return .noRoom }
            if let warning = parser.merges?.note(head.source, of: collector.series[number]) { collector.warn(warning) }
            return .series(number)
        } catch {
            return .bad(error)
        }
    }

    private mutating func reject(_ line: LineScanner.Line, _ fault: LineFault, readings: Int = 1, of device: Int?) {
        let name = device.map { collector.devices.names[$0] }
        collector.reject(line.index, fault.part, reason: fault.reason, readings: max(1, readings), of: name)
    }
}
