import Detection
import Ports
import Telemetry

/// Orders the values of a series that share a time, for which the store keeps no order.
///
/// The one that the owner has seen hold comes last. If nobody has seen their order, one that breaks a limit does.
struct Ties: Hashable, Sendable {
    private static let heldMax = 64

    private var held: [ReadingChoice.Key] = []

    mutating func note(_ value: Double, holdingAt time: Instant) {
        held = held.filter { $0.time != time }.suffix(Self.heldMax - 1) + [ReadingChoice.Key(time: time, value: value)]
    }

    func ordered(_ points: [HistoryPoint], _ known: [AlarmLimit]) -> [HistoryPoint] {
        func rank(_ point: HistoryPoint) -> Int {
            let breaks = known.areBroken(by: point.value)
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

}
