/// One measured value. Readings with the same series, time and value are duplicates.
package struct Reading: Hashable, Sendable {
    package let series: Series
    package let time: Instant
    /// Finite; never −0.
    package let value: Double

    package init(series: Series, time: Instant, value: Double) {
        self.series = series
        self.time = time
        self.value = value
    }
}

/// Readings received together, in columns: reading `i` is `series[seriesIndices[i]]`, `times[i]` and `values[i]`.
///
/// Every later stage works by column: the log copies them, the ring looks up each series once, and the store binds
/// them. `series` lists each distinct series once, in order of first appearance.
package struct ReadingBatch: Hashable, Sendable {
    /// The receive time, by the wall clock of the accepting node.
    package let receivedAt: Instant
    package let series: [Series]
    package let seriesIndices: [UInt32]
    package let times: [Instant]
    package let values: [Double]
    /// Whether the readings older than `historyAge` are history, which raises no alerts (docs/send/history.md).
    package private(set) var holdsHistory = false

    /// The age at receipt beyond which a reading of a marked batch is history, in microseconds.
    package static let historyAge: Int64 = 900_000_000
    /// The age up to which old readings may come from an agent's buffer instead of an import: one day.
    package static let bufferedAgeMax: Int64 = 86_400_000_000

    /// - Precondition: the three columns are equally long and every index is within `series`. Decoders check first.
    package init(
        receivedAt: Instant, series: [Series], seriesIndices: [UInt32], times: [Instant], values: [Double]
    ) {
        precondition(
            seriesIndices.count == times.count && times.count == values.count,
            "columns of \(seriesIndices.count), \(times.count), \(values.count) readings")
        precondition(seriesIndices.allSatisfy { $0 < series.count }, "a series index beyond \(series.count) series")
        self.receivedAt = receivedAt
        self.series = series
        self.seriesIndices = seriesIndices
        self.times = times
        self.values = values
    }

    /// For tests and small callers; the parser fills the columns itself.
    package init(receivedAt: Instant, readings: [Reading]) {
        var builder = Builder(receivedAt: receivedAt)
        for reading in readings { builder.append(reading) }
        self = builder.build()
    }

    package var count: Int { times.count }
    package var isEmpty: Bool { times.isEmpty }

    package subscript(index: Int) -> Reading {
        Reading(series: series[Int(seriesIndices[index])], time: times[index], value: values[index])
    }

    /// The batch with its old readings marked as history. A batch without old readings stays as it is.
    package func markedAsHistory() -> ReadingBatch {
        var marked = self
        marked.holdsHistory = times.contains(where: isOld)
        return marked
    }

    package func isHistory(_ index: Int) -> Bool { holdsHistory && isOld(times[index]) }

    private func isOld(_ time: Instant) -> Bool { receivedAt.microseconds(since: time) > Self.historyAge }

    /// The readings of `range`, with only the series they use.
    package func slice(_ range: Range<Int>) -> ReadingBatch {
        range == 0..<count ? self : picking(range)
    }

    /// The batch of an agent, which sends imports and the readings that it had to buffer in the same way. A buffer
    /// reaches the present and spans less than a day.
    package func markedUnlessBuffered() -> ReadingBatch {
        let marked = markedAsHistory()
        guard marked.holdsHistory else { return self }
        let isRecent = times.allSatisfy { receivedAt.microseconds(since: $0) <= Self.bufferedAgeMax }
        return (isRecent && !times.allSatisfy(isOld) ? self : marked).inOrder()
    }

    /// A batch with history in the order in which detectors learn.
    package func historyInOrder() -> ReadingBatch { holdsHistory ? inOrder() : self }

    /// The batch with each series oldest first.
    private func inOrder() -> ReadingBatch {
        var newest = [Instant](repeating: .distantPast, count: series.count)
        for (number, time) in zip(seriesIndices, times) {
            if time < newest[Int(number)] { return picking(times.indices.sorted { times[$0] < times[$1] }) }
            newest[Int(number)] = time
        }
        return self
    }

    /// The readings at these indices, with only the series they use.
    package func picking(_ indices: some Sequence<Int>) -> ReadingBatch {
        let picked = Array(indices)
        var (renumbered, used) = ([UInt32](repeating: .max, count: series.count), [Int]())
        let numbers = picked.map { index in
            let old = Int(seriesIndices[index])
            if renumbered[old] == .max {
                renumbered[old] = UInt32(used.count)
                used.append(old)
            }
            return renumbered[old]
        }
        let slice = ReadingBatch(
            receivedAt: receivedAt, series: used.map { series[$0] }, seriesIndices: numbers,
            times: picked.map { times[$0] }, values: picked.map { values[$0] })
        return holdsHistory ? slice.markedAsHistory() : slice
    }
}

extension ReadingBatch {
    /// Fills the columns one reading at a time.
    package struct Builder: Sendable {
        package let receivedAt: Instant
        package private(set) var series: [Series] = []
        private var seriesIndices: [UInt32] = []
        private var times: [Instant] = []
        private var values: [Double] = []
        private var known: [Series: UInt32] = [:]

        package init(receivedAt: Instant) {
            self.receivedAt = receivedAt
        }

        package var count: Int { times.count }

        /// The index of `series` in this batch, added on first sight.
        package mutating func index(of series: Series) -> UInt32 {
            if let index = known[series] { return index }
            let index = add(series)
            known[series] = index
            return index
        }

        /// Adds a series that the caller knows to be new here.
        private mutating func add(_ series: Series) -> UInt32 {
            self.series.append(series)
            return UInt32(self.series.count - 1)
        }

        package mutating func append(series index: UInt32, time: Instant, value: Double) {
            seriesIndices.append(index)
            times.append(time)
            values.append(value)
        }

        package mutating func append(_ reading: Reading) {
            append(series: index(of: reading.series), time: reading.time, value: reading.value)
        }

        package consuming func build() -> ReadingBatch {
            ReadingBatch(
                receivedAt: receivedAt, series: series, seriesIndices: seriesIndices, times: times, values: values)
        }
    }
}
