/// The simple rules that the detector has to beat.
package enum SimpleBaseline: String, CaseIterable, Sendable {
    case rollingSigma = "rolling_3_sigma"
    case seasonalMAD = "seasonal_mad"
    case outsideEverything = "outside_everything"

    package var name: String {
        switch self {
        case .rollingSigma: "rolling 3 σ"
        case .seasonalMAD: "seasonal MAD"
        case .outsideEverything: "outside everything seen"
        }
    }

    package func replay(of device: RecordedDevice) -> any AlarmReplay {
        switch self {
        case .rollingSigma: RuleReplay(RollingSigma(), of: device)
        case .seasonalMAD: RuleReplay(SeasonalMAD(), of: device)
        case .outsideEverything: RuleReplay(OutsideEverything(), of: device)
        }
    }
}
