import Telemetry

/// The scores of readings, bit for bit: a byte for a score in whole hundredths, and eight more for any other.
package enum ScoreColumn {
    private static let inFull: UInt8 = 255

    /// The score without its places after the second. It never rises, so it stays on its side of the alarm line.
    package static func cut(_ score: Double) -> Double {
        let nearest = (score * 100).nearestWhole
        return (nearest / 100 > score ? nearest - 1 : nearest) / 100
    }

    static func write(_ rows: ArraySlice<StoredReading>, to output: inout ByteWriter) {
        var others: [UInt64] = []
        for index in rows.indices {
            let score = rows[index].score
            let hundredths = score >= 0 && score <= 1 ? UInt8(score * 100 + 0.5) : 0
            let isExact = (Double(hundredths) / 100).bitPattern == score.bitPattern
            output.write(isExact ? hundredths : inFull)
            if !isExact { others.append(score.bitPattern) }
        }
        BytePlanes.write(others, to: &output)
    }

    static func read(_ input: inout ByteReader, into rows: inout [StoredReading]) throws(FormatError) {
        let bytes = try input.readBytes(count: rows.count)
        var others = try BytePlanes.read(bytes.count { $0 == inFull }, from: &input).makeIterator()
        for index in rows.indices {
            rows[index].score =
                bytes[index] == inFull ? Double(bitPattern: others.next() ?? 0) : Double(bytes[index]) / 100
        }
    }
}

/// The rest of the verdicts, for each run of equal ones: its length, a byte of flags, the model, and the reason if any.
enum VerdictColumn {
    /// The bits of the flags above those of the result.
    private static let (late, reasoned): (UInt8, UInt8) = (0x40, 0x80)

    static func write(_ rows: ArraySlice<StoredReading>, to output: inout ByteWriter) {
        var start = rows.startIndex
        while start < rows.endIndex {
            let first = rows[start]
            var end = start + 1
            while end < rows.endIndex, rows[end].result == first.result, rows[end].isLate == first.isLate,
                rows[end].model == first.model, case .none = rows[end].reason, case .none = first.reason
            {
                end += 1
            }
            output.writeVarint(end - start)
            output.write(first.result.rawValue | (first.isLate ? late : 0) | (first.reason == nil ? 0 : reasoned))
            output.writeSignedVarint(first.model)
            if let reason = first.reason { output.write(string: Verdict.bounded(reason)) }
            start = end
        }
    }

    static func read(_ input: inout ByteReader, into rows: inout [StoredReading]) throws(FormatError) {
        var start = 0
        while start < rows.count {
            let end = start + (try input.readCount(of: "equal verdicts", max: rows.count - start))
            let flags = try input.readUInt8()
            guard end > start, let result = ScoreResult(rawValue: flags & (late - 1)) else {
                throw .invalid(what: "verdict")
            }
            let model = try input.readSignedVarint()
            for index in start..<end {
                rows[index].result = result
                rows[index].isLate = flags & late != 0
                rows[index].model = model
            }
            if flags & reasoned != 0 {
                rows[start].reason = try input.readString("a reason", utf8CountMax: Verdict.reasonUTF8CountMax)
            }
            start = end
        }
    }
}
