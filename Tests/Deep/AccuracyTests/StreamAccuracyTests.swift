import Detection
import Evaluation
import Foundation
import Telemetry
import Testing

/// The detector of one metric against recorded series with labels (Numenta Anomaly Benchmark). The data is not part of
/// the repository: `STARLING_DATA` names a folder that holds it, and without it the tests say that they were skipped.
@Suite struct StreamAccuracyTests {
    static let folder = ProcessInfo.processInfo.environment["STARLING_DATA"]
    static let isMissing: Comment = "SKIPPED: set STARLING_DATA to a folder with nab/data and nab/labels"

    static func series() throws -> [LabelledSeries] {
        let root = URL(filePath: try #require(folder)).appending(path: "nab")
        let labels = try Data(contentsOf: root.appending(path: "labels/combined_windows.json"))
        let windows = try JSONDecoder().decode([String: [[String]]].self, from: labels)
        return try windows.sorted { $0.key < $1.key }.map { name, windows in
            let text = try String(contentsOf: root.appending(path: "data/" + name), encoding: .utf8)
            return try LabelledSeries(name: name, csv: text, windows: windows)
        }
    }

    @Test(.enabled(if: folder != nil, isMissing)) func theStandardScoreHoldsItsFloor() throws {
        let series = try Self.series()
        let replays = series.map { StreamReplay($0, seed: 1) }
        let scores = replays.map(\.scores)
        let score = try NABScore(series, scores: scores)
        // One configuration for all series.
        #expect(score.normalized >= 69, "\(score.normalized) at \(score.threshold)")
        // Score at the detector's own threshold for new alarms, which is not tuned to these series.
        let atLine = try NABScore(series, scores: scores, threshold: Detector.newsLine)
        #expect(atLine.normalized >= 65, "\(atLine.normalized)")
        for half in 0..<2 {
            let chosen = series.indices.filter { $0 % 2 == half }
            let part = try NABScore(chosen.map { series[$0] }, scores: chosen.map { scores[$0] })
            #expect(part.normalized >= 57, "half \(half): \(part.normalized)")
        }
        for replay in replays {
            for (row, score) in replay.scores.enumerated() {
                #expect((score > StreamReplay.line) == (replay.reasons[row] != nil))
            }
        }
    }

    @Test(.enabled(if: folder != nil, isMissing)) func silenceScoresZeroOnRecordedSeries() throws {
        let series = try Self.series()
        #expect(series.count == 31)
        let zeros = series.map { [Double](repeating: 0, count: $0.values.count) }
        let silent = try NABScore(series, scores: zeros, threshold: 1)
        #expect(silent.normalized == 0)
    }
}
