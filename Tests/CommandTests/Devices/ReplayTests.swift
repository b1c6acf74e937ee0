import Formats
import Telemetry
import Testing
import starling

@Suite struct ReplayTests {
    private func file(_ text: String) throws -> (rows: [HistoryReading], skipped: [HistoryProblem], skippedCount: Int) {
        var reader = HistoryReader(HistoryOptions(for: .replay), fallback: DeviceID("d"))
        let rows = try reader.read(Array(text.utf8)) + reader.finish()
        let report = reader.report
        return (rows, report.bad.named + report.gaps.named, report.bad.count + report.gaps.count)
    }

    private func time(_ text: String) throws -> Instant { try #require(Instant(rfc3339: text)) }

    @Test func readsTheFormOfTheBenchmarkAsUTC() throws {
        let file = try file("timestamp,value\n2013-07-04 00:00:00,69.88083514\n2013-07-04 01:00:00,71\n")
        #expect(
            file.rows == [
                HistoryReading(time: try time("2013-07-04T00:00:00Z"), value: 69.88083514, series: 0),
                HistoryReading(time: try time("2013-07-04T01:00:00Z"), value: 71, series: 0),
            ])
        #expect(file.skippedCount == 0)
    }

    @Test(arguments: [
        "2013-07-04 00:00:00,5\n", "2013-07-04T00:00:00Z,5", "2013-07-04T02:00:00+02:00,5\r\n", "1372896000,5\n",
        "1372896000000,5", "\u{FEFF}timestamp,value\r\n2013-07-04 00:00:00,5.0\r\n", "\"2013-07-04 00:00:00\",\"5\"",
        "value,timestamp\n5,2013-07-04 00:00:00\n", "id,timestamp,label,value\n1,2013-07-04 00:00:00,0,5\n",
        "time,temp\n2013-07-04 00:00:00,5\n", "\n\n2013-07-04 00:00:00, 5 \n\n",
        "timestamp;value\r\n2013-07-04 00:00:00;5\r\n", "2013-07-04 00:00:00\t5\n",
        "timestamp,value\r2013-07-04 00:00:00,5\r",
        "2013-07-04 00:00:00,5\t\n",
    ])
    func takesWhatPeopleHave(text: String) throws {
        let file = try file(text)
        #expect(file.rows == [HistoryReading(time: try time("2013-07-04T00:00:00Z"), value: 5, series: 0)])
        #expect(file.skipped == [])
    }

    @Test(arguments: [
        ("2013-07-04 00:00:00,\n", 1), ("timestamp,value\nyesterday,5\n", 2),
        ("timestamp,value\n\n2013-07-04 00:00:00,nan", 3),
        ("timestamp,value\n2013-07-04 00:00:00,inf", 2), ("timestamp,value\n2013-07-04 00:00:00\n", 2),
        ("timestamp,value\n2013-02-30 00:00:00,1\n", 2), ("timestamp,value\n2013-07-04 00:00:00,1e400\n", 2),
    ])
    func namesBadRowsByTheirLineAndSkipsThem(text: String, line: Int) throws {
        let file = try file(text)
        #expect(file.rows == [])
        #expect(file.skipped.map(\.line) == [line])
    }

    @Test func namesSomeBadRowsAndCountsAll() throws {
        let file = try file("timestamp,value\n" + String(repeating: "x,y\n", count: 500))
        #expect(file.skipped.count == HistoryReport.Skipped.namedCountMax)
        #expect(file.skippedCount == 500)
    }

    @Test(arguments: [
        ("nyc_taxi.csv", "nyc_taxi"), ("/data/a b/Hall 3.CSV", "Hall 3"), ("hall.1.csv", "hall.1"),
        ("hall.2.csv", "hall.2"),
        ("hall.1", "hall.1"), ("hall.2", "hall.2"), ("hall", "hall"), ("rows.txt", "rows"), ("rows.tsv", "rows"),
        ("a.csv.csv", "a.csv"), (".csv", ".csv"), ("..csv", "."), ("Cafe\u{301}.csv", "Cafe\u{301}"), ("x.csv/", "x"),
        ("x.\u{301}csv", "x.\u{301}csv"), ("温度.csv", "温度"), ("hall.CSV.gz", "hall"),
    ])
    func aDeviceIsCalledAsItsFile(path: String, name: String) {
        #expect(ReplayName.device(ofFile: path)?.unicodeScalars.elementsEqual(name.unicodeScalars) == true)
        #expect(ReplayName.device(ofFile: "") == nil && ReplayName.device(ofFile: "/") == nil)
    }

    @Test func distinctRowsDifferInTimeOrValue() throws {
        let file = try file("1000000000,1\n1000000000,1\n1000000000,2\n1000000001,1\n1000000002,0\n1000000002,-0\n")
        #expect(file.rows.count == 6)
        var batches = try ReplayBatches(of: file.rows)
        _ = try batches.next()
        #expect(batches.distinctCount == 4)
    }

    @Test(arguments: 0..<200 as Range<UInt64>)
    func anyBytesAreRowsOrBadRows(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        let alphabet = Array("0123456789-: ,.\n\r\"tTZe+".utf8) + [0, 0xFF, 0xC3]
        let bytes = (0..<400).map { _ in alphabet[generator.draw(below: alphabet.count)] }
        var reader = HistoryReader(HistoryOptions(for: .replay), fallback: DeviceID("d"))
        do {
            let rows = try reader.read(bytes) + reader.finish()
            let bad = reader.report.bad
            #expect(rows.allSatisfy { $0.value.isFinite })
            #expect(bad.named.count <= bad.count)
        } catch { #expect((error as? HistoryProblem)?.reason.contains("--") == true) }
    }
}
