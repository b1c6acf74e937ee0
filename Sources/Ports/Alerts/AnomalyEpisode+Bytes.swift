package import Telemetry

/// What all formats hold of an episode. Release 0.3 reads this layout from its file of faults.
extension AnomalyEpisode {
    /// The finding as it is stored and sent, beside `reason` and `model`.
    package var fields: [UInt8] { finding.fields(by: model) }

    package func encodeHead(into writer: inout ByteWriter) {
        for text in [id.text, kind.rawValue, series.device.text, series.metric.text] { writer.write(string: text) }
        for time in [start, peak] { writer.write(time.microseconds) }
        for number in [score, value] { writer.write(number) }
        for text in [reason, model.name] { writer.write(string: text) }
        writer.write(model.version)
    }

    package init(decodingHead reader: inout ByteReader, fields: [UInt8] = []) throws(FormatError) {
        func text() throws(FormatError) -> String { try reader.readString("text", utf8CountMax: reader.remaining) }
        func time() throws(FormatError) -> Instant { Instant(microseconds: try reader.readInt64()) }
        let id = AlertID(try text())
        guard let kind = Kind(rawValue: try text()) else { throw .invalid(what: "kind of episode") }
        try self.init(
            id: id, kind: kind, series: Series(device: DeviceID(unchecked: text()), metric: Metric(unchecked: text())),
            start: time(), peak: time(), end: nil, score: reader.readDouble(), value: reader.readDouble(),
            reason: text(), model: ModelID(name: text(), version: reader.readUInt32()), fields: fields)
    }
}
