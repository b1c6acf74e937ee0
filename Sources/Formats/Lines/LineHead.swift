import Telemetry

/// The meaning of a line's measurement and tags: its device, and the names of its fields' series.
struct LineHead {
    /// Nil if no tag names a device.
    let device: String?
    /// See `TagRules.source`.
    let source: UInt64
    let measurement: String
    /// The device that polled `device`, and under which release 0.2 stored its readings.
    let poller: (device: String, instance: SeriesName.Instance)?
    /// The domain of an entity, if Home Assistant wrote the line.
    let domain: String?
    /// Whether all heads that differ from this one only in their device's tag have the same metrics.
    let isPlain: Bool
    private let instance: SeriesName.Instance

    /// A tag without a value is dropped. Of a repeated tag, the last value counts.
    init(_ text: UnsafeRawBufferPointer, rules: TagRules) throws(LineFault) {
        guard text.count <= LineLimits.headBytesMax else { throw .longHead }
        var (name, rest) = Self.split(text, at: LineByte.comma)
        guard !name.isEmpty else { throw .noMeasurement }
        guard name.count <= LineLimits.nameBytesMax else { throw .longName }
        measurement = try Self.unescaped(name)
        var tags: [String: String] = [:]
        while let list = rest {
            let (tag, more) = Self.split(list, at: LineByte.comma)
            let (key, value) = Self.split(tag, at: LineByte.equals)
            guard !key.isEmpty, let value, Self.split(value, at: LineByte.equals).rest == nil else { throw .tag }
            if !value.isEmpty { tags[try Self.unescaped(key)] = try Self.unescaped(value) }
            rest = more
        }
        (device, instance) = rules.place(tags)
        poller = rules.poller(tags)
        domain = device == tags["entity_id"] && device != nil ? tags["domain"] : nil
        isPlain = domain == nil && !rules.mayBePolled(tags)
        source = rules.source(measurement: measurement, tags: tags)
    }

    static func name(ofField text: UnsafeRawBufferPointer) throws(LineFault) -> String {
        guard text.count <= LineLimits.nameBytesMax else { throw .longName }
        return try unescaped(text)
    }

    /// - Parameter other: An instance in place of the head's own.
    func metric(ofField field: String, in other: SeriesName.Instance? = nil) throws(LineFault) -> Metric {
        let instance = other ?? instance
        let family = field == "value" ? measurement : measurement + "_" + field
        guard let metric = SeriesName.metric(family: family, instance: instance) else { throw .control }
        return metric
    }

    /// Splits at the first unescaped separator. Without one, `rest` is nil.
    private static func split(
        _ text: UnsafeRawBufferPointer, at separator: UInt8
    ) -> (first: UnsafeRawBufferPointer, rest: UnsafeRawBufferPointer?) {
        var end = 0
        while end < text.count, text[end] != separator { end += text[end] == LineByte.backslash ? 2 : 1 }
        guard end < text.count else { return (text, nil) }
        return (.init(rebasing: text[..<end]), .init(rebasing: text[(end + 1)...]))
    }

    private static let escapable = [LineByte.comma, LineByte.equals, LineByte.space, LineByte.backslash]

    /// A backslash before any byte that needs no escape is ordinary text, as in `C:\data`.
    private static func unescaped(_ text: UnsafeRawBufferPointer) throws(LineFault) -> String {
        let plain = withUnsafeTemporaryAllocation(of: UInt8.self, capacity: text.count) { bytes in
            var (read, written) = (0, 0)
            while read < text.count {
                if text[read] == LineByte.backslash, read + 1 < text.count, escapable.contains(text[read + 1]) {
                    read += 1
                }
                bytes[written] = text[read]
                (read, written) = (read + 1, written + 1)
            }
            return String(validating: UnsafeBufferPointer(rebasing: bytes[..<written]), as: UTF8.self)
        }
        guard let plain else { throw .encoding }
        return plain
    }
}
