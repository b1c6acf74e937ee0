import Ports
package import Telemetry

extension PlantState {
    /// A misspelt state would keep a limit from ever applying.
    /// - Returns: nil unless the limit's cues have reported words, and none of those that it waits for.
    package func stateWarning(on limit: AlarmLimit) -> String? {
        guard let circumstance = limit.clauses.circumstance, !circumstance.test.states.isEmpty else { return nil }
        let selector = limit.selector
        let guarded =
            circumstance.device.map { [$0] }
            ?? Array(devices(under: [limit]) ?? Set(names.devices.keys))
            .filter { limit.device != nil || selector.covers(names.subject($0)) }
        let known: [(key: Double, value: String)] = guarded.flatMap {
            Array(names.states(of: circumstance.cue(beside: $0, names.fittings).series))
        }
        // A contact that has shown one side has the other too.
        let values: [Double] = known.flatMap { StateWord.isCode($0.key) ? [$0.key] : [0, 1] }
        guard !values.isEmpty, !values.contains(where: { circumstance.test.isPassed(by: $0) == true }) else {
            return nil
        }
        let shown = Set(known.map(\.value)).sorted().prefix(StateWord.countMax).joined(separator: ", ")
        return
            "it will not apply until \(circumstance.metric) is \(circumstance.test.states.joined(separator: " or ")), "
            + "and that has so far been only \(shown): check the spelling"
    }
}
