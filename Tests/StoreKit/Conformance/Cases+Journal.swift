import Ports
import Telemetry
import Testing

extension ConformanceCase {
    static let journal: [ConformanceCase] = [
        .init("an entry of the journal stays on record when it is withdrawn", entriesAreKept),
        .init("the journal selects by series, author and offset", entriesAreSelected),
        .init("a note that is added again only grows", notesGrow),
        .init("the entry of an import takes its further devices", importsGrow),
        .init("a log gets each reading of its window once, in order", logIsFilled),
    ]

    private static func entriesAreKept(_ store: any Store) async throws {
        let remark = Alarm.Remark(by: "Änne", at: Make.time(0), note: "it's <loose>\n")
        var (strike, note, struck) = (
            JournalEntry(.strike, remark), JournalEntry(.note, remark), JournalEntry.Readings()
        )
        struck.add(850)
        (strike.id, strike.device, strike.metric) = ("s", Make.series("d").device, Make.series("d").metric)
        (strike.span, strike.readings) = (Make.time(-20)..<Make.time(-10), struck)
        strike.body = [0, 1, 255]
        (note.id, note.place, note.link) = ("n", "Hall", "alarm")
        for entry in [strike, note, strike] { #expect(try await store.add(entry)) }
        #expect(try await store.journal(JournalQuery(.note, .strike)) == [note, strike])
        #expect(try await store.journal(JournalQuery(.note, .strike, in: Make.time(-15)..<Make.time(0))) == [strike])
        let withdrawal = Alarm.Remark(by: "Bo", at: Make.time(5), note: "")
        for remark in [withdrawal, remark] { try await store.withdraw("s", remark) }
        var query = JournalQuery(.strike)
        #expect(try await store.journal(query) == [])
        (query.withWithdrawn, query.device, strike.withdrawal) = (true, strike.device, withdrawal)
        #expect(try await store.journal(query) == [strike])
    }

    private static func notesGrow(_ store: any Store) async throws {
        var note = JournalEntry(.note, Alarm.Remark(by: "Bo", at: Make.time(0), note: "doubt"))
        note.id = "n"
        for (start, end): (Int64, Int64) in [(0, 10), (5, 30), (-5, 20)] {
            note.span = Make.time(start)..<Make.time(end)
            #expect(try await store.add(note))
        }
        note.span = Make.time(-5)..<Make.time(30)
        #expect(try await store.journal(JournalQuery(.note)) == [note])
    }

    private static func importsGrow(_ store: any Store) async throws {
        var entry = JournalEntry(.import, Alarm.Remark(by: "Bo", at: Make.time(0), note: ""))
        entry.id = "i"
        for (device, start): (String, Int64) in [("a", -50), ("b", -90)] {
            let part = ImportedSpans.Part(Make.time(start)..<Make.time(start + 10), at: Make.time(0))
            entry.importedSpans.add(part, of: Make.series(device).device)
            #expect(try await store.add(entry))
        }
        #expect(try await store.journal(JournalQuery(.import, in: Make.time(-90)..<Make.time(-85))) == [entry])
    }

    private static func entriesAreSelected(_ store: any Store) async throws {
        let rows: [(JournalEntry.Kind, String?)] = [(.strike, "own"), (.strike, "other"), (.strike, nil), (.note, nil)]
        for (index, (kind, metric)) in rows.enumerated() {
            var entry = JournalEntry(kind, Alarm.Remark(by: metric ?? "Bo", at: Make.time(Int64(index)), note: ""))
            (entry.id, entry.device, entry.metric) = (
                "\(index)", Make.series("d").device, metric.flatMap { Metric($0) }
            )
            #expect(try await store.add(entry))
        }
        var query = JournalQuery(.strike, .note)
        query.metric = Make.series("d", "own").metric
        #expect(try await store.journal(query).map(\.id) == ["2", "0"])
        (query.metric, query.author, query.offset) = (nil, "Bo", 1)
        #expect(try await store.journal(query).map(\.id) == ["2"])
    }

    private static func logIsFilled(_ store: any Store) async throws {
        let series = Make.series("d")
        let readings = stride(from: Int64(-400_000), to: 0, by: 50).map { Make.reading(series, $0, Double($0 % 7)) }
        try await store.append(
            Array(readings[4_000...]) + Make.readings(Make.series("d", "other"), -200_000 ..< -199_000))
        try await store.append(Array(readings[..<4_000]))
        var terms = DayLog.Terms()
        terms.limits = [DatedLimit(AlarmLimit(id: "l", metric: series.metric, low: -3, high: nil))]
        var empty = DayLog(
            days: [Make.time(-300_000)..<Make.time(-200_000), Make.time(-200_000)..<Make.time(-100_000)], terms)
        empty.window = Make.time(-386_400)..<Make.time(-13_600)
        var expected = empty
        for reading in readings where empty.window.contains(reading.time) {
            expected.add(reading.value, at: reading.time)
        }
        let log = try await store.fill(empty, from: series)
        #expect(log.days == expected.days && log.days.map(\.count) == [2_000, 2_000] && log.gaps == [])
    }
}
