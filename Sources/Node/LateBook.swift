import Core
import Telemetry

/// The rows that wait for `LateJoin`. A file keeps them until they are in the log, so they outlast a crash.
actor LateBook {
    /// The file rounds each span's end up by at most these microseconds, about a minute. An operand that always lags
    /// would otherwise cost a sync for each reading.
    static let slack: Int64 = 1 << 26 - 1
    private static let seriesMax = 10_000_000
    private static let nameBytesMax = 1_024

    private let copy: LocalCopy?
    private var waiting: LateRows
    private var taken = LateRows()

    init(_ copy: LocalCopy?) async {
        self.copy = copy
        waiting = await copy?.readLateRows() ?? LateRows()
    }

    func add(_ rows: LateRows) async {
        guard rows != LateRows() else { return }
        waiting.add(rows)
        await save()
    }

    /// Call `finish` afterwards.
    func take() -> LateRows {
        taken = exchange(&waiting, with: LateRows())
        return taken
    }

    func finish(leaving undone: LateRows) async {
        taken = LateRows()
        waiting.add(undone)
        await save()
    }

    private func save() async {
        func rounded(_ spans: LateRows.Spans) -> LateRows.Spans {
            spans.mapValues { $0.lowerBound...Instant(microseconds: $0.upperBound.microseconds | Self.slack) }
        }
        var all = waiting
        all.add(taken)
        await copy?.keep(
            LateRows(live: rounded(all.live), history: rounded(all.history), outdated: rounded(all.outdated)))
    }

    static func write(_ rows: LateRows, to writer: inout ByteWriter) {
        for spans in [rows.live, rows.history, rows.outdated] {
            writer.writeVarint(spans.count)
            for (series, span) in spans {
                for text in [series.device.text, series.metric.text] { writer.write(string: text) }
                for time in [span.lowerBound, span.upperBound] { writer.write(time.microseconds) }
            }
        }
    }

    static func read(_ reader: inout ByteReader) throws(FormatError) -> LateRows {
        func text() throws(FormatError) -> String { try reader.readString("name", utf8CountMax: nameBytesMax) }
        func spans() throws(FormatError) -> LateRows.Spans {
            var spans = LateRows.Spans()
            for _ in 0..<(try reader.readCount(of: "series", max: seriesMax)) {
                let series = try Series(device: DeviceID(unchecked: text()), metric: Metric(unchecked: text()))
                let (from, to) = try (reader.readInt64(), reader.readInt64())
                spans[series] = Instant(microseconds: from)...Instant(microseconds: max(from, to))
            }
            return spans
        }
        return try LateRows(live: spans(), history: spans(), outdated: spans())
    }
}
