package import Ports
package import Telemetry

/// A request from an origin to an owner to score readings. Its columns are sorted by slot, then in log order.
///
/// Each reading carries its position in the origin's log. The owner detects retries by (origin, position).
package struct ScoreCall: Hashable, Sendable {
    /// The range of the call's readings that belongs to one slot.
    package struct Part: Hashable, Sendable {
        package let slot: Slot
        package let readings: Range<Int>
        /// Log position of the slot's first reading in this call. Cached verdicts before it can be dropped.
        package let start: LogPosition

        package init(slot: Slot, readings: Range<Int>, start: LogPosition) {
            self.slot = slot
            self.readings = readings
            self.start = start
        }

        /// Splits the part after `count` readings.
        package func split(after count: Int) -> (Part, Part) {
            let middle = readings.lowerBound + count
            return (
                Part(slot: slot, readings: readings.lowerBound..<middle, start: start),
                Part(slot: slot, readings: middle..<readings.upperBound, start: start)
            )
        }
    }

    package let origin: LogID
    /// The origin's process run. The log survives a restart, but call numbers start over.
    package let writer: WriterID
    package let number: CallNumber
    package private(set) var parts: [Part] = []
    /// How often each slot was redirected before this call. A missing slot means zero.
    package private(set) var moves: [Slot: UInt8] = [:]
    package private(set) var series: [Series] = []
    package private(set) var seriesIndices: [UInt32] = []
    package private(set) var times: [Instant] = []
    package private(set) var values: [Double] = []
    package private(set) var receivedAt: [Instant] = []
    package private(set) var positions: [LogPosition] = []
    /// Which readings are history. The column ends with the last one that is, so it is usually empty.
    package private(set) var history: [Bool] = []

    /// The owner's wall clock when the call arrived. The owner sets it; it is not sent.
    package var arrivedAt: Instant?
    /// The index of the first series that the owner has added by a formula. It is not sent either.
    var derivedFrom = UInt32.max
    /// The indices of the readings that a `Replacement` may apply to. The owner sets them too.
    var replacements: Set<Int> = []

    package init(origin: LogID, writer: WriterID, number: CallNumber) {
        self.origin = origin
        self.writer = writer
        self.number = number
    }

    package var count: Int { times.count }

    package subscript(index: Int) -> Reading {
        Reading(series: series[Int(seriesIndices[index])], time: times[index], value: values[index])
    }

    package mutating func reserve(_ count: Int) {
        seriesIndices.reserveCapacity(count)
        times.reserveCapacity(count)
        values.reserveCapacity(count)
        receivedAt.reserveCapacity(count)
        positions.reserveCapacity(count)
    }

    package func moves(of slot: Slot) -> UInt8 { moves[slot] ?? 0 }

    package mutating func note(moves count: UInt8, of slot: Slot) {
        if count > 0 { moves[slot] = count }
    }

    package func isHistory(_ index: Int) -> Bool { index < history.count && history[index] }

    func isDerived(_ index: Int) -> Bool { seriesIndices[index] >= derivedFrom }

    /// Whether two readings of one device are judged together. A row ends with its request, because load decides which
    /// requests share a call. Derived readings form a row of their own, or they would explain any fault of their operands.
    func mayShareRow(_ one: Int, _ other: Int) -> Bool {
        times[one] == times[other] && receivedAt[one] == receivedAt[other] && isDerived(one) == isDerived(other)
    }

    package mutating func markAsHistory(_ index: Int) {
        while history.count <= index { history.append(false) }
        history[index] = true
    }

    /// Appends a batch's series and returns the offset to add to its readings' series indices.
    package mutating func add(series added: [Series]) -> UInt32 {
        defer { if series.isEmpty { series = added } else { series += added } }
        return UInt32(series.count)
    }

    /// Gives an empty call all its readings.
    /// - Parameter slots: That of each reading, in rising order.
    mutating func fill(
        slots: [Slot], series: [Series], seriesIndices: [UInt32], times: [Instant], values: [Double],
        receivedAt: [Instant], positions: [LogPosition]
    ) {
        (self.series, self.seriesIndices, self.times) = (series, seriesIndices, times)
        (self.values, self.receivedAt, self.positions) = (values, receivedAt, positions)
        var start = 0
        for index in slots.indices where index + 1 == slots.count || slots[index + 1] != slots[index] {
            parts.append(Part(slot: slots[index], readings: start..<index + 1, start: positions[start]))
            start = index + 1
        }
    }

    /// Appends a reading; slots must come in rising order.
    package mutating func append(
        slot: Slot, series: UInt32, time: Instant, value: Double, receivedAt: Instant, position: LogPosition
    ) {
        if let last = parts.last, last.slot == slot {
            parts[parts.count - 1] = Part(
                slot: slot, readings: last.readings.lowerBound..<(count + 1), start: last.start)
        } else {
            parts.append(Part(slot: slot, readings: count..<(count + 1), start: position))
        }
        seriesIndices.append(series)
        times.append(time)
        values.append(value)
        self.receivedAt.append(receivedAt)
        positions.append(position)
    }
}

/// An owner's answer to a call.
package struct ScoreAnswer: Hashable, Sendable {
    /// Verdicts in request order, omitting slots that moved.
    package let verdicts: VerdictBatch
    /// The slots that were not scored and their new owners, sorted by slot.
    package let moved: [SlotMove]

    package init(verdicts: VerdictBatch, moved: [SlotMove] = []) {
        self.verdicts = verdicts
        self.moved = moved
    }
}

package struct SlotMove: Hashable, Sendable {
    package let slot: Slot
    package let owner: Owner

    package init(_ slot: Slot, to owner: Owner) {
        self.slot = slot
        self.owner = owner
    }
}

/// Sequence number of a call, unique within one process run of the origin.
package struct CallNumber: Hashable, Comparable, Sendable {
    package let number: UInt64

    package init(_ number: UInt64) {
        self.number = number
    }

    package static func < (lhs: CallNumber, rhs: CallNumber) -> Bool { lhs.number < rhs.number }
}
