package import Core
import Ports
package import Telemetry
import Transport

/// Carries a `Retraction` to its series' owner.
package struct RetractionCall: Hashable, Sendable, WireValue {
    let retraction: Retraction

    package init(_ retraction: Retraction) { self.retraction = retraction }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        try writer.write(retraction.series)
        try retraction.through.encode(into: &writer)
        writer.write(retraction.remaining != nil)
        guard let remaining = retraction.remaining else { return }
        try remaining.time.encode(into: &writer)
        writer.write(remaining.value)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        let (series, through) = try (reader.readSeries(), Instant(decoding: &reader))
        var remaining: ReadingChoice.Key?
        if try reader.readFlag() { remaining = try .init(time: Instant(decoding: &reader), value: reader.readFinite()) }
        retraction = Retraction(of: series, through: through, remaining: remaining)
    }
}
