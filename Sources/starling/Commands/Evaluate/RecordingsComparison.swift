import Evaluation
import Telemetry

/// The results of `starling evaluate --family recordings`: a node that nobody attends, one with an operator, and the
/// baselines.
struct RecordingsComparison: Encodable {
    let unattended: RecordingsReport
    let attended: RecordingsReport
    let baselines: [String: RecordingsReport]

    private enum Key: String, CodingKey { case unattended, baselines }

    /// Released programs read the figures with an operator at the top level.
    func encode(to encoder: any Encoder) throws {
        try attended.encode(to: encoder)
        var container = encoder.container(keyedBy: Key.self)
        try container.encode(unattended, forKey: .unattended)
        try container.encode(baselines, forKey: .baselines)
    }

    /// The details of the unattended node, then the headline figures of all, then the list if there is one.
    var text: ShownText {
        let others = SimpleBaseline.allCases.compactMap { baselines[$0.rawValue]?.summary(named: $0.name) }
        let rows = [unattended.summary(named: "Starling"), attended.summary(named: "with an operator")] + others
        return "Without an operator:\n" + TextTable.text(rows: unattended.rows) + "\n\n"
            + TextTable.text(RecordingsReport.summaryHeadings, rows) + unattended.listText
    }
}
