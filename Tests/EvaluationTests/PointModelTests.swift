import Evaluation
import Foundation
import Telemetry
import Testing

@Suite struct PointModelTests {
    /// A cloud of 400 rows and 20 far from it.
    static func cloud(seed: UInt64) throws -> LabelledPoints {
        var generator = SeededGenerator(seed: seed)
        var rows: [Double] = []
        for row in 0..<420 {
            for _ in 0..<3 { rows.append((row < 20 ? 9 : 0) + generator.drawUnit() + generator.drawUnit()) }
        }
        return try LabelledPoints(rows: rows, features: 3, labels: (0..<420).map { $0 < 20 })
    }

    @Test(arguments: PointModel.allCases) func whatIsFarAwayIsFoundEveryTime(model: PointModel) throws {
        let points = try Self.cloud(seed: 1)
        let accuracy = try model.evaluate(on: points, seeds: 1...3)
        #expect(accuracy.rocAUC > 0.99)
        #expect(accuracy.averagePrecision > 0.9)
        #expect(try model.evaluate(on: points, seeds: 1...3) == accuracy)
    }

    @Test func theMeanIsOfEach() {
        let ones = PointAccuracy(rocAUC: 1, averagePrecision: 0.5)
        let halves = PointAccuracy(rocAUC: 0.5, averagePrecision: 0)
        #expect(PointAccuracy.mean(of: [ones, halves]) == PointAccuracy(rocAUC: 0.75, averagePrecision: 0.25))
        #expect(PointAccuracy.mean(of: []) == nil)
    }

    @Test func whatIsNoTableIsRefused() {
        #expect(throws: EvaluationError.unequalCounts(what: "values", count: 3, expected: 4)) {
            try LabelledPoints(rows: [1, 2, 3], features: 2, labels: [true, false])
        }
        #expect(throws: EvaluationError.oneKindOnly(anomalies: 0, rows: 2)) {
            try LabelledPoints(rows: [1, 2], features: 1, labels: [false, false])
        }
        #expect(throws: EvaluationError.self) { try LabelledPoints(rows: [], features: 0, labels: []) }
    }

    @Test func aTableIsRead() throws {
        let points = try LabelledPoints(name: "t", csv: "f0,f1,label\r\n1,2.5,0\r\n-1e3,,1\r\n")
        #expect(points.features == 2 && points.labels == [false, true])
        #expect(points.rows[2] == -1000 && points.rows[3].isNaN)
        for text in ["f0,label\n1,0\nx,1", "f0,label\n1,0\n1", "f0,label\n1,0\n1,2,1", "f0,label\n1,0\n1,"] {
            #expect(throws: EvaluationError.unreadableRow(series: "t", row: 1)) {
                try LabelledPoints(name: "t", csv: text)
            }
        }
        #expect(throws: EvaluationError.oneKindOnly(anomalies: 0, rows: 0)) { try LabelledPoints(name: "t", csv: "") }
    }
}
