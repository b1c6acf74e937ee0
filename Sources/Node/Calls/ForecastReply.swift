package import Core
package import Telemetry
import Transport

/// The forecasts of an owner, for the node that sends alerts.
package struct ForecastReply: Hashable, Sendable, WireValue {
    package let forecasts: [Forecast]

    package init(_ forecasts: [Forecast]) { self.forecasts = forecasts }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.writeVarint(forecasts.count)
        for one in forecasts {
            try one.series.device.encode(into: &writer)
            writer.write(string: one.series.metric.text)
            try one.time.encode(into: &writer)
            writer.write(one.level)
            writer.write(string: one.reason)
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        forecasts = try (0..<reader.readCount(of: "forecasts", max: Forecast.countMax)).map { _ throws(FormatError) in
            let device = try DeviceID(decoding: &reader)
            let metric = Metric(try reader.readString("metric", utf8CountMax: Metric.utf8CountMax))
            let (time, level) = (try Instant(decoding: &reader), try reader.readDouble())
            guard let metric, level.isFinite else { throw .invalid(what: "forecast") }
            return Forecast(
                series: Series(device: device, metric: metric), time: time, level: level,
                reason: try reader.readString("reason", utf8CountMax: Verdict.reasonUTF8CountMax))
        }
    }
}
