import Alerting
import Core
import Detection
import Ports
import Telemetry

/// Replaces the reasons that reach a sender by one that would mislead whoever reads it.
private let nonsense = "nothing heard of this metric, unconfirmed by the other metrics; its readings are deleted"

private func garbling<Item>(_ items: [Item], _ finding: WritableKeyPath<Item, Finding>) -> [Item] {
    var items = items
    for index in items.indices { items[index][keyPath: finding].reason = nonsense }
    return items
}

extension LiveReading {
    var garbled: LiveReading {
        var (row, finding) = (self, metric.verdict.finding)
        finding?.reason = nonsense
        row.metric.verdict = metric.verdict.with(finding)
        return row
    }
}

extension AlertCore.Event {
    var garbled: Self {
        switch self {
        case .heard(let episodes): return .heard(garbling(episodes, \.finding))
        case .turned(let turns): return .turned(garbling(turns, \.finding))
        case .foreseen(let all, let isWhole): return .foreseen(garbling(all, \.finding), isWhole: isWhole)
        case .compared(let alarms, let kind): return .compared(garbling(alarms, \.finding), kind)
        case .looked(var look):
            (look.episodes, look.faults) = (garbling(look.episodes, \.finding), garbling(look.faults, \.finding))
            look.followed = look.followed.mapValues { garbling($0, \.finding) }
            return .looked(look)
        default: return self
        }
    }
}
