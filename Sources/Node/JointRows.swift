import Core
import Ports
import Telemetry

/// What the rows of a formula across devices need, besides the rule for one device (docs/develop/decisions/0077).
struct JointRows {
    let operands: [Series]
    let columns: [[HistoryPoint]]
    /// Those of the operands' devices.
    let silences: [Silence]

    /// A reading that follows within this part of the operands' pauses, and within so many microseconds, is of the same row.
    private static let togetherPart = 0.15
    private static let togetherMax: Int64 = 10_000_000

    func isRow(at time: Instant) -> Bool { !isCompletedLater(at: time) && !takesSilent(at: time) }

    /// After a gap, an operand seems slow for a while, and its old value would be paired just before its new one comes.
    private func isCompletedLater(at time: Instant) -> Bool {
        let around = columns.compactMap { column -> (wait: Int64, pause: Int64)? in
            let next = column.partitionPoint { $0.time < time }
            guard column.indices.contains(next), next > 0 else { return nil }
            let coming = column[next].time
            return (coming.microseconds(since: time), coming.microseconds(since: column[next - 1].time))
        }
        let pause = Double(around.map(\.pause).min() ?? 0)
        return around.contains {
            (1...Self.togetherMax).contains($0.wait) && Double($0.wait) < Self.togetherPart * pause
        }
    }

    /// No value from before a silence of its device holds through that.
    private func takesSilent(at time: Instant) -> Bool {
        silences.contains { silence in
            silence.noticed <= time && time < silence.end ?? .distantFuture
                && zip(operands, columns).contains { operand, column in
                    let next = column[column.partitionPoint { $0.time <= silence.start }...].first
                    return operand.device == silence.series.device && next?.time ?? .distantFuture > time
                }
        }
    }

    /// The results that another sensor now feeds, because a replacement was dated back or undone.
    static func refitted(since former: NameCatalogue, in names: NameCatalogue, at now: Instant) -> LateRows.Spans {
        guard former.isKnown, names.jointFormulas.count > 0, former.fittings != names.fittings else { return [:] }
        var spans = LateRows.Spans()
        for (device, formulas) in names.formulas {
            for (metric, formula) in formulas {
                let changed = formula.terms.compactMap(\.device).flatMap {
                    Set(former.fittings.takeovers(from: $0)).symmetricDifference(names.fittings.takeovers(from: $0))
                }
                guard let from = changed.map(\.at).min(), from < now else { continue }
                spans[Series(device: device, metric: metric)] = from...now
            }
        }
        return spans
    }
}
