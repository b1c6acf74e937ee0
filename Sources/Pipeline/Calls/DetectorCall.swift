package import Detection
package import Telemetry
import Transport

/// Carries a detector that was learned from the store to its series' owner.
package struct DetectorCall: Hashable, Sendable, WireValue {
    package let series: Series
    package let detector: DetectorState

    package init(_ series: Series, _ detector: DetectorState) { (self.series, self.detector) = (series, detector) }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        let bytes = detector.encoded()
        try writer.write(series)
        writer.writeVarint(bytes.count)
        writer.write(bytes: bytes)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        series = try reader.readSeries()
        let count = try reader.readCount(of: "bytes of a detector", max: DetectorState.encodedCountMax)
        guard let detector = DetectorState(decoding: try reader.readBytes(count: count)) else {
            throw .invalid(what: "detector")
        }
        self.detector = detector
    }
}
