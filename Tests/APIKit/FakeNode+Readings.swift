import Telemetry

extension FakeNode {
    /// Device, metric and value of each reading that was offered.
    var readingTexts: [String] {
        now.batches.flatMap { batch in
            (0..<batch.count).map { "\(batch[$0].series.device) \(batch[$0].series.metric) \(batch[$0].value)" }
        }
    }
}
