package import Ports
import Telemetry

/// What charts and summaries need of a block of one series.
package struct BlockHead: Hashable, Sendable {
    package let digest: SpanDigest
    /// The lowest and the highest reading that is no anomaly, oldest first.
    package let extremes: [HistoryPoint]
}

extension BlockHead {
    /// - Returns: nil without readings.
    package init?(of rows: ArraySlice<StoredReading>) {
        guard let digest = rows.digest else { return nil }
        var (low, high): (Int?, Int?)
        for index in rows.indices {
            let value = rows[index].value
            guard rows[index].result != .anomaly else { continue }
            if low.map({ value < rows[$0].value }) ?? true { low = index }
            if high.map({ value > rows[$0].value }) ?? true { high = index }
        }
        self.init(digest: digest, extremes: Set([low, high].compactMap(\.self)).sorted().map { rows[$0].point })
    }

    func write(to output: inout ByteWriter) {
        let start = digest.start.microseconds
        output.writeVarint(digest.count)
        output.writeVarint(2 * digest.rises + (digest.falls ? 1 : 0))
        output.write(start)
        output.writeSignedVarint(digest.end.microseconds &- start)
        for number in [digest.first, digest.last, digest.low, digest.high, digest.scaledSum] { output.write(number) }
        for point in extremes {
            output.writeSignedVarint(point.time.microseconds &- start)
            output.write(point.value)
            output.write(point.score)
            output.write(point.result.rawValue)
        }
    }

    init(from input: inout ByteReader) throws(FormatError) {
        let count = try input.readCount(of: "readings", max: BlockCodec.readingsMax)
        let trend = try input.readCount(of: "rises", max: 2 * count)
        let start = try input.readInt64()
        let end = start &+ (try input.readSignedVarint())
        var digest = SpanDigest(try input.readDouble(), at: Instant(microseconds: start))
        (digest.count, digest.end) = (count, Instant(microseconds: end))
        (digest.rises, digest.falls) = (trend / 2, trend % 2 == 1)
        (digest.last, digest.low) = (try input.readDouble(), try input.readDouble())
        (digest.high, digest.scaledSum) = (try input.readDouble(), try input.readDouble())
        guard count > 0, start <= end, digest.low <= digest.high else { throw .invalid(what: "head of a block") }
        var extremes: [HistoryPoint] = []
        while !input.isAtEnd, extremes.count < 2 {
            let time = Instant(microseconds: start &+ (try input.readSignedVarint()))
            let (value, score) = (try input.readDouble(), try input.readDouble())
            guard let result = ScoreResult(rawValue: try input.readUInt8()) else { throw .invalid(what: "result") }
            extremes.append(HistoryPoint(time: time, value: value, score: score, result: result))
        }
        self.init(digest: digest, extremes: extremes)
    }
}
