import Ports
import Telemetry

@testable import MQTT

/// The strikes and notes that the charts and the monthly log show.
struct SparkplugRecord {
    private var marks: [(correction: SparkplugCorrection, round: Int)] = []
    /// For how many seconds a reader could write to the journal.
    private(set) var round = 0

    var all: [SparkplugCorrection] { marks.map(\.correction) }

    mutating func write(_ corrections: [SparkplugCorrection]) {
        round += 1
        marks += corrections.map { ($0, round) }
    }

    /// The marks on a reading, each with the round in which it was first written.
    func marks(on series: Series, at time: Instant) -> [SparkplugCorrection.Kind: Int] {
        var found: [SparkplugCorrection.Kind: Int] = [:]
        for (one, round) in marks where one.device == series.device && one.span.contains(time) {
            let entry = SparkplugJournal.entry(for: one, at: .epoch)
            guard entry.kind == .note || entry.strikes(series.metric, at: time) else { continue }
            found[one.kind] = found[one.kind] ?? round
        }
        return found
    }
}
