package import Telemetry

/// The formulas that join several devices, by the devices that they name (docs/develop/decisions/0077).
package struct JointFormulas: Hashable, Sendable {
    fileprivate var results = DeviceMap<Set<Series>>()
    package private(set) var count = 0

    /// Each costs some reads of the store every five seconds.
    package static let countMax = 1_000

    mutating func replace(_ former: Formula?, by formula: Formula?, of series: Series) {
        for device in Self.devices(of: former, on: series.device) {
            let rest = (results[device] ?? []).subtracting([series])
            results[device] = rest.isEmpty ? nil : rest
        }
        for device in Self.devices(of: formula, on: series.device) {
            results.update(device, default: []) { _ = $0.insert(series) }
        }
        count += (formula?.isJoint == true ? 1 : 0) - (former?.isJoint == true ? 1 : 0)
    }

    private static func devices(of formula: Formula?, on own: DeviceID) -> [DeviceID] {
        guard let formula, formula.isJoint else { return [] }
        return formula.terms.map { $0.device ?? own }
    }
}

extension NameCatalogue {
    package func formula(of series: Series, keeping kept: Series? = nil) -> FittedFormula? {
        formulas[series.device]?[series.metric].map { FittedFormula($0, on: series.device, fittings, keeping: kept) }
    }

    /// The series whose formula has this operand.
    package func results(of operand: Series) -> [Series] {
        (formulas[operand.device] ?? [:]).filter { !$0.value.isJoint && $0.value.ownOperands.contains(operand.metric) }
            .map { Series(device: operand.device, metric: $0.key) } + jointResults(of: operand)
    }

    /// Those of `results` whose formula joins several devices.
    package func jointResults(of operand: Series) -> [Series] {
        guard jointFormulas.count > 0 else { return [] }
        let named = fittings.ancestry(of: operand.device).compactMap { jointFormulas.results[$0] }
        return Set(named.joined()).filter { formula(of: $0, keeping: operand)?.operands.contains(operand) == true }
            .sorted()
    }
}
