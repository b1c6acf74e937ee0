package import Telemetry
import Transport

/// A question to a source on another node, or its answer. Only the source knows what the text means.
package struct SourceCall: Hashable, Sendable, WireValue {
    private static let sourceBytesMax = 64
    private static let textBytesMax = 6 << 20

    package let source: String
    /// Empty if there is no answer.
    package let text: String

    package init(source: String, text: String) { (self.source, self.text) = (source, text) }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.write(string: source)
        writer.write(string: text)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        source = try reader.readString("source", utf8CountMax: Self.sourceBytesMax)
        text = try reader.readString("text", utf8CountMax: Self.textBytesMax)
    }
}
