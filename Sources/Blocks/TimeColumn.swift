import Telemetry

/// The series and the times of readings.
///
/// It holds the number of series, the step to each one's number with the count of its readings, the unit of time, and
/// the times. A series' first time is a difference to the first time of the series before. The others are differences of
/// differences, which are 0 for a steady sensor. All arithmetic wraps, so every time comes back exactly.
enum TimeColumn {
    static func write(_ rows: ArraySlice<StoredReading>, _ segments: [Range<Int>], to output: inout ByteWriter) {
        output.writeVarint(segments.count)
        var series: Int64 = 0
        for segment in segments {
            output.writeSignedVarint(rows[segment.lowerBound].series &- series)
            output.writeVarint(segment.count)
            series = rows[segment.lowerBound].series
        }
        let unit: Int64 =
            rows.indices.allSatisfy { rows[$0].time % 1_000_000 == 0 }
            ? 1_000_000 : rows.indices.allSatisfy { rows[$0].time % 1_000 == 0 } ? 1_000 : 1
        output.writeSignedVarint(unit)
        var (start, step): (Int64, Int64) = (0, 0)
        for segment in segments {
            var last = rows[segment.lowerBound].time / unit
            output.writeSignedVarint(last &- start)
            start = last
            for index in segment.dropFirst() {
                let time = rows[index].time / unit
                output.writeSignedVarint(time &- last &- step)
                (step, last) = (time &- last, time)
            }
        }
    }

    /// Fills in `rows`, and returns the indices of each series.
    static func read(_ input: inout ByteReader, into rows: inout [StoredReading]) throws(FormatError) -> [Range<Int>] {
        var segments: [Range<Int>] = []
        var (series, end): (Int64, Int) = (0, 0)
        for _ in 0..<(try input.readCount(of: "series", max: rows.count)) {
            series &+= try input.readSignedVarint()
            let count = try input.readCount(of: "readings of a series", max: rows.count - end)
            guard count > 0 else { throw .invalid(what: "series without readings") }
            for index in end..<end + count { rows[index].series = series }
            segments.append(end..<end + count)
            end += count
        }
        guard end == rows.count else { throw .invalid(what: "count of readings") }
        let unit = try input.readSignedVarint()
        var (start, step): (Int64, Int64) = (0, 0)
        for segment in segments {
            start &+= try input.readSignedVarint()
            var time = start
            rows[segment.lowerBound].time = time &* unit
            for index in segment.dropFirst() {
                step &+= try input.readSignedVarint()
                time &+= step
                rows[index].time = time &* unit
            }
        }
        return segments
    }
}
