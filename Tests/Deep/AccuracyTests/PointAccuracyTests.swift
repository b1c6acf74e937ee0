import Evaluation
import Foundation
import Testing

/// Accuracy of the forest on labelled tables, whose folder `STARLING_DATA` names.
@Suite struct PointAccuracyTests {
    static let folder = ProcessInfo.processInfo.environment["STARLING_DATA"]
    static let sets = ["annthyroid", "breastw", "mammography", "satimage-2", "shuttle", "smtp", "thyroid"]

    private static func points(_ name: String) throws -> LabelledPoints {
        let url = URL(filePath: try #require(folder)).appending(path: "adbench/\(name).csv")
        return try LabelledPoints(name: name, csv: String(contentsOf: url, encoding: .utf8))
    }

    /// Mean area over the sets, against scikit-learn's forest. A full evaluation
    /// takes ten seeds; these are its first.
    @Test(.enabled(if: folder != nil, "SKIPPED: set STARLING_DATA to a folder with adbench"))
    func forestsReachTheirAnchors() throws {
        let tables = try Self.sets.map(Self.points)
        for (model, seeds, least) in [
            (.isolationForest, 1...3, 0.933)
        ] as [(PointModel, ClosedRange<UInt64>, Double)] {
            let accuracies = try tables.map { try model.evaluate(on: $0, seeds: seeds) }
            let mean = try #require(PointAccuracy.mean(of: accuracies))
            let each = zip(Self.sets, accuracies).map { "\($0) \($1.rocAUC)" }
            #expect(mean.rocAUC >= least, "\(model.rawValue): \(mean) of \(each)")
        }
    }
}
