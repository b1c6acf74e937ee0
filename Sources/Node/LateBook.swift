import Core
import Ports
import Telemetry

/// The rows that wait for `LateJoin`. A file keeps them until they are in the log, so they outlast a crash.
/// While the disk refuses or hangs, a record in the store stands in for it.
actor LateBook {
    struct File: Sendable {
        let read: @Sendable () async -> LateRows
        /// Returns false if the disk refuses.
        let keep: @Sendable (LateRows) async -> Bool
    }

    /// Scoring calls wait for a save, and other nodes give those up after five seconds.
    struct Patience: Sendable {
        var disk = Duration.seconds(2)
        var store = Duration.seconds(2)
    }

    /// The file rounds each span's end up by at most these microseconds, about a minute. An operand that always lags
    /// would otherwise cost a sync for each reading.
    static let slack: Int64 = 1 << 26 - 1
    private static let retryPause = Duration.seconds(1)
    private static let seriesMax = 10_000_000
    private static let nameBytesMax = 1_024

    let unkept: UnkeptRows
    private let file: File
    private let store: any RecordStore
    private let patience: Patience
    private let warn: @Sendable (Set<Series>) -> Void
    private let diskCalls = Impatience()
    private let storeCalls = Impatience()
    /// Each run of a node has a record of its own, so it overwrites none that it has not read.
    private let key: SourceRecord.Key
    private var waiting = LateRows()
    private var taken = LateRows()
    private var hasRead = (file: false, store: false)
    /// The records of former runs, whose rows the book has taken over.
    private var inherited: Set<SourceRecord.Key> = []
    /// What this run's record holds; nil after a write that may have failed.
    private var recorded: LateRows? = LateRows()
    private var warned = LateRows()
    private var saving: Task<Void, Never>?

    /// - Parameter warn: Takes the series whose rows are in neither place.
    init(
        _ file: File, _ store: any RecordStore, node: String, patience: Patience = Patience(),
        warn: @escaping @Sendable (Set<Series>) -> Void
    ) async {
        (self.file, self.store, self.patience, self.warn) = (file, store, patience, warn)
        unkept = UnkeptRows(node: node)
        key = SourceRecord.Key(scope: "late-rows/" + node, topic: "\(UInt64.random(in: 0 ... .max))")
        await readFile()
    }

    private func readFile() async {
        guard !hasRead.file, let rows = try? await diskCalls.wait(patience.disk, for: file.read) else { return }
        hasRead.file = true
        waiting.add(rows)
    }

    /// Takes over what former runs have left in the store. It is free once the store has answered.
    func readStore() async {
        guard !hasRead.store, let records = try? await store.sourceRecords() else { return }
        hasRead.store = true
        for (other, text) in records where other.scope == key.scope && other != key {
            guard let rows = try? ByteReader.read(all: HexText.bytes(of: text) ?? [], Self.read) else { continue }
            waiting.add(rows)
            inherited.insert(other)
        }
    }

    /// - Returns: false while only memory has the book's rows.
    @discardableResult func add(_ rows: LateRows) async -> Bool {
        waiting.add(rows)
        if rows != LateRows() { await save() }
        return unkept.isEmpty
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

    /// Runs until it is cancelled. `LateJoin` may wait for the store for an hour before it saves again.
    func keepTrying() async {
        while (try? await Task.sleep(for: Self.retryPause)) != nil {
            if !unkept.isEmpty { await save() }
        }
    }

    /// Saves take turns, so that no older one overwrites a newer. They go on while the node stops.
    private func save() async {
        saving = Task { [saving] in
            await saving?.value
            await readFile()
            await write(all, replacing: inherited)
        }
        await saving?.value
    }

    private func write(_ rows: LateRows, replacing old: Set<SourceRecord.Key>) async {
        let isOnDisk = hasRead.file ? try? await diskCalls.wait(patience.disk) { await self.file.keep(rows) } : nil
        let rest = isOnDisk == true ? LateRows() : rows
        guard rest != recorded || !old.isEmpty else { return unkept.clear() }
        var writer = ByteWriter()
        if rest != LateRows() { Self.write(rest, to: &writer) }
        let text = writer.withUnsafeBytes { HexText.text(of: $0) }
        let records = Dictionary(uniqueKeysWithValues: old.map { ($0, "") } + [(key, text)])
        do {
            try await storeCalls.wait(patience.store) { try await self.store.put(sourceRecords: records) }
            recorded = rest
            inherited.subtract(old)
            unkept.clear()
        } catch {
            recorded = nil
            if unkept.isEmpty || rest != warned { warn(rest.series) }
            warned = rest
            unkept.note(rest, isRefused: isOnDisk == false)
        }
    }

    private var all: LateRows {
        func rounded(_ spans: LateRows.Spans) -> LateRows.Spans {
            spans.mapValues { $0.lowerBound...Instant(microseconds: $0.upperBound.microseconds | Self.slack) }
        }
        var all = waiting
        all.add(taken)
        return LateRows(live: rounded(all.live), history: rounded(all.history), outdated: rounded(all.outdated))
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

extension LateBook.File {
    /// - Parameter copy: nil on a node that keeps nothing.
    init(in copy: LocalCopy?) {
        self.init(read: { await copy?.readLateRows() ?? LateRows() }, keep: { await copy?.keep($0) ?? true })
    }
}
