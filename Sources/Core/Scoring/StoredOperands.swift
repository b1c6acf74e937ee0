package import Ports
package import Telemetry

/// The operands that the rows of a call with history lack, and their values in the store.
///
/// Read the `next` page and pass it to `take`, until there is none.
package struct StoredOperands: Sendable {
    private static let pageMax = 5_000
    /// A page has this many readings for each wanted time that the last one passed. The reads thus skip through a far denser series.
    private static let pointsPerTime = 8

    private var wanted: [(series: Series, times: ArraySlice<Instant>, passed: Int)] = []
    private var values: [Series: [Instant: Double]] = [:]

    package init() {}

    /// Live readings must not wait for the store, so a call without history wants nothing.
    package init(for call: ScoreCall, _ names: NameCatalogue) {
        guard !call.history.isEmpty else { return }
        let hasFormulas = call.series.map { names.formulas[$0.device] != nil }
        var (given, lacking) = ([Series: Set<Instant>](), [Series: Set<Instant>]())
        for index in 0..<call.count where hasFormulas[Int(call.seriesIndices[index])] {
            given[call[index].series, default: []].insert(call.times[index])
        }
        for device in Set(given.keys.map(\.device)) {
            for formula in (names.formulas[device] ?? [:]).values where !formula.isJoint {
                let operands = formula.ownOperands.map { Series(device: device, metric: $0) }
                let rows = Set(operands.compactMap { given[$0] }.joined())
                for name in operands { lacking[name, default: []].formUnion(rows.subtracting(given[name] ?? [])) }
            }
        }
        for (name, times) in lacking where !times.isEmpty { wanted.append((name, times.sorted()[...], times.count)) }
    }

    subscript(series: Series) -> [Instant: Double] { values[series] ?? [:] }

    package var next: (series: Series, from: Instant, limit: Int)? {
        guard let last = wanted.last, let from = last.times.first else { return nil }
        return (last.series, from, min(Self.pageMax, Self.pointsPerTime * last.passed))
    }

    package mutating func take(_ page: [HistoryPoint]) {
        guard let limit = next?.limit, let (series, times, _) = wanted.popLast(), let end = page.last?.time else {
            return
        }
        let found = Dictionary(page.map { ($0.time, $0.value) }) { $1 }
        let passed = times.prefix { $0 <= end }
        for time in passed { values[series, default: [:]][time] = found[time] }
        if page.count >= limit, (1..<times.count).contains(passed.count) {
            wanted.append((series, times.dropFirst(passed.count), passed.count))
        }
    }
}
