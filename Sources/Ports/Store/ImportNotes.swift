package import Telemetry

/// What an undo may do with one part of an import. A mark is the hash of a reading.
package enum ImportNote: Hashable, Sendable {
    /// The import found these readings in the store, and added the others.
    case open(found: Set<UInt64>)
    /// The part is undone already, or its marks have made room for newer ones.
    case closed
    /// Nobody announced the part. Other imports of its time found these of its readings.
    case unknown(found: Set<UInt64>)
}

/// Remembers which readings of an import the store had before (docs/develop/decisions/0062).
package protocol ImportNotes: Sendable {
    /// A part that is still open keeps only the marks that it had, since a repeated import finds its own readings too.
    func open(_ part: String, span: ClosedRange<Instant>, found: Set<UInt64>) async throws(StoreError)

    /// - Parameter marks: Those of the part's readings.
    func note(of part: String, span: ClosedRange<Instant>, marks: Set<UInt64>) async throws(StoreError) -> ImportNote

    func close(_ part: String) async throws(StoreError)
}
