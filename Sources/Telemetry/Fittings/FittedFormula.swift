/// A formula with the sensors that feed it today.
package struct FittedFormula: Hashable, Sendable {
    package let formula: Formula
    /// One for each term.
    package let operands: [Series]
    /// What turns each operand's values into the unit for which the formula was written.
    private let conversions: [[UnitConversion]]

    /// - Parameters:
    ///   - device: The one that has the formula. Its successor gets a formula of its own.
    ///   - kept: A sensor that stays an operand although it was replaced.
    package init(_ formula: Formula, on device: DeviceID, _ fittings: Fittings, keeping kept: Series? = nil) {
        let fitted = formula.terms.map { term in
            var (series, back) = (Series(device: term.device ?? device, metric: term.metric), [UnitConversion]())
            for fitting in term.device.map(fittings.takeovers) ?? [] where series != kept {
                let match = fitting.matches[old: series.metric]
                series = Series(device: fitting.new, metric: match.new ?? match.old)
                if let conversion = match.backward { back.insert(conversion, at: 0) }
            }
            return (series, back)
        }
        (self.formula, operands, conversions) = (formula, fitted.map(\.0), fitted.map(\.1))
    }

    /// - Parameter values: One for each operand, as its sensor sends it.
    package func result(of values: [Double]) -> Double? {
        formula.result(of: formula.isJoint ? zip(conversions, values).map { $0.reading($1) } : values)
    }
}
