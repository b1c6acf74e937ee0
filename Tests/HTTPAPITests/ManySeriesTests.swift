import Foundation
import HTTPTypes
import Ports
import Telemetry
import Testing

@testable import APIKit

/// `/history` for many series, and `/metrics/readings`.
@Suite struct ManySeriesTests {
    private let node = FakeNode()
    private static let odd = "=cmd|\"x\",y"

    /// Every device has one point in `t` and one in `u`. There are more devices than one page holds.
    init() {
        let devices = ([Self.odd] + (1_000..<2_100).map { "d\($0)" }).map(DeviceID.init(unchecked:))
        let metrics = ["t", "u"].map(Metric.init(unchecked:))
        let time = FakeNode.start.advanced(byMicroseconds: -1_000_000)
        node.change { state in
            for device in devices {
                state.rows.append(
                    DeviceRow(
                        device: device, metrics: metrics, firstSeen: time, lastHeard: time, isHidden: false, readings: 2
                    ))
                state.devices.append(LatestDevice(device.text, [LatestMetric("t", 1.5), LatestMetric("u", 2)]))
                for metric in metrics {
                    state.history[Series(device: device, metric: metric)] = [
                        HistoryPoint(time: time, value: 1.5, score: 0, result: .normal)
                    ]
                }
            }
            let places = [devices[0], devices[1_100]].map { NameEntry($0, .place, "Barn/North") }
            state.names = state.names.applying(places)
        }
    }

    @Test(arguments: [
        ("devices=d1000|d200*&types=u&limit=3", ["d1000 u", "d2000 u", "d2001 u"], true),
        ("place=barn&type=t", ["\(odd) t", "d2099 t"], false),
        ("device_id=d1007&types=*", ["d1007 t", "d1007 u"], false),
        ("devices=%3Dcmd%7C%22x%22,y&types=t", ["\(odd) t"], false), ("devices=none", [], false),
    ])
    func chartsAreSelectedByPatternAndPlace(query: String, wanted: [String], isTruncated: Bool) async throws {
        let object = try await answer(node, .get, "/history?" + query).object
        let series = try #require(object["series"] as? [[String: Any]])
        #expect(series.map { "\($0["device_id"] ?? "") \($0["type"] ?? "")" } == wanted)
        #expect(
            series.allSatisfy { ($0["points"] as? [Any])?.count == 1 } && object["truncated"] as? Bool == isTruncated)
    }

    @Test func theWholeFleetIsExportedAndNamesStayText() async throws {
        node.change { $0.history[Series(device: DeviceID(unchecked: "d1500"), metric: Metric(unchecked: "t"))] = nil }
        let csv = try await answer(node, .get, "/history?devices=*&format=csv").text.split(separator: "\n")
        #expect(csv.count == 1 + 2_201 && csv[0].hasSuffix("timestamp,value,score,result,device_id,type"))
        #expect(csv[1] == #"2026-11-22T15:04:04.000Z,1.5,0,normal,"'=cmd|""x"",y",t"#)
        let lines = try await answer(node, .get, "/history?place=Barn&names=true", [.accept: "application/x-ndjson"])
            .text
        #expect(lines.split(separator: "\n").count == 4)
        #expect(lines.contains(#"{"device_id":"d2099","type":"u","place":"Barn/North","timestamp":"#))
    }

    @Test func aStoreThatIsAwayGivesAStatus() async throws {
        node.change { $0.storeError = StoreError(.unavailable, "away") }
        #expect(try await answer(node, .get, "/history?devices=*").status == .serviceUnavailable)
    }

    @Test func aScrapeIsBoundedAndEscaped() async throws {
        let lines = try await answer(node, .get, "/metrics/readings?limit=3").text.split(separator: "\n")
        #expect(
            lines.filter { $0.hasPrefix("starling_reading{") } == [
                #"starling_reading{device="=cmd|\"x\",y",type="t"} 1.5"#,
                #"starling_reading{device="=cmd|\"x\",y",type="u"} 2"#,
                #"starling_reading{device="d1000",type="t"} 1.5"#,
            ])
        #expect(lines.contains("starling_scrape_series_omitted 2199"))
        let barn = try await answer(node, .get, "/metrics/readings?place=Barn&types=u").text.split(separator: "\n")
        #expect(barn.count { $0.hasPrefix("starling_anomaly_score{") } == 2)
        #expect(barn.contains(#"starling_device_info{device="d2099",name="d2099",place="Barn/North"} 1"#))
    }
}
