/// The readings of one commit or one merge that are too few for blocks of their own, in order and cut into parts.
struct Run: Hashable {
    var id: Int64
    var count: Int64
    var seriesCount: Int64
    /// No reading is outside these times.
    var firstTime = Int64.max
    var lastTime = Int64.min
    /// The number of the commit that wrote the run; nil after a merge.
    var commit: Int64?
    /// The run that a merge is filling from this one.
    var target: Int64?
    /// The series up to this number have moved there, even if a part still holds them.
    var mergedThrough: Int64 = 0

    /// Runs of one tier are within a factor of `runsPerMerge` in size.
    var tier: Int {
        (Int64.bitWidth - 1 - max(1, count).leadingZeroBitCount) / SQLiteLimits.runsPerMerge.trailingZeroBitCount
    }
}

/// Chooses what to merge next. Runs merge with others of their size, so a reading is rewritten once for each tier.
enum MergePlan: Hashable {
    case begin([Int64])
    case resume(target: Int64)

    /// - Parameter commit: The number of the newest commit.
    init?(_ runs: [Run], commit: Int64) {
        let targets = Set(runs.compactMap(\.target))
        let free = runs.filter {
            $0.target == nil && !targets.contains($0.id) && commit &- ($0.commit ?? 0) >= SQLiteLimits.commitsUnmerged
        }
        let lowestBusy = runs.filter { $0.target != nil }.min { $0.tier < $1.tier }
        for (tier, peers) in Dictionary(grouping: free, by: \.tier).sorted(by: { $0.key < $1.key })
        where tier < lowestBusy?.tier ?? .max {
            let chosen = peers.prefix(SQLiteLimits.runsPerMerge)
            let perSeries = chosen.reduce(0) { $0 &+ $1.count } / max(1, chosen.map(\.seriesCount).max() ?? 1)
            let fillsBlocks = chosen.count > 1 && perSeries >= SQLiteLimits.blockReadingsMin
            if chosen.count == SQLiteLimits.runsPerMerge || fillsBlocks {
                self = .begin(chosen.map(\.id))
                return
            }
        }
        guard let target = lowestBusy?.target else { return nil }
        self = .resume(target: target)
    }
}
