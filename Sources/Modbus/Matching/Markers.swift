/// The requests that bring a unit back in step. The answer to a marker looks like none that the unit owes, and so
/// proves that the unit has passed all earlier requests.
struct Markers: Sendable {
    struct Marker: Hashable, Sendable {
        let request: Request
        let shape: Shape
    }

    private static let mappedMax = 3
    /// So many unanswered markers show that a unit ignores them: if it has never answered one, and if it has.
    private static let ignoredMin = (unproved: 2, proved: 4)

    /// The most promising first.
    private var all: [Marker] = []
    /// Those that have ever worked. A unit may answer one marker, and ignore another.
    private(set) var proved: Set<Marker> = []

    /// Values of the map go first. The last resort is the first address of a table that the map does not use, where a
    /// refusal is as good as an answer.
    init(unit: Int, values: [MappedValue]) {
        for value in values where all.count < Self.mappedMax {
            let request = Request(unit: unit, table: value.register.table, span: value.span)
            if !all.contains(where: { $0.shape == request.shape }) {
                all.append(Marker(request: request, shape: request.shape))
            }
        }
        let used = Set(values.map(\.register.table))
        let unused = [Register.Table.discrete, .coil, .input, .holding].filter { !used.contains($0) }
        // Without a map, a request for live values may itself be for the first of those tables.
        for table in unused.prefix(values.isEmpty ? 2 : 1) {
            let request = Request(unit: unit, table: table, span: 0..<1)
            all.append(Marker(request: request, shape: Shape(function: request.function)))
        }
    }

    var isProved: Bool { !proved.isEmpty }

    /// - Returns: nil if the request itself would settle more debts.
    func best(before request: Request, _ debts: Debts) -> Marker? {
        let own = debts.reach(of: request.shape)
        return all.filter { $0.shape != request.shape && debts.reach(of: $0.shape) >= own }.max {
            debts.reach(of: $0.shape) < debts.reach(of: $1.shape)
        }
    }

    mutating func note(_ marker: Marker, hasWorked: Bool) {
        let others = all.filter { $0 != marker }
        all = hasWorked ? [marker] + others : others + [marker]
        if hasWorked { proved.insert(marker) }
    }

    func areIgnored(after count: Int, before request: Request) -> Bool {
        let usable = all.filter { $0.shape != request.shape }
        guard proved.isDisjoint(with: usable) else { return count >= Self.ignoredMin.proved }
        return count >= min(usable.count, Self.ignoredMin.unproved)
    }
}
