import Telemetry

/// The values of one line that need more than a name and a number: texts, and the lines of polled machines and of
/// Home Assistant.
struct LineValues {
    private static let ownSensor = "is a problem sensor that Starling itself has published"
    private static let attribute = "is an attribute in Home Assistant: to keep a number, give its series a role"
    private static let diagnosticClasses = ["signal_strength", "data_size", "data_rate"]

    private let head: LineHead
    private let device: DeviceID
    private(set) var values = PayloadValues()
    /// The fields that are refused.
    private(set) var faults: [LineFault] = []

    /// - Parameter withNumbers: Whether to read the fields that are no strings too.
    init(_ line: LineScanner.Line, head: LineHead, device: DeviceID, withNumbers: Bool) {
        self.head = head
        self.device = device
        let numbers = (withNumbers ? line.fields : []).compactMap { field in name(field.name).map { ($0, field.value) }
        }
        let texts = line.texts.compactMap { field in name(field.name).map { ($0, Self.unescaped(field.text)) } }
        if let domain = head.domain {
            readEntity(in: domain, numbers, texts)
        } else {
            for (field, value) in numbers { add(value, as: field) }
            for (field, text) in texts { add(text, as: field) }
        }
    }

    /// An entity's state is `value`, `state` or both. Home Assistant adds each attribute as a number, a text or both.
    private mutating func readEntity(in domain: String, _ numbers: [(String, Double)], _ texts: [(String, String)]) {
        let about = Dictionary(texts) { $1 }
        let isOwn =
            device.text.hasPrefix("starling_") || about["device_id_str"] != nil && numbers.contains { $0.0 == "alarms" }
        if domain == "binary_sensor", isOwn {
            let count = numbers.count + texts.count
            return values.unstored.add(Rejection(.dropped, count, of: nil, field: device.text, reason: Self.ownSensor))
        }
        let hasValue = numbers.contains { $0.0 == "value" }
        var labels = Sample.Labels(
            device: about["friendly_name_str"], metric: about["device_class_str"],
            unit: about["unit_of_measurement_str"] ?? unit(in: domain))
        let isDiagnostic = about["device_class_str"].map(Self.diagnosticClasses.contains) == true
        labels.role = isDiagnostic ? .stored : KeyWords.role(at: [device.text])
        for (field, value) in numbers {
            add(value, as: field) { sample in
                guard field == "value" else { return sample.droppedBy = Self.attribute }
                (sample.labels, sample.isDeclaredState) = (labels, true)
                sample.word = about["state"].flatMap { StateWord.isValid($0) && (value == 0 || value == 1) ? $0 : nil }
            }
        }
        for (field, text) in texts {
            if field == "state", !hasValue {
                add(text, as: "value") { $0.labels = labels }
            } else {
                values.unstored.add(Rejection(.dropped, of: device, field: field, reason: Self.attribute))
            }
        }
    }

    /// Home Assistant names the measurement after the unit, or else after the entity or its domain.
    private func unit(in domain: String) -> String? {
        let name = head.measurement
        return name == "state" || name == domain || name.hasPrefix(domain + ".") || name.hasPrefix(domain + "__")
            ? nil : name
    }

    private mutating func add(_ value: Double, as field: String, _ describe: (inout Sample) -> Void = { _ in }) {
        guard value.isFinite else { return faults.append(.value) }
        add(.number(value, unit: nil), nil, as: field, describe)
    }

    private mutating func add(_ text: String, as field: String, _ describe: (inout Sample) -> Void = { _ in }) {
        add(ValueText(text, key: field), text, as: field, describe)
    }

    private mutating func add(_ value: ValueText, _ text: String?, as field: String, _ describe: (inout Sample) -> Void)
    {
        do {
            let series = Series(device: device, metric: try head.metric(ofField: field))
            guard var sample = value.sample(of: series, at: nil) else {
                if let left = value.rejection(of: series, sample: text) { values.unstored.add(left) }
                return
            }
            if let poller = head.poller, let former = DeviceID(poller.device) {
                sample.former = Series(device: former, metric: try head.metric(ofField: field, in: poller.instance))
            }
            describe(&sample)
            values.samples.append(sample)
        } catch {
            faults.append(error)
        }
    }

    private mutating func name(_ text: UnsafeRawBufferPointer) -> String? {
        do { return try LineHead.name(ofField: text) } catch { faults.append(error) }
        return nil
    }

    /// Within a string, a backslash escapes only a quote or a backslash.
    private static func unescaped(_ text: UnsafeRawBufferPointer) -> String {
        var (bytes, rest) = ([UInt8](), text[...])
        while let byte = rest.popFirst() {
            let isEscape =
                byte == LineByte.backslash && (rest.first == LineByte.quote || rest.first == LineByte.backslash)
            bytes.append(isEscape ? rest.removeFirst() : byte)
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
