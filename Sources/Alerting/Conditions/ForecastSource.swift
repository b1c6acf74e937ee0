import Core
import Ports
import Telemetry

/// What the owners foresee (docs/develop/decisions/0050).
struct ForecastSource: ConditionSource {
    private let forecasts: [Series: Forecast]
    /// Whether all owners have answered.
    private let isWhole: Bool
    /// All forecasts have one score, so that a store keeps the words of the last.
    private static let score = 0.51

    init(_ forecasts: [Forecast], isWhole: Bool) {
        self.forecasts = Dictionary(forecasts.map { ($0.series, $0) }) { $0.time < $1.time ? $1 : $0 }
        self.isWhole = isWhole
    }

    var strand: AnomalyEpisode.Strand { .forecast }

    func conditions(in scene: AlarmScene) -> [Condition] {
        forecasts.values.sorted { $0.series < $1.series }.map { one in
            let known = scene.active[one.series]?.episode
            let start = known?.start ?? scene.time
            let new = AnomalyEpisode(
                id: AlertID.anomaly(of: one.series, from: start).with("forecast"), kind: .anomaly, series: one.series,
                start: start, peak: max(start, one.time), end: nil, score: Self.score, value: one.level,
                finding: one.finding, model: AnomalyEpisode.forecastModel)
            let isNews = known.map { Self.differ($0.finding, new.finding) } == true
            return Condition(
                Alert(new, fate: .unwanted), wordsEvery: isNews ? 0 : scene.settings.limits.forecastWordsEvery)
        }
    }

    private static func differ(_ one: Finding, _ other: Finding) -> Bool {
        one.bound != other.bound || (one.seconds == 0) != (other.seconds == 0)
    }

    /// A new owner needs the store and some time to learn of a forecast, so its absence counts only when it lasts.
    func absence(of alarm: Alarm, in scene: AlarmScene) -> Absence? {
        let (episode, limits) = (alarm.alert.episode, scene.settings.limits)
        guard forecasts[episode.series] == nil else { return nil }
        guard isWhole else { return Absence(.unwatched, after: limits.goneAfter) }
        let bound = episode.finding.bound
        let isWatched = scene.valueLimits.limits(of: episode.series).contains { $0.low == bound || $0.high == bound }
        return Absence(isWatched ? .recovered : .unwatched, after: limits.standsFor)
    }
}
