package import Detection
package import Ports
package import Telemetry

/// Orders the values of a series that share a time, for which the store keeps no order.
///
/// The one that the owner has seen hold comes last. If nobody has seen their order, one that breaks a limit does.
package struct Ties: Hashable, Sendable {
    private static let heldMax = 64

    private var held: [ReadingChoice.Key] = []

    mutating func note(_ value: Double, holdingAt time: Instant) {
        held = held.filter { $0.time != time }.suffix(Self.heldMax - 1) + [ReadingChoice.Key(time: time, value: value)]
    }

    func ordered(_ points: [HistoryPoint], _ known: [AlarmLimit]) -> [HistoryPoint] {
        func rank(_ point: HistoryPoint) -> Int {
            let breaks = Self.breaks(point.value, known)
            if held.contains(ReadingChoice.Key(time: point.time, value: point.value)) { return 2 }
            return !breaks ? 0 : point.result == .unscored ? 3 : 1
        }
        var (result, rest) = ([HistoryPoint](), points[...])
        while let time = rest.first?.time, case let tie = rest.prefix(while: { $0.time == time }) {
            result += tie.count == 1 ? tie : tie.sorted { rank($0) < rank($1) }[...]
            rest = rest.dropFirst(tie.count)
        }
        return result
    }

    private static func breaks(_ value: Double, _ known: [AlarmLimit]) -> Bool { known.contains { !$0.holds(value) } }

    /// Lets a value that missed the owner replace the newest one of the same time, if only it breaks a limit.
    package static func takeMissed(
        among points: [HistoryPoint], of series: Series, into slot: inout SlotCore, _ models: ModelRegistry
    ) {
        guard var open = slot.takeOpen() else { return }
        defer { slot.state = .open(open) }
        let known = models.limits.limits(of: series)
        guard let state = open.series[series], !state.verdict.isLate, !breaks(state.value, known),
            let missed = points.last(where: {
                $0.time == state.time && $0.result == .unscored && breaks($0.value, known)
            })
        else { return }
        let reading = Reading(series: series, time: missed.time, value: missed.value)
        Replacement(reading, state.verdict).apply(to: &open, &slot.faults, models)
    }
}
