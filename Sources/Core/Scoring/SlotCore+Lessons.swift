import Detection
package import Ports
package import Telemetry

/// Applies operator feedback to a device's state.
extension SlotCore {
    /// - Parameter metric: The metric to change, or nil for all metrics of the device.
    /// - Returns: nil if the slot is not open or has no such series.
    package mutating func take(
        _ lesson: OperatorFeedback, of device: DeviceID, _ metric: Metric?, at time: Instant
    ) -> OperatorFeedback.Outcome? {
        guard case .open(var open) = state else { return nil }
        let names = open.series.metrics(of: device).filter { metric == nil || $0 == metric }.map {
            Series(device: device, metric: $0)
        }
        guard !names.isEmpty else { return nil }
        state = .cold
        var outcomes = names.compactMap { open.series[$0]?.take(lesson, at: time) }
        for name in names where open.teachContext(lesson, of: name) { outcomes.append(.done) }
        if lesson == .relearn { open.indexPanels() }
        state = .open(open)
        return outcomes.max() ?? .nothing
    }
}

extension SeriesState {
    fileprivate mutating func take(_ lesson: OperatorFeedback, at now: Instant) -> OperatorFeedback.Outcome {
        unsaved.noteNews()
        let outcome: DetectorState.Accepted
        switch lesson {
        case .accept:
            let value = value
            outcome = states?.accept(value) == true ? .done : time.map { detector.accept(at: $0) } ?? .nothing
        case .reopen: outcome = detector.reopen(at: now)
        case .relearn:
            // A broken limit is nothing learned, and its alarm goes on.
            let breaches = limits
            beginAnew()
            limits = breaches
            outcome = .done
        }
        return switch outcome {
        case .done: .done
        case .nothing: .nothing
        }
    }
}
