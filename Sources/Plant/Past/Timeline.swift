import Telemetry

/// The values that one setting has had.
struct Timeline<Value: Equatable & Sendable>: Sendable {
    /// Oldest first. The first holds from the distant past.
    private(set) var steps: [(from: Instant, value: Value)]

    init(_ first: Value) { steps = [(.distantPast, first)] }

    /// Takes the changes in the order in which they were made. One that is dated back replaces those since.
    mutating func set(_ value: Value, from time: Instant) {
        while let last = steps.last, last.from >= time { steps.removeLast() }
        if steps.last?.value != value { steps.append((time, value)) }
    }

    subscript(time: Instant) -> Value { (steps.last { $0.from <= time } ?? steps[0]).value }

    var spans: [(span: Range<Instant>, value: Value)] {
        zip(steps, steps.dropFirst().map(\.from) + [.distantFuture]).map { ($0.from..<$1, $0.value) }
    }
}
