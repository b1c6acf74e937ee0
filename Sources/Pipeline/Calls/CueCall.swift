import Core
import Ports
package import Telemetry
import Transport

/// What a node has found out about its cues since a cursor.
package struct CueReply: Hashable, Sendable, WireValue {
    /// With the longest tracks, a reply has about 2 MB.
    static let countMax = 200

    let reports: [CueWatch.Report]
    let cursor: UInt64

    init(_ page: (reports: [CueWatch.Report], cursor: UInt64)) { (reports, cursor) = page }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.writeVarint(cursor)
        writer.writeVarint(reports.count)
        for report in reports {
            let test = report.cue.test
            try writer.write(report.cue.series)
            writer.writeVarint(test.states.count)
            for state in test.states { writer.write(string: state) }
            for bound in [test.low, test.high] {
                try writer.write(optional: bound) { (writer, bound) throws(FormatError) in writer.write(bound) }
            }
            writer.write(report.track.step)
            writer.writeVarint(report.track.runs.count)
            for run in report.track.runs {
                writer.write(run.word.rawValue)
                writer.write(run.first.microseconds)
                writer.write(run.last.microseconds)
            }
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        cursor = try reader.readVarint()
        reports = try (0..<reader.readCount(of: "cues", max: Self.countMax)).map { _ throws(FormatError) in
            let series = try reader.readSeries()
            let states = try (0..<reader.readCount(of: "states", max: StateWord.countMax)).map {
                _ throws(FormatError) in
                try reader.readString("state", utf8CountMax: StateWord.bytesMax)
            }
            let bounds = try (0..<2).map { _ throws(FormatError) in
                try reader.readOptional { (reader) throws(FormatError) in try reader.readFinite() }
            }
            let test = Circumstance.Test(states: states, low: bounds[0], high: bounds[1])
            return CueWatch.Report(Cue(series, test), try Self.readTrack(&reader))
        }
    }

    private static func readTrack(_ reader: inout ByteReader) throws(FormatError) -> CueTrack {
        let step = try reader.readInt64()
        let runs = try (0..<reader.readCount(of: "runs", max: CueTrack.runsMax)).map { _ throws(FormatError) in
            guard let word = CueTrack.Run.Word(rawValue: try reader.readUInt8()) else { throw .invalid(what: "run") }
            let (first, last) = (try reader.readInt64(), try reader.readInt64())
            return CueTrack.Run(word, from: Instant(microseconds: first), through: Instant(microseconds: last))
        }
        guard let track = CueTrack(runs, step: step) else { throw .invalid(what: "track") }
        return track
    }
}
