import Ports
import Telemetry

/// Gathers the readings of a call, and sorts them by slot and then in log order.
struct CallDraft {
    private struct Row {
        let slot: Slot
        let series: UInt32
        let ref: ReadingPlace
        let time: Instant
        let value: Double
        let receivedAt: Instant
        let isHistory: Bool

        var position: LogPosition { ref.position + Int(ref.reading) }
    }

    private var rows: [Row] = []
    /// Only the series that the call's readings use. The others of a batch belong to other owners.
    private var series: [Series] = []
    private var slots: [Slot] = []
    private var isInLogOrder = true

    init(capacity: Int) {
        rows.reserveCapacity(capacity)
    }

    /// - Parameter readings: Indices into `batch`, in ascending order.
    mutating func add(_ readings: [UInt32], of batch: ReadingBatch, at position: LogPosition) {
        if let last = rows.last, let first = readings.first, position + Int(first) < last.position {
            isInLogOrder = false
        }
        var numbers = [UInt32](repeating: .max, count: batch.series.count)
        for reading in readings {
            let (index, own) = (Int(reading), Int(batch.seriesIndices[Int(reading)]))
            if numbers[own] == .max {
                numbers[own] = UInt32(series.count)
                series.append(batch.series[own])
                slots.append(Slot(of: batch.series[own].device))
            }
            rows.append(
                Row(
                    slot: slots[Int(numbers[own])], series: numbers[own],
                    ref: ReadingPlace(position: position, reading: reading), time: batch.times[index],
                    value: batch.values[index], receivedAt: batch.receivedAt,
                    isHistory: batch.holdsHistory && batch.isHistory(index)))
        }
    }

    /// - Returns: The place in the log of each of the call's readings.
    mutating func fill(_ call: inout ScoreCall) -> [ReadingPlace] {
        if !isInLogOrder { rows.sort { $0.position < $1.position } }
        // Loops that only gather let the processor wait for many places in memory at once.
        let sorted = orderBySlot().map { rows[Int($0)] }
        // Series are numbered in the order of their use, so that the owner reads them from memory in one sweep.
        var numbers = [UInt32](repeating: .max, count: series.count)
        var used: [UInt32] = []
        used.reserveCapacity(series.count)
        call.reserve(rows.count)
        for row in sorted {
            if numbers[Int(row.series)] == .max {
                numbers[Int(row.series)] = UInt32(used.count)
                used.append(row.series)
            }
            call.append(
                slot: row.slot, series: numbers[Int(row.series)], time: row.time, value: row.value,
                receivedAt: row.receivedAt, position: row.position)
            if row.isHistory { call.markAsHistory(call.count - 1) }
        }
        _ = call.add(series: used.map { series[Int($0)] })
        return sorted.map(\.ref)
    }

    /// From this many rows on, counting the rows of each slot is faster than comparing rows.
    private static let countedMin = 256

    /// A stable sort of the rows' indices.
    private func orderBySlot() -> [UInt32] {
        guard rows.count >= Self.countedMin else {
            return (0..<UInt32(rows.count)).sorted { rows[Int($0)].slot < rows[Int($1)].slot }
        }
        var next = [Int](repeating: 0, count: Slot.count + 1)
        for row in rows { next[Int(row.slot.number) + 1] += 1 }
        for slot in 0..<Slot.count { next[slot + 1] += next[slot] }
        var order = [UInt32](repeating: 0, count: rows.count)
        for index in rows.indices {
            let slot = Int(rows[index].slot.number)
            order[next[slot]] = UInt32(index)
            next[slot] += 1
        }
        return order
    }
}
