/// A ridge regression of each metric on all others, from one inverse of their correlations.
extension ContextModel {
    static let solveEvery: Seconds = 6 * .hour
    private static let memory: Seconds = 2 * .week
    /// Learning costs the square of the metrics, so it waits for this long, and for a reading of half of them.
    private static let learnEvery: Seconds = 30
    private static let learnedPauseMax: Seconds = .hour
    private static let ridge = 0.1
    /// A twin, such as the AC power of a DC power, fails with its metric and must not explain it. With more twins than
    /// this, they outvote it.
    private static let twinCorrelation = 0.98
    private static let twinsMax = 2
    /// A metric stands still if its deviation is below this part of its mean.
    private static let stillPart = 1e-9

    mutating func learn() {
        guard age - learnedAge >= Self.learnEvery, 2 * unlearnedCount >= count else { return }
        rowsCount += 1
        let gain = max(1 / rowsCount, min(age - learnedAge, Self.learnedPauseMax) / Self.memory)
        (learnedAge, unlearnedCount) = (age, 0)
        offsets.withUnsafeBufferPointer { offsets in
            covariance.withUnsafeMutableBufferPointer { covariance in
                for row in offsets.indices {
                    let (start, weighted) = (row * offsets.count, gain * offsets[row])
                    for column in 0...row {
                        covariance[start &+ column] =
                            (1 - gain) * (covariance[start &+ column] + weighted * offsets[column])
                    }
                }
            }
        }
        for column in columns.indices {
            columns[column].mean += gain * offsets[column]
            offsets[column] *= 1 - gain
        }
    }

    /// The correlation of two metrics, of which `row` is not the earlier. It needs their `deviation`s.
    func correlation(_ row: Int, _ column: Int) -> Double {
        let product = columns[row].deviation * columns[column].deviation
        return product > 0 ? max(-1, min(1, covariance[row * count + column] / product)) : 0
    }

    mutating func measureDeviations() {
        for column in columns.indices {
            let deviation = covariance[column * count + column].squareRoot()
            columns[column].deviation =
                deviation > Self.stillPart * (abs(columns[column].mean) + Self.stillPart) ? deviation : 0
        }
    }

    /// New weights move the residuals, and the levels go with them.
    mutating func solve() {
        let before = columns.indices.map(residual)
        weigh()
        for column in columns.indices { columns[column].shift(by: residual(of: column) - before[column]) }
    }

    mutating func weigh() {
        measureDeviations()
        let lower = columns.indices.flatMap { row in (0...row).map { $0 == row ? 1 + Self.ridge : correlation(row, $0) }
        }
        let correlations = SymmetricMatrix(count: count, lower: lower)
        guard let inverse = correlations.inverse() else { return }
        for column in columns.indices {
            let twins = columns.indices.filter { $0 != column && abs(correlations[column, $0]) > Self.twinCorrelation }
            let own = inverse.row(column, without: twins.count <= Self.twinsMax ? twins : [])
            guard own[column] > 0 else { continue }
            columns[column].explained = 1 + Self.ridge - 1 / own[column]
            for other in columns.indices {
                let isUsed = other != column && columns[other].deviation > 0
                weights[column * count + other] =
                    isUsed ? -own[other] / own[column] * columns[column].deviation / columns[other].deviation : 0
            }
        }
    }
}

extension SymmetricMatrix {
    /// For an inverse: one row of the inverse that its matrix would have without some variables.
    fileprivate func row(_ chosen: Int, without removed: [Int]) -> [Double] {
        var rows = (removed + [chosen]).map { row in (0..<count).map { self[row, $0] } }
        for (place, variable) in removed.enumerated() where rows[place][variable] > 0 {
            for later in (place + 1)..<rows.count {
                let factor = rows[later][variable] / rows[place][variable]
                rows[later] = zip(rows[later], rows[place]).map { $0 - factor * $1 }
            }
        }
        return rows[removed.count]
    }
}
