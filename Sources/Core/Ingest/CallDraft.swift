import Ports
import Telemetry

/// Gathers the readings of a call, and sorts them by slot and then in log order.
///
/// It reads each column of a batch in one sweep, and writes each value straight to its place in the call.
struct CallDraft {
    private struct Source {
        let batch: ReadingBatch
        let position: LogPosition
        let readings: [UInt32]
        /// The number of series in the batches before this one.
        let seriesBefore: Int
    }

    private var sources: [Source] = []
    private var seriesCount = 0
    /// The slot of each reading, in the order in which they were added.
    private var slots: [Slot] = []

    /// From this many readings on, counting those of each slot is faster than comparing them.
    private static let countedMin = 256

    /// - Parameter readings: Indices into `batch`, in ascending order.
    mutating func add(_ readings: [UInt32], of batch: ReadingBatch, at position: LogPosition) {
        guard !readings.isEmpty else { return }
        sources.append(Source(batch: batch, position: position, readings: readings, seriesBefore: seriesCount))
        seriesCount += batch.series.count
        var known = [Slot?](repeating: nil, count: batch.series.count)
        slots += readings.map { reading in
            let own = Int(batch.seriesIndices[Int(reading)])
            let slot = known[own] ?? Slot(of: batch.series[own].device)
            known[own] = slot
            return slot
        }
    }

    /// - Parameter call: One without readings.
    /// - Returns: The index in the call of each reading, in the order in which they were added.
    func fill(_ call: inout ScoreCall) -> [UInt32] {
        let places = placesBySlot()
        var seriesIndices = column(places) { UInt32($0.seriesBefore) + $0.batch.seriesIndices[$1] }
        let series = number(&seriesIndices)
        var sorted = slots
        for index in slots.indices { sorted[Int(places[index])] = slots[index] }
        call.fill(
            slots: sorted, series: series, seriesIndices: seriesIndices, times: column(places) { $0.batch.times[$1] },
            values: column(places) { $0.batch.values[$1] },
            receivedAt: column(places) { source, _ in source.batch.receivedAt },
            positions: column(places) { $0.position + $1 })
        if sources.contains(where: \.batch.holdsHistory) {
            let isHistory = column(places) { $0.batch.isHistory($1) }
            for index in isHistory.indices where isHistory[index] { call.markAsHistory(index) }
        }
        return places
    }

    /// - Parameter places: Each index of the result once.
    @inline(__always) private func column<Value>(_ places: [UInt32], _ value: (Source, Int) -> Value) -> [Value] {
        Array(unsafeUninitializedCapacity: places.count) { cells, count in
            var row = 0
            for source in sources {
                for reading in source.readings {
                    cells.initializeElement(at: Int(places[row]), to: value(source, Int(reading)))
                    row += 1
                }
            }
            count = row
        }
    }

    /// Numbers the series in the order of their use, so that the owner reads them from memory in one sweep.
    /// - Returns: Only those that the readings use. The others of a batch belong to other owners.
    private func number(_ indices: inout [UInt32]) -> [Series] {
        var (numbers, used) = ([UInt32](repeating: .max, count: seriesCount), 0)
        for row in indices.indices {
            let old = Int(indices[row])
            if numbers[old] == .max { (numbers[old], used) = (UInt32(used), used + 1) }
            indices[row] = numbers[old]
        }
        return Array(unsafeUninitializedCapacity: used) { cells, count in
            for source in sources {
                for own in source.batch.series.indices where numbers[source.seriesBefore + own] != .max {
                    cells.initializeElement(at: Int(numbers[source.seriesBefore + own]), to: source.batch.series[own])
                }
            }
            count = used
        }
    }

    private func placesBySlot() -> [UInt32] {
        var places = [UInt32](repeating: 0, count: slots.count)
        let isInLogOrder = zip(sources, sources.dropFirst()).allSatisfy {
            $0.position + Int($0.readings[$0.readings.count - 1]) <= $1.position + Int($1.readings[0])
        }
        guard isInLogOrder, slots.count >= Self.countedMin else {
            var order = Array(slots.indices)
            if !isInLogOrder {
                let positions = sources.flatMap { source in source.readings.map { source.position + Int($0) } }
                order.sort { positions[$0] < positions[$1] }
            }
            order.sort { slots[$0] < slots[$1] }
            for (place, row) in order.enumerated() { places[row] = UInt32(place) }
            return places
        }
        var next = [UInt32](repeating: 0, count: Slot.count + 1)
        for slot in slots { next[Int(slot.number) + 1] += 1 }
        for slot in 0..<Slot.count { next[slot + 1] += next[slot] }
        for row in slots.indices {
            places[row] = next[Int(slots[row].number)]
            next[Int(slots[row].number)] += 1
        }
        return places
    }
}
