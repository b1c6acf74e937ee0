package import Detection
package import Ports
package import Telemetry

/// Learns a series' detector again from its stored readings, so that it forgets those that were struck out.
package struct Restudy: Sendable {
    package private(set) var detector = DetectorState()
    private let series: Series
    private var models: ModelRegistry
    private var time = Instant.distantPast

    /// How many microseconds it goes back, and how many readings it takes at most.
    package static let span: Int64 = 28 * 86_400_000_000
    package static let readingsMax: Int64 = 1_000_000

    package init(_ series: Series, _ models: ModelRegistry) { (self.series, self.models) = (series, models) }

    /// Takes the readings oldest first.
    package mutating func take(_ points: [HistoryPoint]) {
        for point in points where point.time > time && !StateWord.isCode(point.value) {
            time = point.time
            let arrival = SeriesState.Arrival(time: time, value: point.value, receivedAt: time)
            _ = detector.verdict(on: arrival, of: series, isLate: false, &models)
        }
    }

    fileprivate static func give(_ detector: DetectorState, _ struck: ReadingChoice.Key?, to state: inout SeriesState?)
    {
        let isNewest = state?.time == struck?.time && state?.value == struck?.value
        state?.detector = detector
        state?.keepVigil { $0.struckAt = isNewest ? struck?.time : nil }
        state?.unsaved.noteNews()
    }
}

extension SlotCore {
    /// - Parameter struck: The newest stored reading, if that is struck out.
    /// - Returns: false if the slot is not open or has no such series.
    package mutating func adopt(_ detector: DetectorState, struck: ReadingChoice.Key? = nil, for name: Series) -> Bool {
        guard var open = takeOpen() else { return false }
        let isKnown = open.series.number(of: name) != nil
        Restudy.give(detector, struck, to: &open.series[name])
        state = .open(open)
        return isKnown
    }
}
