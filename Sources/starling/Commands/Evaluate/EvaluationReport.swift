import Evaluation
import Foundation
import Telemetry

/// The results of `starling evaluate`. Families that were not run are nil.
struct EvaluationReport: Encodable {
    struct NAB: Encodable {
        /// The NAB score: 0 for a detector that never fires, 100 for a perfect one.
        let standard: Double
        let files: Int
        /// The NAB score at the threshold for notifications.
        let told: Double
    }

    struct SKAB: Encodable {
        /// F1 score, false alarm rate and missed alarm rate, each from 0 to 1.
        let f1: Double
        let far: Double
        let mar: Double
    }

    /// ROC AUC and average precision, each from 0 to 1.
    struct Ranking: Encodable {
        let auc: Double
        let ap: Double

        init(_ accuracy: PointAccuracy) {
            (auc, ap) = (accuracy.rocAUC, accuracy.averagePrecision)
        }

        var text: String { "AUC \(EvaluationReport.digits(auc)), AP \(EvaluationReport.digits(ap))" }
    }

    var nab: NAB?
    var skab: SKAB?
    var wsn: Ranking?
    var points: [String: Ranking]?
    var recordings: RecordingsComparison?
    var machines: [String: MachinesReport]?

    func json() throws -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        encoder.keyEncodingStrategy = .convertToSnakeCase
        return [UInt8](try encoder.encode(self))
    }

    /// The report as text, with one line per family.
    var text: ShownText {
        if let recordings { return recordings.text }
        if let machines { return MachinesReport.text(of: machines) }
        var rows: [[String]] = []
        if let nab {
            let (standard, told) = ((nab.standard * 10).rounded() / 10, (nab.told * 10).rounded() / 10)
            rows.append(["nab", "standard \(standard) of 100, \(nab.files) series; \(told) where people are told"])
        }
        if let skab {
            let (far, mar) = (Self.percent(skab.far), Self.percent(skab.mar))
            rows.append(["skab", "F1 \(Self.digits(skab.f1)), false alarms \(far), missed \(mar)"])
        }
        if let wsn { rows.append(["wsn", wsn.text]) }
        for (model, accuracy) in (points ?? [:]).sorted(by: { $0.key < $1.key }) {
            rows.append(["points \(model)", accuracy.text])
        }
        return TextTable.text(rows: rows)
    }

    static func percent(_ share: Double) -> String { "\((share * 1000).rounded() / 10) %" }

    private static func digits(_ value: Double) -> String {
        let thousandths = "\(Int((value * 10_000).rounded()))"
        return value >= 1
            ? "1.0000" : "0." + String(repeating: "0", count: max(0, 4 - thousandths.count)) + thousandths
    }
}
