import Telemetry

/// Finds the usual order of each list whose series an earlier release has filled by position. The first list that a node
/// sees may be an odd one, and would else give those series, and their limits, to the wrong entries for good.
struct ListTrials: Sendable {
    typealias Order = Sample.Probe.Order

    private struct Trial {
        var leader: Order
        var counts: [Order: Int]
        var lists = 0
        /// The series that entries have taken during the trial, and those of them that are to be given out again.
        var taken: Set<Metric> = []
        var freed: Set<Metric> = []
        /// Those of the taken series that the earlier release had filled.
        var inherited: Set<Metric> = []
    }

    private static let trialsMax = 100_000
    /// A trial ends once one order is this many lists ahead, or after that many.
    private static let end = (lead: 8, lists: 32)

    /// By the series of the first position.
    private var trials: [Series: Trial] = [:]

    func isOpen(_ list: Series) -> Bool { trials[list] != nil }

    /// - Parameter isKnown: Whether the earlier release may have seen that order.
    mutating func open(_ list: Series, leader: Order, isKnown: Bool) {
        if trials.count < Self.trialsMax { trials[list] = Trial(leader: leader, counts: [leader: isKnown ? 1 : 0]) }
    }

    /// Another order than the leading one counts only if the earlier release may have seen it.
    /// - Parameters:
    ///   - last: The metric of the list's last entry.
    ///   - isUntaken: Whether that has readings, but no entry yet.
    mutating func count(_ order: Order, of list: Series, last: Metric, isUntaken: Bool) {
        guard var trial = trials.removeValue(forKey: list) else { return }
        let leading = trial.counts[trial.leader] ?? 0
        let second = trial.counts.filter { $0.key != trial.leader }.values.max() ?? 0
        guard trial.lists < Self.end.lists, leading - second < Self.end.lead else { return }
        trial.lists += 1
        let isKnown = isUntaken || trial.inherited.contains(last) || order == .names && !trial.inherited.isEmpty
        if isKnown || order == trial.leader { trial.counts[order, default: 0] += 1 }
        if order != trial.leader, trial.counts[order] ?? 0 > leading {
            (trial.leader, trial.freed) = (order, trial.taken)
        }
        trials[list] = trial
    }

    func isDisputed(_ list: Series) -> Bool { trials[list]?.counts.count ?? 0 > 1 }

    func isLeading(_ order: Order, in list: Series) -> Bool { trials[list]?.leader == order }

    func isFreed(_ metric: Metric, in list: Series) -> Bool { trials[list]?.freed.contains(metric) == true }

    mutating func take(_ metric: Metric, in list: Series, isInherited: Bool) {
        if isInherited { trials[list]?.inherited.insert(metric) }
        trials[list]?.taken.insert(metric)
        trials[list]?.freed.remove(metric)
    }
}
