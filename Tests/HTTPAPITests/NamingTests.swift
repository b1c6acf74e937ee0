import Foundation
import HTTPTypes
import Ports
import Telemetry
import Testing

@testable import APIKit

@Suite struct NamingTests {
    let node = FakeNode()

    @discardableResult
    func patch(_ path: String, _ body: String) async throws -> TestResponse {
        try await answer(node, .patch, "/devices/" + path, [.contentType: "application/merge-patch+json"], body: body)
    }

    @discardableResult
    func send(_ sheet: String, _ query: String = "", to other: FakeNode? = nil) async throws -> TestResponse {
        try await answer(other ?? node, .post, "/names" + query, [.contentType: "text/csv"], body: sheet)
    }

    func ids(_ target: String) async throws -> String {
        let target = try #require(target.addingPercentEncoding(withAllowedCharacters: .urlQueryAllowed))
        return try await answer(node, .get, target).list.compactMap { $0["device_id"] as? String }.joined()
    }

    @Test func patchesMerge() async throws {
        try await patch("a%2Fb", #"{"name":" Tank ","place":"Hall","labels":{"x":"1","y":"2"}}"#)
        let metric = try await patch("-/metrics/-?device_id=a/b&type=..", #"{"unit":"°C"}"#)
        #expect(metric.text == #"{"device_id":"a/b","type":"..","unit":"°C","loses":[],"loses_total":0}"#)
        let merged = try await patch("a%2Fb", #"{"place":null,"labels":{"x":null}}"#)
        #expect(
            merged.text
                == #"{"device_id":"a/b","name":"Tank","labels":{"y":"2"},"metrics":[{"type":"..","unit":"°C"}],"loses":[],"loses_total":0}"#
        )
        try await patch("a%2Fb", #"{"name":"","labels":null}"#)
        try await patch("a%2Fb/metrics/%2E%2E", #"{"unit":null}"#)
        let long = String(repeating: "é", count: 129)
        for body in [
            "[]", #"{"nmae":"x"}"#, #"{"name":3}"#, #"{"name":"a\nb"}"#, #"{"labels":{"a=b":"c"}}"#,
            #"{"labels":["a"]}"#, #"{"name":"\#(long)"}"#,
        ] {
            try expectProblem(try await patch("a", body), .badRequest)
        }
        #expect(node.names.devices.isEmpty)
    }

    @Test(arguments: ["/latest", "/names"]) func tagsChangeWithNamesAndNeedNoStore(path: String) async throws {
        node.change { $0.devices = [LatestDevice("a", [LatestMetric("t", 1)])] }
        let tag = try #require(try await answer(node, .get, path).headers[.eTag])
        #expect(try await answer(node, .get, path, [.ifNoneMatch: tag]).status == .notModified)
        try await patch("a/metrics/t", #"{"name":"Milk","unit":"°C"}"#)
        node.change { $0.storeError = StoreError(.unavailable, "away") }
        #expect(try await answer(node, .get, path, [.ifNoneMatch: tag]).text.contains(#""name":"Milk","unit":"°C""#))
        node.change { $0.names = NameCatalogue() }
        try expectProblem(try await answer(node, .get, path + "?place=Hall"), .serviceUnavailable)
    }

    @Test(arguments: ["/latest", "/devices", "/names"]) func filtersSelect(path: String) async throws {
        node.change { state in
            state.devices = ["a", "b", "c"].map { LatestDevice($0, [LatestMetric("t", 1)]) }
            state.rows = ["a", "b", "c"].map { DeviceRow($0) }
        }
        try await send(
            "id,name,place,labels\na,Große Kühlung,Hall 10,\nb,ΨΥΓΕΊΟΣ İzmir,Hall 1 / Line 2,v=x\nc,牛奶罐３ Ёлка,Hall 1,v=y"
        )
        let table = [
            "place=hall 1": "bc", "place=Hall 1/Line 2": "b", "place=Hall": "", "label=v": "bc", "label=v=y": "c",
            "q=KUHL grosse": "a", "q=ψυγειος izmir": "b", "q=罐3 елка hall": "c", "q=kuhl line": "", "q=&place=": "abc",
            "place=Hall 1&q=line": "b", "label=v=y&limit=1": "c",
        ]
        for (query, expected) in table { #expect(try await ids("\(path)?\(query)") == expected, "\(query)") }
    }

    @Test func aSearchReachesTheStoreAndEveryPage() async throws {
        node.change { $0.rows = (1_000...2_100).map { DeviceRow("\($0)") } }
        try await patch("2100/metrics/x", #"{"name":"Milk"}"#)
        #expect(try await ids("/devices?q=2099&limit=1") == "2099")
        _ = try await ids("/alarms?q=milk 21")
        let series = Series(device: DeviceID(unchecked: "2100"), metric: Metric(unchecked: "x"))
        #expect(node.now.alarmQueries.last?.among == SeriesSelection(series: [series]))
        _ = try await ids("/anomalies?q=2099")
        #expect(node.now.anomalyQueries.last?.among == SeriesSelection(devices: [DeviceID(unchecked: "2099")]))
    }

    @Test func alarmsAreLimitedAndExported() async throws {
        node.change {
            $0.alarms = [
                FakeRows.alarm("a", 1, priority: .high), FakeRows.alarm("b", 2), FakeRows.alarm("c", 3, 4),
            ]
        }
        #expect(try await ids("/alarms?limit=1") == "a")
        #expect(try await ids("/alarms?state=all&limit=2") == "bc")
        try await send("id,name,place,type,unit\na,=1+1,\"Hall, north\",t,°C")
        node.change { $0.anomalies = $0.alarms.map(\.alert.episode) }
        for path in ["/alarms", "/anomalies"] {
            #expect(
                try await answer(node, .get, path).text.contains(
                    #""device_name":"=1+1","place":"Hall, north","unit":"°C""#))
            #expect(
                try await answer(node, .get, path + "?format=csv").text.contains(
                    #",a,'=1+1,"Hall, north",,t,,°C,24.1,"#))
        }
    }

    @Test func aWrappedCellBecomesOneLine() async throws {
        try await send("id,name\na,\"Milk\r\ntank\t3\"")
        #expect(node.names[DeviceID(unchecked: "a")].name == "Milk tank 3")
    }

    @Test func anExportedSheetGivesTheSameNames() async throws {
        var change = NameChange(by: .person("anna"))
        for text in [
            "-", #"\-"#, "=A1", "'=A1", "'x", "-18", #"a;b\;c\"#, #""x", y"#, "خزان", "e\u{301}", "007", "#1",
            "\u{301}x",
        ] {
            let (metric, key) = (Metric(unchecked: text), LabelKey(unchecked: text.replacing("=", with: "@")))
            for id in [text, " \(text) "] {
                change.values[DeviceID(unchecked: id)] = [
                    .name: text, .place: text, .label(key): text, .label(LabelKey(unchecked: "k")): text,
                    .metricName(metric): text, .unit(metric): text,
                ]
            }
        }
        _ = try await node.rename(change)
        node.change { $0.rows = [DeviceRow("unnamed")] }
        let (sheet, other) = (try await answer(node, .get, "/names", [.accept: "text/csv"]).text, FakeNode())
        #expect(sheet.contains("unnamed,,,,"))
        #expect(try await send(sheet, to: other).status == .ok)
        #expect(other.names == node.names)
    }

    @Test(arguments: [
        "Our devices\n\nDevice ID;Name;Location;Metric;Metric name;Units\r\na;Tank;Hall;t;Milk;°C\r\n;;;;;",
        "device_id,type,name,place,unit\na,,Tank,Hall,\na,t,Milk,,°C",
        "ID\tunit\tname\ttype\tdeviceName\tplace\tDEVICE_ID\n1\t°C\tMilk\tt\tTank\tHall\ta",
    ])
    func sheetsAreReadAsPeopleWriteThem(sheet: String) async throws {
        let names =
            #"[{"device_id":"a","name":"Tank","place":"Hall","metrics":[{"type":"t","name":"Milk","unit":"°C"}]}]"#
        #expect(
            try await send(sheet, "?dry_run=true").text.hasSuffix(#""preview":\#(names),"loses":[],"loses_total":0}"#))
        #expect(node.names.devices.isEmpty)
        #expect(try await send(sheet).text.hasPrefix(#"{"devices":1,"metrics":1,"unknown":["a"]"#))
        #expect(try await answer(node, .get, "/names").text == names)
        #expect(
            try await send("id,name,place,label:v,notes\na,,-,x,y").object["ignored_columns"] as? [String] == ["notes"])
        #expect(try await answer(node, .get, "/names").text.contains(#""name":"Tank","labels":{"v":"x"}"#))
    }

    @Test(arguments: [
        ("", [1]), ("a,Tank", [1]), ("id,name,Name\na,x,y", [1]), ("id,type,name,place\na,t,Tank,Hall", [2]),
        ("id,name,unit,labels\na,x,,\na,y,,\n,z,,\nb,,°C,\nc,,,cold\nd,1,2,3,4", [3, 4, 5, 6, 7]),
    ])
    func aSheetWithErrorsChangesNothing(sheet: String, lines: [Int]) async throws {
        let response = try await send(sheet)
        try expectProblem(response, .badRequest)
        let errors = try #require(try response.object["errors"] as? [[String: Any]])
        #expect(errors.compactMap { $0["line"] as? Int } == lines)
        #expect(node.names.devices.isEmpty)
    }
}
