/// What administrators have set up on the page, as the store keeps it (docs/develop/decisions/0048).
package struct StoredSetup: Hashable, Sendable {
    /// Rises with each change.
    package let revision: Int64
    package let document: String

    package init(revision: Int64, document: String) {
        self.revision = revision
        self.document = document
    }
}

package protocol SetupStore: Sendable {
    /// See `ReadingStore`.
    var isReachable: Bool { get }

    /// - Parameter known: Is returned if its revision is the stored one, which saves reading the document.
    /// - Returns: nil if nothing was ever set up.
    func setup(known: StoredSetup?) async throws(StoreError) -> StoredSetup?

    /// Replaces the set-up, unless the store holds another revision than `old`.
    /// - Parameter reason: The line for the audit log, if the change is worth one.
    /// - Returns: Whether it was replaced.
    func replace(setup old: Int64?, with new: StoredSetup, reason: String?) async throws(StoreError) -> Bool
}
