package import Detection
package import Ports
package import Telemetry
import Transport

/// Carries a detector that was learned from the store to its series' owner.
package struct DetectorCall: Hashable, Sendable, WireValue {
    package let series: Series
    package let detector: DetectorState
    /// The newest stored reading of a formula's operand, if that is struck out. An owner of 0.3 refuses a call that has one.
    package private(set) var struck: ReadingChoice.Key?
    /// An owner of 0.3 also refuses a detector that has a diary.
    private var leavesDiaryOut = false

    package init(_ series: Series, _ detector: DetectorState, struck: ReadingChoice.Key? = nil) {
        (self.series, self.detector, self.struck) = (series, detector, struck)
    }

    /// Sends the call again without the diary if its owner cannot read it, which only one of 0.3 says. After any other
    /// failure the first call may have run, and the second would take the diary away.
    package func send<Reply>(by adopt: (DetectorCall) async throws -> Reply) async throws -> Reply {
        do {
            return try await adopt(self)
        } catch ClusterActorError.malformedCall {
            var older = self
            older.leavesDiaryOut = true
            return try await adopt(older)
        }
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        let bytes = leavesDiaryOut ? detector.encodedApart().rest : detector.encoded()
        try writer.write(series)
        writer.writeVarint(bytes.count)
        writer.write(bytes: bytes)
        guard let struck else { return }
        writer.write(struck.time.microseconds)
        writer.write(struck.value)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        series = try reader.readSeries()
        let count = try reader.readCount(of: "bytes of a detector", max: DetectorState.encodedCountMax)
        guard let detector = DetectorState(decoding: try reader.readBytes(count: count)) else {
            throw .invalid(what: "detector")
        }
        self.detector = detector
        guard !reader.isAtEnd else { return }
        struck = ReadingChoice.Key(time: Instant(microseconds: try reader.readInt64()), value: try reader.readDouble())
    }
}
