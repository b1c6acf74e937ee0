package import Ports

/// Decides which keys are active as the key file changes. The caller passes in the file's contents at each poll.
package struct KeyChanges: Hashable, Sendable {
    package enum Finding: Hashable, Sendable {
        /// These keys replace the active ones.
        case new([KeyEntry], faults: String?)
        case same(faults: String?)
        /// The file has no valid key, so the active keys are kept.
        case unusable(String)

        /// The problem that an operator should fix, if any.
        package var complaint: String? {
            switch self {
            case .new(_, let faults), .same(let faults): faults
            case .unusable(let reason): reason
            }
        }
    }

    private var inForce: [KeyEntry]
    /// The list from the previous poll, used to confirm a file with invalid lines.
    private var doubtful: KeyList?

    package init(_ inForce: [KeyEntry]) {
        self.inForce = inForce
    }

    package mutating func look(at list: KeyList) -> Finding {
        var list = list
        list.drop("ignored: the key is short enough to be guessed") { $0.isGuessable && !inForce.contains($0) }
        guard !list.entries.isEmpty else { return .unusable(list.report ?? "there is no key in it") }
        // A partly written file ends in an invalid line, so such a file applies only once two polls agree.
        let isSettled = list.faults.isEmpty || list == doubtful
        doubtful = list
        guard isSettled, list.entries != inForce else { return .same(faults: isSettled ? list.report : nil) }
        inForce = list.entries
        return .new(list.entries, faults: list.report)
    }
}
