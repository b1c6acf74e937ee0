import Telemetry

/// The paths from which the `Sample.Probe` of a value within a list is made.
struct EntryPaths {
    private var identity: [String]
    private var marks: [(path: [String], isShared: Bool, detail: String?)] = []
    private var portCounts: [String: Int] = [:]
    private var (isLabelled, isFirm) = (true, true)
    private var (named, unshifted): ([String]?, [String]?) = (nil, nil)
    private var column: (order: Sample.Probe.Order, first: [String], last: [String]?)?
    /// The keys that lead from the entry to the value.
    private var keys: [String] = []

    /// For a list that is within no other.
    init(list: [String]) { identity = list }

    func inside(_ key: String) -> EntryPaths {
        var inner = self
        inner.keys.append(key)
        return inner
    }

    /// The paths of an entry of the list that these paths lead to.
    func entry(_ own: ListEntries.Identity) -> EntryPaths {
        var entry = EntryPaths(list: identity + keys + [own.text])
        let outer = marks.last { !$0.isShared }
        let inner = own.marks.isEmpty && outer != nil ? [EntryTraits.Mark(text: own.text)] : own.marks
        let list = (outer?.path ?? identity) + keys
        // The sign keeps a mark apart from an equal description.
        entry.marks = inner.map { (list + ["~\($0.text)"], $0.isShared, $0.detail ?? outer?.detail) }
        entry.portCounts = inner.last?.detail == nil ? portCounts : own.portCounts
        (entry.isLabelled, entry.isFirm) = (isLabelled && own.isLabelled, isFirm && (own.isFirm || !own.isLabelled))
        return entry
    }

    /// Adds where the entry stands among those that have the key.
    mutating func locate(_ key: String, at index: Int, of entries: ListEntries, list: [String]) {
        guard let own = entries.columns[key] else { return }
        let last = list + [entries.names?[own.last] ?? "\(own.last)"]
        let order: Sample.Probe.Order = entries.names == nil ? .positions(own.digest, shift: own.first) : .names
        column = (order, list + ["0"], index == own.first ? last : nil)
        guard entries.names == nil else { return }
        named = entries.ownNames[index].map { list + [$0] }
        if own.first > 0 { unshifted = list + ["\(index - own.first)"] }
    }

    func probe(of sender: Sender) -> Sample.Probe? {
        func metric(_ path: [String]?) -> Metric? { path.flatMap { sender.metric(at: $0 + keys) } }
        guard let own = metric(identity) else { return nil }
        var probe = Sample.Probe(metric: own, kind: isLabelled ? .labelled : .nameless)
        probe.marks = marks.compactMap { mark in
            metric(mark.path).map { .init($0, isShared: mark.isShared, detail: mark.detail) }
        }
        probe.portCounts = portCounts
        (probe.isFirm, probe.named, probe.unshifted) = (isFirm, metric(named), metric(unshifted))
        if let column, let first = metric(column.first) {
            probe.column = .init(column.order, first: first, last: metric(column.last))
        }
        return probe
    }
}
