import Formats
import Ports
import Telemetry
import Testing

@testable import MQTT

/// What a payload says beside its values. `@` stands for a time 100 seconds ago.
struct PayloadNotesTests {
    private func read(_ payload: String) throws -> Meaning {
        var interpreter = try Interpreter("p/{device}")
        return interpreter.read("p/d", payload.replacing("@", with: "1797628700"))
    }

    static let examples: [(String, [String])] = [
        (#"{"data":[{"id":"tank","value":32,"unit":"°F","ts":@}]}"#, ["tank=32.0 °F @"]),
        (#"{"history":[{"ts":@,"level":99},{"ts":@,"temp":4}]}"#, ["level=99.0 @", "temp=4.0 @"]),
        (#"{"history":[{"ts":@,"level":99},{"level":4}]}"#, ["level=99.0 @", "level=4.0"]),
        (#"{"data":[{"ts":@,"a":1},{"ts":@,"a":2}]}"#, ["data.0.a=1.0 @", "data.1.a=2.0 @"]),
        (#"{"data":[{"ts":5,"a":1},{"b":2}]}"#, ["data.0.ts=5.0", "data.0.a=1.0", "data.1.b=2.0"]),
        (#"{"values":[{"id":"A","v":4,"q":true,"t":@000}]}"#, ["values.A.v=4.0 @", "values.A.q=1.0 @"]),
        (#"{"values":[{"id":"A","v":4,"q":false,"t":@000}]}"#, ["values.A.q=0.0 @"]),
        (#"{"m":[{"id":"A","v":3,"t":21,"q":0}]}"#, ["m.A.v=3.0", "m.A.t=21.0", "m.A.q=0.0"]),
        (#"{"Time":"2026-12-18T21:18:20Z","a":1}"#, ["a=1.0 @"]), (#"{"Timestamp":@,"a":1}"#, ["a=1.0 @"]),
        (#"{"a":{"value":1,"timestamp":@},"b":2}"#, ["a.value=1.0 @", "b=2.0"]),
        (#"{"restart":{"count":1,"time":@}}"#, ["restart.count=1.0"]),
    ]

    @Test(arguments: examples) func valuesGetTheirTimeAndUnit(payload: String, lines: [String]) throws {
        let measured = try read(payload).lines.filter { !$0.contains("=1797628700") }
        #expect(measured == lines.map { "d " + $0.replacing("@", with: "2026-12-18T21:18:20.000Z") })
    }

    @Test(arguments: ["2026-12-18T10:13:52", "1970-01-01T00:00:04Z", "2000-01-01T00:00:04Z", "2036-02-07T06:28:16Z"])
    func aLocalOrUnsetClockIsIgnored(time: String) throws {
        let meaning = try read(#"{"Time":"\#(time)","a":1}"#)
        #expect(meaning.lines == ["d a=1.0"] && !meaning.values.hasWrongTime)
    }

    private func homes(_ payloads: String..., existing: Set<String> = []) throws -> [String] {
        var (book, existing) = (Announcements(), existing)
        return try payloads.flatMap { try read($0).samples }.filter { $0.value == 7 }.map { sample in
            let (placement, entries) = book.place(sample, NameCatalogue()) { [existing] in
                existing.contains($0.metric.text)
            }
            book.announce(entries)
            existing.insert(placement.series.metric.text)
            return placement.series.metric.text
        }
    }

    @Test func aTagThatComesTwiceKeepsItsSeries() throws {
        let once = #"{"values":[{"id":"A","v":7,"t":@000}]}"#
        let twice = #"{"values":[{"id":"A","v":7,"t":@100},{"id":"B","v":1,"t":@100},{"id":"A","v":7,"t":@200}]}"#
        #expect(try homes(twice, once, twice) == Array(repeating: "values.A.v", count: 5))
    }

    @Test func aSeriesNamedByItsPositionGoesOn() throws {
        let payload = #"{"data":[{"ts":@,"a":7},{"ts":@,"b":4}]}"#
        #expect(try homes(payload, payload, existing: ["data.0.a"]) == ["data.0.a", "data.0.a"])
        #expect(try homes(payload, existing: ["data.0.a", "a"]) == ["a"])
    }

    @Test(arguments: ["id", "serial"], ["", #","ts":@"#])
    func longNumbersNameDifferentSensors(key: String, time: String) throws {
        func list(_ ends: Int...) -> String {
            let entries = ends.map { #"{"\#(key)":898822806661234567\#($0),"e":7\#(time)}"# }
            return #"{"m":[\#(entries.joined(separator: ","))]}"#
        }
        let found = try homes(list(1), list(2), list(2, 1))
        try #require(found.count == 4)
        #expect(found[0] != found[1] && found[2...] == [found[1], found[0]])
    }

    @Test(arguments: [
        (#""v":1,"t":1000000000"#, true), (#""v":1,"t":1900000000"#, true), (#""v":1,"t":21"#, false),
        (#""v":1,"t":"1970-01-01T00:00:04Z""#, true), (#""v":1,"t":"2026-12-18T22:12:00""#, true),
        (#""v":1,"t":"2026-12-17T21:20:00""#, true), (#""v":1,"t":"2026-12-18T22:19:58""#, false),
    ])
    func anIgnoredDateGivesAWarning(members: String, warns: Bool) throws {
        let entries = try read(#"{"m":[{\#(members),"e":1}]}"#).values.unstored.entries
        #expect(entries.contains { $0.outcome == .warning } == warns)
    }
}
