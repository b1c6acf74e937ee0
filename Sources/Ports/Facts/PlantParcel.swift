package import Telemetry

/// Facts and changes on their way to or from a store, a disk or a peer. Parcels can be merged in any order.
package struct PlantParcel: Sendable {
    package var facts: [Fact]
    package var changes: [PlantChange]
    /// The `PlantHead.sequence` up to which the sender has read the store.
    package var sequence: Int64 = 0

    private static let countMax = 8_000_000
    private static let textBytesMax = 8 << 20

    package init(_ facts: [Fact] = [], changes: [PlantChange] = []) { (self.facts, self.changes) = (facts, changes) }

    package var isEmpty: Bool { facts.isEmpty && changes.isEmpty }

    package func encode(into writer: inout ByteWriter) {
        func write(_ key: FactKey, _ value: FactValue) {
            for text in key.texts { writer.write(string: text) }
            writer.write(string: value.text)
        }
        writer.write(sequence)
        writer.writeVarint(facts.count)
        for fact in facts {
            write(fact.key, fact.value)
            writer.write(fact.version)
        }
        writer.writeVarint(changes.count)
        for change in changes {
            for number in [change.id, change.at.microseconds] { writer.write(number) }
            for text in [change.by, change.reason] { writer.write(string: text) }
            for number in [change.since.microseconds, change.undoes ?? 0] { writer.write(number) }
            writer.writeVarint(change.edits.count)
            for edit in change.edits {
                write(edit.key, edit.old)
                writer.write(string: edit.new.text)
            }
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        func count() throws(FormatError) -> Int { try reader.readCount(of: "facts", max: Self.countMax) }
        func text() throws(FormatError) -> String { try reader.readString("fact", utf8CountMax: Self.textBytesMax) }
        func key() throws(FormatError) -> FactKey { try FactKey(text(), text(), metric: text(), field: text()) }
        func value() throws(FormatError) -> FactValue { FactValue(unchecked: try text()) }
        func time() throws(FormatError) -> Instant { Instant(microseconds: try reader.readInt64()) }
        self.init()
        sequence = try reader.readInt64()
        for _ in 0..<(try count()) { facts.append(try Fact(key(), value(), version: reader.readInt64())) }
        for _ in 0..<(try count()) {
            var change = try PlantChange(reader.readInt64(), at: time(), by: text())
            (change.reason, change.since) = try (text(), time())
            change.undoes = [try reader.readInt64()].first { $0 != 0 }
            for _ in 0..<(try count()) { change.edits.append(try .init(key(), from: value(), to: value())) }
            changes.append(change)
        }
    }
}
