/// A field of OTLP: its number in Protocol Buffers and its name in JSON.
typealias OTLPField = (number: UInt64, name: String)

/// A message of OTLP in either encoding, so that one parser reads both. An absent field is nil.
protocol OTLPMessage {
    func forEach(_ field: OTLPField, _ body: (Self) throws(MetricsFault) -> Void) throws(MetricsFault)
    func text(_ field: OTLPField) throws(MetricsFault) -> String?
    func double(_ field: OTLPField) throws(MetricsFault) -> Double?
    /// An integer of any width, an enumeration or a boolean.
    func integer(_ field: OTLPField) throws(MetricsFault) -> Int64?
}

struct ProtobufMessage: OTLPMessage {
    let bytes: UnsafeRawBufferPointer

    func forEach(_ field: OTLPField, _ body: (Self) throws(MetricsFault) -> Void) throws(MetricsFault) {
        var fields = ProtobufReader(bytes)
        while let (number, value) = try fields.next() {
            if number == field.number, case .bytes(let inner) = value { try body(Self(bytes: inner)) }
        }
    }

    private func last(_ field: OTLPField) throws(MetricsFault) -> ProtobufReader.Value? {
        var (fields, found) = (ProtobufReader(bytes), ProtobufReader.Value?.none)
        while let (number, value) = try fields.next() {
            if number == field.number { found = value }
        }
        return found
    }

    func text(_ field: OTLPField) throws(MetricsFault) -> String? {
        guard case .bytes(let text) = try last(field) else { return nil }
        return String(decoding: text, as: UTF8.self)
    }

    func double(_ field: OTLPField) throws(MetricsFault) -> Double? {
        guard case .fixed64(let bits) = try last(field) else { return nil }
        return Double(bitPattern: bits)
    }

    func integer(_ field: OTLPField) throws(MetricsFault) -> Int64? {
        switch try last(field) {
        case .varint(let bits), .fixed64(let bits): Int64(bitPattern: bits)
        default: nil
        }
    }
}

/// In JSON any number may also be written as a string.
struct JSONMessage: OTLPMessage {
    let tree: JSONTree

    func forEach(_ field: OTLPField, _ body: (Self) throws(MetricsFault) -> Void) throws(MetricsFault) {
        guard let value = tree[field.name], value != .null else { return }
        for element in value.elements {
            guard case .object = element else { throw .damaged }
            try body(Self(tree: element))
        }
    }

    func text(_ field: OTLPField) -> String? { tree[field.name]?.text }

    func double(_ field: OTLPField) -> Double? {
        if case .number(let number) = tree[field.name] { return number }
        return text(field).flatMap { Double($0) }
    }

    func integer(_ field: OTLPField) -> Int64? {
        if case .boolean(let flag) = tree[field.name] { return flag ? 1 : 0 }
        return text(field).flatMap { Int64($0) } ?? double(field).flatMap { Int64(exactly: $0) }
    }
}
