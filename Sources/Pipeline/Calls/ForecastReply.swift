package import Core
package import Telemetry
import Transport

/// Asks for one page of an owner's forecasts.
package struct ForecastCall: Hashable, Sendable, WireValue {
    /// So many pages hold a forecast for each series that a node can have.
    package static let pagesMax = 1_000

    package let page: Int

    package init(page: Int) { self.page = page }

    package func encode(into writer: inout ByteWriter) { writer.writeVarint(page) }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        let page = try reader.readVarint()
        guard page < Self.pagesMax else { throw .invalid(what: "page of forecasts") }
        self.page = Int(page)
    }
}

/// The forecasts of an owner, for the node that sends alerts. A full page is followed by another.
package struct ForecastReply: Hashable, Sendable, WireValue {
    package static let countMax = 10_000

    package internal(set) var forecasts: [Forecast]

    package init(_ forecasts: [Forecast]) { self.forecasts = forecasts }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.writeVarint(forecasts.count)
        for one in forecasts {
            try writer.write(one.series)
            try one.time.encode(into: &writer)
            writer.write(one.level)
            writer.write(string: one.finding.reason)
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        forecasts = try (0..<reader.readCount(of: "forecasts", max: Self.countMax)).map { _ throws(FormatError) in
            Forecast(
                series: try reader.readSeries(), time: try Instant(decoding: &reader), level: try reader.readFinite(),
                finding: Finding(parsing: try reader.readString("reason", utf8CountMax: Verdict.reasonUTF8CountMax)))
        }
    }
}
