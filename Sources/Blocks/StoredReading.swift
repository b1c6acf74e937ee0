package import Ports
package import Telemetry

/// A reading and its verdict, with the store's numbers in place of names.
package struct StoredReading: Hashable, Sendable {
    package var series: Int64
    /// Microseconds since 1970.
    package var time: Int64
    package var value: Double
    package var score: Double
    package var model: Int64
    package var result: ScoreResult
    package var isLate: Bool
    package var reason: String?

    package init(
        series: Int64, time: Int64, value: Double, score: Double = 0, model: Int64 = 0, result: ScoreResult = .normal,
        isLate: Bool = false, reason: String? = nil
    ) {
        (self.series, self.time, self.value, self.score) = (series, time, value, score)
        (self.model, self.result, self.isLate, self.reason) = (model, result, isLate, reason)
    }

    package var point: HistoryPoint {
        HistoryPoint(time: Instant(microseconds: time), value: value, score: score, result: result)
    }

    /// The order of readings is by series, time and value. Of two duplicates, neither precedes the other.
    package func precedes(_ other: StoredReading) -> Bool {
        if series != other.series { return series < other.series }
        return time != other.time ? time < other.time : value < other.value
    }
}

/// These work on readings that are in order.
extension ArraySlice<StoredReading> {
    /// The index of the first reading that is not `isBefore`, by bisection.
    @inline(__always) package func firstIndex(past isBefore: (StoredReading) -> Bool) -> Int {
        var (low, high) = (startIndex, endIndex)
        while low < high {
            let middle = low + (high - low) / 2
            if isBefore(self[middle]) { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// Reads the fields in place, because a copy of each reading would cost as much as decoding it.
    package func pour(into sink: inout some ReadingSink) {
        withUnsafeBufferPointer { rows in
            for index in rows.indices { sink.add(rows[index].value, at: Instant(microseconds: rows[index].time)) }
        }
    }

    /// The readings of one series.
    package func of(_ series: Int64) -> Self {
        let rest = self[firstIndex(past: { $0.series < series })...]
        return rest[..<rest.firstIndex(past: { $0.series == series })]
    }

    /// Those of a series' readings that lie in a span of time.
    package func within(_ times: ClosedRange<Int64>) -> Self {
        let rest = self[firstIndex(past: { $0.time < times.lowerBound })...]
        return rest[..<rest.firstIndex(past: { $0.time <= times.upperBound })]
    }

    /// Sums up the readings of one series; nil if there are none.
    package var digest: SpanDigest? {
        guard let first else { return nil }
        var digest = SpanDigest(first.value, at: Instant(microseconds: first.time))
        for index in indices.dropFirst() { digest.add(self[index].value, at: Instant(microseconds: self[index].time)) }
        return digest
    }

    /// The indices of each series' readings.
    package var segments: [Range<Int>] {
        withUnsafeBufferPointer { [startIndex] rows in
            var (segments, start): ([Range<Int>], Int) = ([], 0)
            for index in rows.indices where index + 1 == rows.count || rows[index + 1].series != rows[index].series {
                segments.append(startIndex + start..<startIndex + index + 1)
                start = index + 1
            }
            return segments
        }
    }

    /// The readings of both, in order. Of two duplicates, the one in `self` stays.
    package func merged(with other: Self) -> [StoredReading] {
        var all: [StoredReading] = []
        all.reserveCapacity(count + other.count)
        var (left, right) = (startIndex, other.startIndex)
        while left < endIndex, right < other.endIndex {
            if other[right].precedes(self[left]) {
                all.append(other[right])
                right += 1
            } else {
                if !self[left].precedes(other[right]) { right += 1 }
                all.append(self[left])
                left += 1
            }
        }
        all += self[left...]
        all += other[right...]
        return all
    }
}

extension [StoredReading] {
    /// The readings in order. Of two duplicates the first stays: runs hold a reading twice after a salvage.
    package func orderedWithoutDuplicates() -> [StoredReading] {
        let keys = indices.map { (series: self[$0].series, time: self[$0].time, value: self[$0].value) }
        return ReadingOrder.indices(of: keys).map { self[Int($0)] }
    }
}
