package import Telemetry

/// What one node has found of a step back of the store.
package struct StepBack: Hashable, Sendable {
    /// The store has all that was written until then. It is `epoch` if the store has no mark of this node.
    package var from: Instant
    /// When the node last found something missing.
    package var to: Instant
    /// The step happened between these two times. The other fields may include earlier steps that are still being told.
    package var after: Instant
    package var noticed: Instant
    /// The readings that the node's log could not replace.
    package var lost: UInt64 = 0
    package var hasRepeatedDeletions = false

    package init(after: Instant, noticed: Instant) {
        (from, to, self.after, self.noticed) = (after, noticed, after, noticed)
    }

    package func encode(into writer: inout ByteWriter) {
        for time in [from, to, after, noticed] { writer.write(time.microseconds) }
        writer.write(lost)
        writer.writeVarint(hasRepeatedDeletions ? 1 : 0)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        (from, to) = try (Instant(microseconds: reader.readInt64()), Instant(microseconds: reader.readInt64()))
        (after, noticed) = try (Instant(microseconds: reader.readInt64()), Instant(microseconds: reader.readInt64()))
        (lost, hasRepeatedDeletions) = try (reader.readUInt64(), reader.readVarint() > 0)
    }
}
