package import Simulation
import Telemetry

/// The times in which a device did not even try to send, as happens to the simulator on a busy machine.
///
/// A pause runs from an accepted request to the device's next one, so refusals and unanswered requests make none.
package struct Pauses {
    /// In microseconds. It is below the nodes' `--inactive-after`, because a device is heard before it has its answer.
    private static let lengthMin: Int64 = 10_000_000
    /// In microseconds. A run of the pruner may end this long after the silence that it found.
    private static let lagMax: Int64 = 10_000_000

    private var ended: [Substring: [ClosedRange<Int64>]] = [:]
    private var idleSince: [Substring: Int64] = [:]

    /// - Parameter record: of `starling simulate --record`. The newest reading so far tells when a line was written.
    package init(_ record: String) {
        var now: Int64 = 0
        for line in record.split(separator: "\n") {
            let fields = line.split(separator: "\t")
            guard fields.count > 3, let time = Int64(fields[3]) else { continue }
            now = max(now, time)
            if fields[0] == "accepted" {
                idleSince[fields[1]] = now
            } else if let start = idleSince.removeValue(forKey: fields[1]), now - start >= Self.lengthMin {
                ended[fields[1], default: []].append((start + Self.lengthMin)...(now + Self.lagMax))
            }
        }
    }

    /// Takes the device out of a row that hides it for a pause, so that only the row's token is judged.
    package func excusing(_ row: Checks.AuditRow) -> Checks.AuditRow {
        guard row.decision == "hide", let device = row.device?.text[...],
            let time = Instant(rfc3339: row.time)?.microseconds,
            time - idleSince[device, default: time] >= Self.lengthMin
                || ended[device, default: []].contains(where: { $0.contains(time) })
        else { return row }
        return Checks.AuditRow(decision: row.decision, device: nil, token: row.token, time: row.time)
    }
}
