package import Telemetry

/// What an undo may do with one part of an import. A mark is the hash of a reading.
package enum ImportNote: Hashable, Sendable {
    /// The import found these readings in the store, and added the others.
    case open(found: Set<UInt64>)
    /// The part is undone already, or its marks have made room for newer ones.
    case closed
    /// Nobody announced the part. It comes with those of its series that an import may have filled before the store kept notes,
    /// and with the time at which the store first heard of each one's device.
    case unknown(firstHeard: [Series: Instant])
}

/// One version of the note of a part.
package struct ImportRow: Hashable, Sendable {
    /// A later version has a higher id.
    package var id: Deed.ID
    package let part: String
    package let span: ClosedRange<Instant>
    /// The hashes of the part's series. A part that is undone has none.
    package var series: Set<UInt64> = []
    package var found: Set<UInt64> = []

    package init(id: Deed.ID, part: String, span: ClosedRange<Instant>) {
        (self.id, self.part, self.span) = (id, part, span)
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(string: part)
        for number in [id, span.lowerBound.microseconds, span.upperBound.microseconds] { writer.write(number) }
        for hashes in [series, found] {
            writer.writeVarint(hashes.count)
            for hash in hashes { writer.write(hash) }
        }
    }

    init(decoding reader: inout ByteReader) throws(FormatError) {
        (part, id) = try (reader.readString("part", utf8CountMax: reader.remaining), reader.readInt64())
        let (from, to) = try (Instant(microseconds: reader.readInt64()), Instant(microseconds: reader.readInt64()))
        guard from <= to else { throw .invalid(what: "span") }
        span = from...to
        for _ in 0..<(try reader.readCount(of: "series", max: reader.remaining)) {
            series.insert(try reader.readUInt64())
        }
        for _ in 0..<(try reader.readCount(of: "marks", max: reader.remaining)) {
            found.insert(try reader.readUInt64())
        }
    }
}

/// Remembers which readings of an import the store had before (docs/develop/decisions/0062).
package protocol ImportNotes: Sendable {
    /// A part that is still open keeps only the marks that it had, since a repeated import finds its own readings too.
    /// - Returns: the row as it was written.
    func put(_ row: ImportRow) async throws(StoreError) -> ImportRow

    /// Notes the marks that a part is about to add, because the store does not show them to another import yet.
    /// - Parameter erased: Gives the part's marks that a deletion covers. That ends an earlier claim of them.
    /// - Returns: Those that another part has claimed first.
    func claim(
        _ marks: [Series: Set<UInt64>], for row: ImportRow, erased: @escaping @Sendable (ReadingChoice) -> Set<UInt64>
    ) async throws(StoreError) -> Set<UInt64>

    /// The open rows within a span that found any of these marks, oldest first.
    func rows(finding marks: Set<UInt64>, within span: ClosedRange<Instant>) async throws(StoreError) -> [ImportRow]

    /// - Parameter series: The part's series with their hashes.
    func note(of part: String, span: ClosedRange<Instant>, series: [Series: UInt64]) async throws(StoreError)
        -> ImportNote
}
