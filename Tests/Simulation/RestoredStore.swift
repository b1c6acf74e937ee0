import Core
import Ports
import Telemetry

/// What a store had until a backup replaced it. Nodes may trim that from their logs before they notice the restore.
struct RestoredStore {
    /// A trim reaches the disk within this many microseconds.
    static let trimDelayMax = 500_000

    private let rows: VirtualStore
    private let moment: Moment

    init(_ rows: VirtualStore, at moment: Moment) { (self.rows, self.moment) = (rows, moment) }

    /// The readings that a trim has just removed, if it can date from before the restore and the store had them then.
    func numbers(trimmedFrom old: [VirtualFolder], leaving new: [VirtualFolder], at now: Moment) -> [Int] {
        guard now.microseconds(since: moment) <= Self.trimDelayMax else { return [] }
        let stored = Self.numbers(in: old, rows: rows) { folder, segment in !Self.isSafe(segment, of: folder, rows) }
        return stored.subtracting(Self.numbers(in: new, rows: rows) { _, _ in true }).sorted()
    }

    /// The readings on disk that are not in a closed segment which the store has as a whole.
    static func numbersHeldForSure(in folders: [VirtualFolder], rows: VirtualStore) -> Set<Int> {
        numbers(in: folders, rows: rows) { isSafe($1, of: $0, rows) }
    }

    private static func isSafe(_ segment: Int, of folder: VirtualFolder, _ rows: VirtualStore) -> Bool {
        segment + 1 == folder.segments.count
            || folder.segments[segment + 1].base > rows.row(of: folder.id)?.position ?? .start
    }

    private static func numbers(
        in folders: [VirtualFolder], rows: VirtualStore, where counts: (VirtualFolder, _ segment: Int) -> Bool
    ) -> Set<Int> {
        var held: Set<Int> = []
        for folder in folders {
            for segment in folder.segments.indices where counts(folder, segment) {
                let syncedCount = folder.segments[segment].syncedCount
                for found in folder.records(of: segment) {
                    guard found.bytes.upperBound <= syncedCount, case .readings(_, let batch) = found.record else {
                        continue
                    }
                    for index in 0..<batch.count {
                        // A copy received before its device was deleted need not be recovered.
                        let deleted = rows.tombstones[batch[index].series.device]
                        if let deleted, batch.receivedAt <= deleted { continue }
                        held.insert(Truth.number(of: batch.values[index]))
                    }
                }
            }
        }
        return held
    }
}
