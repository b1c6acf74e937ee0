import Ports
package import Telemetry

/// An in-memory readings record of the log that is accepted but not yet stored.
package struct IngestEntry: Hashable, Sendable {
    package let position: LogPosition
    package let readings: ReadingBatch
    /// When it was appended (or found in a replay).
    package let since: Moment
    /// In the order of `readings`; `unscored` where no verdict came yet.
    package var verdicts: VerdictBatch
    /// Readings still waiting for a verdict. At 0 the entry can be stored. Abandoned readings stay `unscored`.
    package var unscoredCount: Int
    /// Whether the verdicts are in the log, which allows evicting the entry from memory.
    package var isLogged = false

    package init(position: LogPosition, readings: ReadingBatch, since: Moment) {
        self.position = position
        self.readings = readings
        self.since = since
        verdicts = VerdictBatch(repeating: .unscored, count: readings.count)
        unscoredCount = readings.count
    }

    package var end: LogPosition { position + readings.count }
    package var isComplete: Bool { unscoredCount == 0 }
    var scored: ScoredBatch { ScoredBatch(position: position, readings: readings, verdicts: verdicts) }

    /// Returns a subrange of a fully scored entry.
    fileprivate func slice(_ range: Range<Int>) -> IngestEntry {
        var part = IngestEntry(position: position + range.lowerBound, readings: readings.slice(range), since: since)
        part.verdicts = verdicts.slice(range)
        part.unscoredCount = 0
        part.isLogged = isLogged
        return part
    }
}

/// Entries in log order; found by position, removed from the front.
package struct EntryWindow: Hashable, Sendable {
    private var slots: [IngestEntry] = []
    private var head = 0
    /// Total number of readings in all entries.
    package private(set) var readingsCount = 0

    package init() {}

    package var count: Int { slots.count - head }
    package var isEmpty: Bool { count == 0 }
    package var first: IngestEntry? { isEmpty ? nil : slots[head] }

    package mutating func append(_ entry: IngestEntry) {
        slots.append(entry)
        readingsCount += entry.readings.count
    }

    package mutating func removeFirst() -> IngestEntry {
        let entry = slots[head]
        head += 1
        readingsCount -= entry.readings.count
        // Compact when half is free, so that removal costs amortized O(1).
        if head >= 64, head * 2 >= slots.count {
            slots.removeFirst(head)
            head = 0
        }
        return entry
    }

    /// Splits the first entry at `position` if it contains that position and is fully scored.
    /// - Parameter keepsHead: Whether to keep the readings before `position`.
    package mutating func cutFirst(at position: LogPosition, keepsHead: Bool) {
        guard let entry = first, entry.isComplete, entry.position < position, position < entry.end else { return }
        let count = Int(position - entry.position)
        slots[head] = entry.slice(count..<entry.readings.count)
        if keepsHead { slots.insert(entry.slice(0..<count), at: head) } else { readingsCount -= count }
    }

    /// Removes the oldest entries, as far as their verdicts are in the log, until so many readings are left.
    mutating func evictLogged(keeping readingsMax: Int, before end: LogPosition) {
        guard count > 1 else { return }
        var excess = Int(clamping: end - self[0].position) - readingsMax
        while excess > 0, let first, first.isComplete, first.isLogged { excess -= removeFirst().readings.count }
    }

    /// - Returns: How many of the removed readings had no verdict.
    mutating func remove(through position: LogPosition) -> Int {
        var unscored = 0
        while let first, first.end <= position { unscored += removeFirst().unscoredCount }
        return unscored
    }

    /// How many entries from the front fit into one transaction, and how many readings they have.
    func storable(readingsMax most: Int) -> (count: Int, readings: Int) {
        var (taken, readings) = (0, 0)
        while taken < count, self[taken].isComplete, readings < most {
            // An entry that would exceed the limit waits for the next transaction, unless it is the first.
            guard taken == 0 || readings + self[taken].readings.count <= most else { break }
            guard taken == 0 || self[taken].position == self[taken - 1].end else { break }
            readings += self[taken].readings.count
            taken += 1
        }
        return (taken, readings)
    }

    /// Where the first entry that lacks a verdict begins.
    var firstUnscored: LogPosition? { slots[head...].first { !$0.isComplete }?.position }

    /// Returns the entries of a failed transaction to the front, in order.
    package mutating func putBack(_ entries: [IngestEntry]) {
        slots.replaceSubrange(0..<head, with: entries)
        readingsCount += entries.reduce(0) { $0 + $1.readings.count }
        head = 0
    }

    package subscript(index: Int) -> IngestEntry {
        _read { yield slots[head + index] }
    }

    /// The index of the entry at `position`, or nil if it is no longer in memory.
    package func index(at position: LogPosition) -> Int? {
        let index = firstIndex(atOrAfter: position)
        return index < count && slots[head + index].position == position ? index : nil
    }

    package func firstIndex(atOrAfter position: LogPosition) -> Int {
        slots[head...].partitionPoint { $0.position < position } - head
    }

    package mutating func modify<Answer>(
        at index: Int, _ change: (inout IngestEntry) -> Answer
    ) -> Answer {
        change(&slots[head + index])
    }
}
