import Telemetry

/// The patterns by which limits choose devices. Limits cannot tell apart two devices of one place that fit the same ones.
struct DevicePatterns: Sendable {
    private var counts = SplitMap<GlobPattern, Int>()
    private var index = SelectorIndex<GlobPattern>()

    mutating func count(_ pattern: GlobPattern, times: Int) {
        guard pattern != .all else { return }
        let sum = (counts[pattern] ?? 0) + times
        if counts[pattern] == nil { index.add(pattern, for: Selector(devices: [pattern])) }
        if sum == 0 { index.remove(pattern, for: Selector(devices: [pattern])) }
        counts[pattern] = sum == 0 ? nil : sum
    }

    func fitting(_ series: Series) -> [GlobPattern] {
        var found: [GlobPattern] = []
        if !counts.isEmpty { index.forEach(covering: series.metric, of: .init(series.device)) { found.append($0) } }
        return found
    }
}
