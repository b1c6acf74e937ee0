import Ports
import Telemetry

/// Selects the readings that describe each episode: the first two, the worst, and the first normal one after it.
///
/// When a device uploads hours of readings at once, entire episodes fall between two polls of the live feed.
struct EpisodeEdges {
    private struct Run {
        var count = 0
        var worst = 0
        var score = 0.0
    }

    private var runs: [Series: Run] = [:]
    private var picked: [Int] = []

    /// The indices of the selected readings, oldest first.
    var places: [Int] { Set(picked + runs.values.map(\.worst)).sorted() }

    mutating func take(_ reading: LiveReading, at place: Int, isBack: Bool) {
        if isBack {
            picked.append(place)
            if let run = runs.removeValue(forKey: reading.series) { picked.append(run.worst) }
        }
        let verdict = reading.metric.verdict
        guard verdict.result == .anomaly else { return }
        var run = runs[reading.series] ?? Run(worst: place)
        run.count += 1
        if run.count <= 2 { picked.append(place) }
        if verdict.score > run.score { (run.worst, run.score) = (place, verdict.score) }
        runs[reading.series] = run
    }
}
