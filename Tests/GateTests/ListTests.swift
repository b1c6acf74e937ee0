import Formats
import Ports
import Telemetry
import Testing

/// One sensor in a list keeps one series. Its value is always 7.
struct ListTests {
    private static let battery = #"{"type":"upload_battery","battery":97}"#
    private static let own = #"{"type":"report","measurementId":4102,"measurementValue":7}"#
    private static let other = #"{"type":"report","measurementId":4103,"measurementValue":28}"#

    /// - Returns: The metrics that got a 7, each with all its values.
    private func homes(_ lists: [String], existing: Set<String> = []) throws -> [String: Set<Double>] {
        var (book, series) = (Announcements(), [String: Set<Double>]())
        for list in lists {
            let payload = try #require(JSONTree(json: #"{"m":[\#(list)]}"#))
            let time = Instant(microseconds: 1_797_628_800_000_000)
            for sample in PayloadValues(payload, from: Sender(.plain, device: "d"), receivedAt: time).samples {
                let (placement, entries) = book.place(sample, NameCatalogue()) { existing.contains($0.metric.text) }
                book.announce(entries)
                series[placement.series.metric.text, default: []].insert(placement.value)
            }
        }
        return series.filter { $0.value.contains(7) }
    }

    @Test(
        arguments: [
            (["\(own),\(other)", "\(battery),\(own),\(other)", "\(other),\(own)", own, other], "m.0.measurementValue"),
            ([own, other, "\(other),\(own)"], "m.report.measurementValue"),
            (["[\(own),\(other)]", "[\(battery)],[\(other),\(own)]"], "m.0.0.measurementValue"),
            ([#"{"name":"a","t":7}"#, #"{"battery":1},{"name":"b","t":2},{"name":"a","t":7}"#], "m.a.t"),
            ([#"{"h":1},{"t":7}"#, #"{"t":7}"#, #"{"battery":1},{"h":1},{"t":7}"#], "m.1.t"),
            ([#"{"t":1},{"t":7}"#, #"{"battery":1},{"t":1},{"t":7}"#], "m.1.t"),
            ([#"{},{"t":7}"#, #"{"t":1},{"t":7}"#, #"{"t":1},{}"#, #"{"t":1},{"t":7},{"t":3}"#], "m.1.t"),
            ([#"{"n":"t","v":7},{"n":"h","v":1}"#, #"{"n":"bat","v":3},{"n":"t","v":7}"#], "m.0.v"),
            ([#"{"channel":1,"type":"t","value":7}"#, #"{"channel":1,"type":"h","value":2}"#], "m.1.value"),
            ([#"{"ts":1797628700,"key":"t","v":7},{"ts":1797628701,"key":"h","v":2}"#], "m.v"),
            ([#"{"ts":1797628700,"measurement_id":1,"t":7}"#, #"{"ts":1797628701,"measurement_id":2,"t":7}"#], "m.t"),
            ([#"{"dataNo":1,"t":7}"#, #"{"dataNo":2,"t":7}"#], "m.0.t"),
        ] as [([String], String)])
    func anEntryStaysWithItsSeries(lists: [String], name: String) throws { #expect(try homes(lists) == [name: [7]]) }

    @Test func aReleasedSeriesGoesOnAlthoughTheFirstListIsShifted() throws {
        let existing = Set((0...2).map { "m.\($0).measurementValue" })
        #expect(
            try homes(["\(Self.battery),\(Self.own),\(Self.other)"], existing: existing) == [
                "m.0.measurementValue": [7]
            ])
        #expect(try homes([#"{"id":"a","t":7}"#, #"{"x":1},{"id":"a","t":7}"#], existing: ["m.0.t"]) == ["m.0.t": [7]])
    }
}
