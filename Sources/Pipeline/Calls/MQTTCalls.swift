package import Ports
package import Telemetry
import Transport

/// Reports of offline devices for their owners. The reply lists those that need no repeating.
///
/// The metrics follow the reports, if any has one.
package struct OfflineCall: Hashable, Sendable, WireValue {
    package static let reportsMax = 1_000

    package let reports: [OfflineReport]

    package init(_ reports: [OfflineReport]) {
        self.reports = reports
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.writeVarint(reports.count)
        for report in reports {
            try report.device.encode(into: &writer)
            writer.write(report.cause.rawValue)
            try report.time.encode(into: &writer)
            writer.write(optional: report.after)
        }
        guard reports.contains(where: { $0.metric != nil }) else { return }
        for report in reports { writer.write(string: report.metric?.text ?? "") }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        let ofDevices = try (0..<reader.readCount(of: "reports", max: Self.reportsMax)).map { _ throws(FormatError) in
            let device = try DeviceID(decoding: &reader)
            guard let cause = Silence.Cause(rawValue: try reader.readUInt8()) else { throw .invalid(what: "cause") }
            return OfflineReport(
                device: device, cause: cause, time: try Instant(decoding: &reader),
                after: try reader.readOptionalInstant())
        }
        let hasMetrics = !reader.isAtEnd
        reports = try ofDevices.map { report throws(FormatError) in
            let metric = hasMetrics ? Metric(try reader.readString("metric", utf8CountMax: Metric.utf8CountMax)) : nil
            return OfflineReport(
                device: report.device, cause: report.cause, time: report.time, after: report.after, metric: metric)
        }
    }
}

/// The state of a node's MQTT readers, for `GET /mqtt`.
package struct MQTTReply: Hashable, Sendable, WireValue {
    package let readers: [MQTTReaderStatus]

    /// Decoding limits, above all that a node sends.
    private static let itemsMax = 1 << 10
    private static let textBytesMax = 1 << 13

    package init(readers: [MQTTReaderStatus]) {
        self.readers = readers
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.writeVarint(readers.count)
        for one in readers {
            writer.writeVarint(one.number)
            writer.write(string: one.broker)
            try one.since.encode(into: &writer)
            for text in [one.node, one.clientID, one.state.rawValue, one.version ?? ""] { writer.write(string: text) }
            writer.writeVarint(one.troubles.count)
            for text in one.troubles { writer.write(string: text) }
            writer.writeVarint(one.filters.count)
            for filter in one.filters {
                writer.write(string: filter.text)
                writer.write(filter.isGranted)
                writer.write(string: filter.refusal ?? "")
            }
            writer.writeVarint(one.counts.count)
            for (count, value) in one.counts.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
                writer.write(string: count.rawValue)
                writer.writeVarint(value)
            }
            writer.writeVarint(one.unmapped.count)
            for row in one.unmapped {
                for text in [row.topic, row.sample, row.reason] { writer.write(string: text) }
                writer.writeVarint(row.messages)
                try row.last.encode(into: &writer)
            }
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        func text() throws(FormatError) -> String { try reader.readString("text", utf8CountMax: Self.textBytesMax) }
        func textIfAny() throws(FormatError) -> String? { [try text()].first { !$0.isEmpty } }
        func count() throws(FormatError) -> Int { try reader.readCount(of: "items", max: Self.itemsMax) }
        var readers: [MQTTReaderStatus] = []
        for _ in try 0..<count() {
            var one = try MQTTReaderStatus(number: count(), broker: text(), since: Instant(decoding: &reader))
            (one.node, one.clientID) = try (text(), text())
            guard let state = MQTTReaderStatus.State(rawValue: try text()) else { throw .invalid(what: "state") }
            (one.state, one.version) = (state, try textIfAny())
            for _ in try 0..<count() { one.troubles.append(try text()) }
            for _ in try 0..<count() {
                one.filters.append(try .init(text(), isGranted: reader.readFlag(), refusal: textIfAny()))
            }
            for _ in try 0..<count() {
                let (name, value) = try (text(), reader.readVarint())
                if let count = MQTTReaderStatus.Count(rawValue: name) { one.counts[count] = value }
            }
            for _ in try 0..<count() {
                one.unmapped.append(
                    try .init(
                        topic: text(), sample: text(), reason: text(), messages: reader.readVarint(),
                        last: Instant(decoding: &reader)))
            }
            readers.append(one)
        }
        self.readers = readers
    }
}
