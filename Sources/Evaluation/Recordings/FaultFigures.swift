/// Detection counts for injected faults.
package struct FaultFigures: Hashable, Sendable {
    package struct Part: Hashable, Sendable {
        package let found: Int
        package let inserted: Int

        package init(found: Int, inserted: Int) {
            self.found = found
            self.inserted = inserted
        }
    }

    package let all: Part
    /// Only faults that were inserted at least once.
    package let kinds: [InsertedFault: Part]
    /// Nested counts: lasting faults detected, those still in alarm at the fault's end, and those whose alarm then
    /// cleared promptly.
    package let lastingFound: Int
    package let openAtEnd: Int
    package let overSoon: Int
    /// How many faults lie where the unmodified recording starts an alarm too.
    package let byChance: Int
    /// The median microseconds from the start of a found fault to its message, by kind.
    package let delays: [InsertedFault: Double]

    package init(_ outcomes: [FaultOutcome]) {
        all = Self.part(of: outcomes)
        kinds = Dictionary(grouping: outcomes, by: \.fault).mapValues(Self.part)
        byChance = outcomes.count { $0.isHitByChance }
        delays = Dictionary(grouping: outcomes, by: \.fault).compactMapValues {
            Quantile.median(of: $0.compactMap(\.delay).map(Double.init).sorted())
        }
        let lasting = outcomes.filter { $0.isFound && $0.fault.isLasting }
        lastingFound = lasting.count
        openAtEnd = lasting.count { $0.isOpenAtEnd }
        overSoon = lasting.count { $0.isOpenAtEnd && $0.isOverSoon }
    }

    private static func part(of outcomes: [FaultOutcome]) -> Part {
        Part(found: outcomes.count { $0.isFound }, inserted: outcomes.count)
    }
}
