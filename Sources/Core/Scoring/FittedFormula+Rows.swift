package import Ports
package import Telemetry

extension FittedFormula {
    /// The readings of a derived series at the times that all its operands have.
    /// - Parameter columns: The stored readings of each operand.
    package func joined(_ columns: [[HistoryPoint]], as series: Series, _ names: NameCatalogue) -> [Reading] {
        let values = columns.map { Dictionary($0.map { ($0.time, $0.value) }) { $1 } }
        let result = result(
            without: zip(operands, columns).map { OperandErrors(of: $0, among: $1.map(\.value), nil, names) })
        return (values.first ?? [:]).keys.sorted().compactMap { time in
            let row = values.compactMap { $0[time] }
            return row.count == operands.count
                ? result(row).map { Reading(series: series, time: time, value: $0) } : nil
        }
    }

    func result(without errors: [OperandErrors]) -> ([Double]) -> Double? {
        { values in zip(values, errors).contains { $1.contains($0) } ? nil : result(of: values) }
    }
}

extension ScoreCall {
    /// The places of the readings of each wanted series.
    func indices(where isWanted: (Series) -> Bool) -> [Series: [Int]] {
        let wanted = series.map(isWanted)
        var indices: [Series: [Int]] = [:]
        for index in 0..<count where wanted[Int(seriesIndices[index])] {
            indices[series[Int(seriesIndices[index])], default: []].append(index)
        }
        return indices
    }
}
