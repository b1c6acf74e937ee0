import Detection
import Evaluation
import Foundation
import Telemetry
import Testing

/// Accuracy of `DeviceWatch` on labelled recordings. The data is not in the repository: `STARLING_DATA` names its
/// folder, and without it the tests are reported as skipped.
@Suite struct DeviceAccuracyTests {
    static let folder = ProcessInfo.processInfo.environment["STARLING_DATA"]
    static let isMissing: Comment = "SKIPPED: set STARLING_DATA to a folder with skab and wsn"

    static func text(_ path: String) throws -> String {
        try String(contentsOf: URL(filePath: #require(folder)).appending(path: path), encoding: .utf8)
    }

    /// The experiments sorted by folder and name, without the anomaly-free run.
    static func experiments() throws -> [LabelledRows] {
        let root = URL(filePath: try #require(folder)).appending(path: "skab")
        var found: [LabelledRows] = []
        for part in ["other", "valve1", "valve2"] {
            let names = try FileManager.default.contentsOfDirectory(atPath: root.appending(path: part).path)
            for name in names.filter({ $0.hasSuffix(".csv") }).sorted() {
                found.append(try LabelledRows(name: "\(part)/\(name)", skab: text("skab/\(part)/\(name)")))
            }
        }
        return found
    }

    @Test(.enabled(if: folder != nil, isMissing)) func aRigWithFaultsIsHeard() throws {
        let experiments = try Self.experiments()
        #expect(experiments.count == 17)
        // 0.856, 19.1 %, 12.4 % when this was written. One configuration for all experiments.
        let accuracy = try DeviceEvaluation.skab(experiments)
        let shares = "F1 \(accuracy.f1), FAR \(accuracy.falseAlarmRate), MAR \(accuracy.missedAlarmRate)"
        #expect(accuracy.f1 >= 0.85, "\(shares)")
        #expect(accuracy.falseAlarmRate <= 0.20, "\(shares)")
        #expect(accuracy.missedAlarmRate <= 0.14, "\(shares)")
    }

    @Test(.enabled(if: folder != nil, isMissing)) func eventsOfASensorNetworkRankFirst() throws {
        let motes = try LabelledRows.motes(name: "singlehop", csv: Self.text("wsn/singlehop.csv"))
        #expect(motes.count == 4)
        // 0.9971 and 0.962 when this was written.
        let accuracy = try #require(try DeviceEvaluation.motes(motes))
        #expect(accuracy.rocAUC >= 0.995, "\(accuracy)")
        #expect(accuracy.averagePrecision >= 0.89, "\(accuracy)")
    }
}
