import Detection
import Telemetry

/// Multivariate detection for devices with several metrics.
extension SlotCore.Open {
    /// Scores a series' newest reading together with the device's other readings of the same timestamp.
    @inline(__always) mutating func judgeTogether(_ reading: Reading, _ judged: SeriesState.Judged, _ row: ContextRow)
        -> Verdict
    {
        var own = judged.verdict
        if !judged.isApart, row.mayChange(own.result) { own = weigh(own, on: reading, by: row) }
        if judged.isFirst { noteNew(reading.series) }
        return panels.isEmpty || row.skipsPanel ? own : judgeInPanel(reading, own, isApart: judged.isApart)
    }

    private mutating func judgeInPanel(_ reading: Reading, _ own: Verdict, isApart: Bool) -> Verdict {
        guard let carrier = panels[reading.series.device] else { return own }
        guard !isApart else {
            series[carrier]?.panel?.remove(reading.series.metric)
            return own
        }
        let found = series[carrier]?.panel?.take(reading.value, of: reading.series.metric, at: reading.time)
        let verdict = DevicePanel.verdict(own, found)
        if verdict != own { series[reading.series]?.amend(verdict) }
        return verdict
    }

    private mutating func noteNew(_ name: Series) {
        seat(name)
        if let carrier = panels[name.device] {
            series[carrier]?.panel?.add(name.metric)
        } else {
            begin(name.device)
        }
    }

    private mutating func begin(_ device: DeviceID) {
        guard series.numbers(of: device).isLonger(than: DevicePanel.metricsMin - 1) else { return }
        guard hasRoomToLearn, case let metrics = series.metrics(of: device), let first = metrics.min() else {
            panelsWait = true
            return
        }
        let carrier = Series(device: device, metric: first)
        panels[device] = carrier
        series[carrier]?.panel = DevicePanel(metrics)
    }

    private var hasRoomToLearn: Bool {
        panels.values.count { series[$0]?.panel?.isLearning == true } < DevicePanel.learningMax
    }

    /// Starts panels for devices that are waiting to learn. Learning devices that fell silent lose their place.
    mutating func beginWaitingPanels(_ now: Moment) {
        guard panelsWait else { return }
        for carrier in panels.values where series[carrier]?.panel?.isLearning == true {
            guard let heard = series[carrier]?.heardAt,
                heard.advanced(byMicroseconds: DevicePanel.silenceMax) <= now
            else { continue }
            series[carrier]?.panel?.giveUp()
        }
        if hasRoomToLearn { indexPanels() }
    }

    /// Rebuilds the index `panels` after a bulk change, and starts panels for devices without one.
    mutating func indexPanels() {
        indexSeats()
        panels = [:]
        witnesses = [:]
        panelsWait = false
        for (name, state) in series {
            guard state.panel != nil else { continue }
            // Two owners may each have started a panel. Prefer a validated one, then the first by metric name.
            if let other = panels[name.device] {
                let isBetter = (state.panel?.watch != nil, other.metric > name.metric)
                let isKept = series[other]?.panel?.watch != nil
                guard isBetter.0 && !isKept || isBetter.0 == isKept && isBetter.1 else { continue }
            }
            panels[name.device] = name
        }
        for device in series.devices.filter({ panels[$0] == nil }).sorted() { begin(device) }
    }
}
