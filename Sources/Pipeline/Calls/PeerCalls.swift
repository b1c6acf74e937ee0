import Core
package import Detection
package import Telemetry
import Transport

/// Samples for the node that compares their group.
package struct CompareCall: Hashable, Sendable, WireValue {
    package static let samplesMax = 10_000

    package let samples: [PeerSample]

    package init(_ samples: [PeerSample]) { self.samples = samples }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.writeVarint(samples.count)
        for sample in samples {
            try writer.write(sample.series)
            try sample.time.encode(into: &writer)
            writer.write(sample.value)
            writer.write(sample.usual)
            writer.write(sample.quantum)
            writer.write(sample.standing.rawValue)
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        samples = try (0..<reader.readCount(of: "samples", max: Self.samplesMax)).map { _ throws(FormatError) in
            let (series, time) = (try reader.readSeries(), try Instant(decoding: &reader))
            let (value, usual, quantum) = (try reader.readFinite(), try reader.readRange(), try reader.readFinite())
            guard let usual, let standing = PeerSample.Standing(rawValue: try reader.readUInt8()) else {
                throw .invalid(what: "sample")
            }
            return PeerSample(series, at: time, value: value, usual: usual, quantum: quantum, standing: standing)
        }
    }
}

/// The sender's active alarms of one kind of group, or a node's news of such alarms.
package struct PeerAlarms: Hashable, Sendable, WireValue {
    package let kind: PeerGroup.Kind
    package internal(set) var alarms: [PeerAlarm]

    package init(_ kind: PeerGroup.Kind, _ alarms: [PeerAlarm]) { (self.kind, self.alarms) = (kind, alarms) }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.write(kind.rawValue)
        writer.writeVarint(alarms.count)
        for alarm in alarms {
            try writer.write(alarm.series)
            for time in [alarm.start, alarm.peak] { try time.encode(into: &writer) }
            try writer.write(optional: alarm.end) { (writer, end) throws(FormatError) in try end.encode(into: &writer) }
            writer.write(alarm.score)
            writer.write(alarm.value)
            writer.write(string: alarm.finding.reason)
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        guard let kind = PeerGroup.Kind(rawValue: try reader.readUInt8()) else { throw .invalid(what: "kind of group") }
        self.kind = kind
        alarms = try (0..<reader.readCount(of: "alarms", max: PeerWatch.alarmsMax)).map { _ throws(FormatError) in
            let series = try reader.readSeries()
            let (start, peak) = (try Instant(decoding: &reader), try Instant(decoding: &reader))
            let end = try reader.readOptional { (reader) throws(FormatError) in try Instant(decoding: &reader) }
            let (score, value) = (try reader.readFinite(), try reader.readFinite())
            guard (0...1).contains(score) else { throw .invalid(what: "score") }
            return PeerAlarm(
                series, start: start, peak: peak, end: end, score: score, value: value,
                finding: Finding(parsing: try reader.readString("reason", utf8CountMax: Verdict.reasonUTF8CountMax)))
        }
    }
}
