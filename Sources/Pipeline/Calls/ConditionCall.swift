package import Core
import Detection
import Ports
package import Telemetry
import Transport

/// Asks a node how those of these series are that it owns.
package struct ConditionCall: Hashable, Sendable, WireValue {
    static let seriesMax = 2_000

    let series: [Series]

    package init(_ series: [Series]) { self.series = series }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.writeVarint(series.count)
        for one in series { try writer.write(one) }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        series = try (0..<reader.readCount(of: "series", max: Self.seriesMax)).map { _ throws(FormatError) in
            try reader.readSeries()
        }
    }
}

package struct ConditionReply: Hashable, Sendable, WireValue {
    let conditions: [SeriesCondition]
    let isWhole: Bool

    package init(_ answer: SeriesConditions) { (conditions, isWhole) = (Array(answer.all.values), answer.isWhole) }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.write(isWhole)
        writer.writeVarint(conditions.count)
        for one in conditions {
            try writer.write(one.row.series)
            try one.row.metric.time.encode(into: &writer)
            writer.write(one.row.metric.value)
            writer.write(one.row.metric.verdict)
            writer.write(optional: one.breachedSince)
            writer.write(one.isBehind)
            writer.write(one.series.rawValue)
            writer.write(one.device.rawValue)
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        isWhole = try reader.readFlag()
        conditions = try (0..<reader.readCount(of: "conditions", max: ConditionCall.seriesMax)).map {
            _ throws(FormatError) in
            let (name, time, value) = try (reader.readSeries(), Instant(decoding: &reader), reader.readFinite())
            let row = LatestMetric(
                metric: name.metric, value: value, verdict: try reader.readVerdict(), time: time, isSilent: false)
            var one = SeriesCondition(LiveReading(device: name.device, metric: row))
            (one.breachedSince, one.isBehind) = try (reader.readOptionalInstant(), reader.readFlag())
            guard let series = SeriesCondition.Presence(rawValue: try reader.readUInt8()),
                let device = SeriesCondition.Presence(rawValue: try reader.readUInt8())
            else { throw .invalid(what: "presence") }
            (one.series, one.device) = (series, device)
            return one
        }
    }
}
