import Foundation
import HTTPServer
import HTTPTypes
import Ports
import Telemetry
import Testing

@testable import APIKit

@Suite struct AlarmsTests {
    @Test func whatIsWrongIsListedInTheOrderOfNeed() async throws {
        let node = FakeNode()
        var seen = FakeRows.alarm("seen", 1, priority: .high)
        seen.acknowledgement = Alarm.Acknowledgement(by: "anna", at: FakeNode.start, note: "on it", priority: .high)
        node.change {
            $0.alarms = [
                seen, FakeRows.alarm("late", 9), FakeRows.alarm("early", 2),
                FakeRows.alarm("grave", 9, priority: .medium),
                FakeRows.alarm("over", 3, 4), FakeRows.alarm("missed", 3, 4, priority: .high),
            ]
        }
        let list = try await answer(node, .get, "/alarms").list
        #expect(list.map { $0["device_id"] as? String } == ["missed", "grave", "early", "late", "seen"])
        #expect(list.map { $0["state"] as? String } == ["unseen", "open", "open", "open", "acknowledged"])
        let first = try #require(list.last)
        #expect(first["id"] as? String == "seen:t:\(seen.alert.episode.start.microseconds)")
        #expect((first["acknowledged"] as? [String: Any])?["by"] as? String == "anna")
        #expect(first["cause"] as? String == "unusual" && first["what"] as? String == "far")
        let ended = try await answer(node, .get, "/alarms?state=ended,unseen").list
        #expect(ended.map { $0["device_id"] as? String } == ["missed", "over"])
    }

    @Test func filtersReachTheStore() async throws {
        let node = FakeNode()
        let target = "/alarms?cause=silence&device_id=a%2Fb&from=2026-01-01T00:00:00Z&to=2026-01-02T00:00:00Z"
        #expect(try await answer(node, .get, target).status == .ok)
        let query = try #require(node.now.alarmQueries.first)
        #expect(query.device == DeviceID("a/b") && query.kind == .silence)
        #expect(query.to.microseconds(since: query.from) == 86_400_000_000)
        #expect(try await answer(node, .get, "/alarms?cause=limit").list.isEmpty)
        for bad in ["state=gone", "state=open,", "cause=x", "from=x", "from=20&to=10"] {
            try expectProblem(try await answer(node, .get, "/alarms?\(bad)"), .badRequest)
        }
        node.change { $0.storeError = StoreError(.unavailable, "away") }
        try expectProblem(try await answer(node, .get, "/alarms"), .serviceUnavailable)
    }

    // MARK: Operator actions

    @Test(arguments: ["nothing", "fault", "device", "priority"])
    func aLinkAcknowledgesOnlyWhatItsReaderWasShown(gained: String) async throws {
        let node = FakeNode()
        var alarm = FakeRows.alarm("d", 1, priority: gained == "priority" ? .high : .low)
        alarm.alert.news = Alert.News(start: .epoch, heard: gained == "fault" ? FakeNode.start : .epoch)
        (alarm.alert.devices, alarm.rev) = (gained == "device" ? 2 : 1, 3)
        node.change { [alarm] in $0.alarms = [alarm] }
        for query in ["", "?rev=2"] {
            let page = try await Self.post(node, "/seen/signed" + query)
            #expect(page.status == (gained == "nothing" ? .ok : .conflict))
            #expect(page.text.contains(#"action="?rev=3""#) == ["fault", "device"].contains(gained))
            #expect((node.now.alarms[0].acknowledgement != nil) == (gained == "nothing"))
        }
        _ = try await Self.post(node, "/seen/signed?rev=3")
        #expect((node.now.alarms[0].acknowledgement == nil) == (gained == "priority"))
    }

    private static func post(_ node: FakeNode, _ path: String, _ body: String? = nil) async throws -> TestResponse {
        let headers: HTTPFields = body == nil ? [:] : [.contentType: "application/json"]
        return try await answer(node, .post, path, headers, body: body ?? "")
    }

    @Test func anAlarmIsAcknowledgedAndShelved() async throws {
        let node = FakeNode()
        let alarm = FakeRows.alarm("a b/c", 1)
        node.change { $0.alarms = [alarm] }
        let path = "/alarms/\(alarm.id.address)"
        let seen = try await Self.post(node, "\(path)/acknowledge", #"{"note":"on it","rev":1}"#).object
        #expect(seen["state"] as? String == "acknowledged" && seen["rev"] as? Int == 2)
        #expect((seen["acknowledged"] as? [String: Any])?["note"] as? String == "on it")
        #expect((seen["acknowledged"] as? [String: Any])?["by"] as? String == "anybody")
        try expectProblem(try await Self.post(node, "\(path)/shelve", #"{"for":"1h","rev":1}"#), .conflict)
        let shelved = try await Self.post(node, "\(path)/shelve", #"{"for":"1h","rev":2}"#).object
        #expect(shelved["state"] as? String == "shelved")
        #expect((shelved["shelved_until"] as? String)?.hasPrefix("2026-11-22T16:04:05") == true)
        // The id from GET /anomalies and webhooks also works, escaped or not. The body is optional.
        let old = "/alarms/a%20b/c/t/\(alarm.alert.episode.start.microseconds)/unshelve"
        #expect(try await Self.post(node, old).object["state"] as? String == "acknowledged")
        let escaped = "/alarms/a%20b%2Fc%2Ft%2F\(alarm.alert.episode.start.microseconds)/unshelve"
        #expect(try await Self.post(node, escaped).status == .ok)
    }

    @Test func eachActionShowsItsAuthorAndCanBeUndone() async throws {
        let node = FakeNode()
        node.change { $0.alarms = [FakeRows.alarm("d", 1)] }
        let path = "/alarms/\(node.now.alarms[0].id.address)"
        for (act, field, undo) in [
            ("acknowledge", "acknowledged", "unacknowledge"), ("shelve", "shelved", "unshelve"),
            ("accept", "accepted", "reopen"),
        ] {
            let done = try await Self.post(node, "\(path)/\(act)", #"{"by":" Zoë ","note":"n"}"#).object
            #expect(done[field] as? [String: String] == ["by": "Zoë", "at": "2026-11-22T15:04:05.000Z", "note": "n"])
            if act == "accept" { try expectProblem(try await Self.post(node, "\(path)/unacknowledge"), .conflict) }
            let undone = try await Self.post(node, "\(path)/\(undo)").object
            #expect(undone[field] is NSNull && undone["state"] as? String == "open")
        }
        #expect(try await Self.post(node, "\(path)/unacknowledge").object["rev"] as? Int == 7)
        let shelved = try await Self.post(node, "\(path)/shelve", #"{"until":"2026-11-23T06:00:00+01:00"}"#).object
        #expect(shelved["shelved_until"] as? String == "2026-11-23T05:00:00.000Z")
    }

    @Test func anEpisodeOfAWholeDeviceSaysSoAndNamesItsAlarm() async throws {
        let node = FakeNode()
        let alarm = FakeRows.alarm("d", 10)
        let later = FakeRows.alarm("d", 20).alert.episode
        let together = AnomalyEpisode(
            id: later.id, kind: .anomaly, series: later.series, start: later.start, peak: later.peak, end: nil,
            score: 0.6, value: 1, reason: "r", model: ModelID(name: "device-watch", version: 1))
        let others = [FakeRows.alarm("d", 1, 2), FakeRows.alarm("d", 30, kind: .silence)].map(\.alert.episode)
        node.change { ($0.alarms, $0.anomalies) = ([alarm], [together] + others) }
        let list = try await answer(node, .get, "/anomalies").list
        #expect(list.map { $0["what"] as? String } == ["together", "far", "silence"])
        #expect(list.map { $0["alarm_id"] as? String } == [alarm.id.address, nil, nil])
    }

    @Test(arguments: ["/anomalies", "/anomalies?format=csv"])
    func aSearchThatIsCutShortSaysSo(path: String) async throws {
        let node = FakeNode()
        #expect(try await answer(node, .get, path).headers[.truncated] == nil)
        node.change { $0.anomaliesCutAfter = 7 }
        #expect(try await answer(node, .get, path).headers[.truncated] == "7")
    }

    @Test func whatCannotBeDoneSaysWhy() async throws {
        let node = FakeNode()
        node.change { $0.alarms = [FakeRows.alarm("d", 1)] }
        let path = "/alarms/\(node.now.alarms[0].id.address)"
        for (act, body) in [
            ("acknowledge", #"{"for":"1h"}"#), ("acknowledge", #"{"rev":"1"}"#), ("acknowledge", #"{"rev":true}"#),
            ("acknowledge", "[]"), ("shelve", #"{"for":"8d"}"#), ("shelve", #"{"for":"1"}"#),
            ("shelve", #"{"until":1}"#),
            ("unshelve", #"{"note":7}"#),
            ("shelve", #"{"until":"soon"}"#), ("shelve", #"{"until":"2026-11-22T15:00:00Z"}"#),
            ("shelve", #"{"until":"2026-11-30T00:00:00Z"}"#),
            ("shelve", #"{"until":"2026-11-23T00:00:00Z","for":"1h"}"#),
            ("acknowledge", #"{"by":"a\nb"}"#), ("unacknowledge", #"{"by":1}"#),
            ("accept", #"{"by":"\#(String(repeating: "ä", count: 33))"}"#),
        ] {
            try expectProblem(try await Self.post(node, "\(path)/\(act)", body), .badRequest)
        }
        #expect(node.now.alarms[0].rev == 1)
        try expectProblem(try await Self.post(node, "/alarms/x:t:1/acknowledge"), .notFound)
        try expectProblem(try await Self.post(node, "/alarms/~/acknowledge"), .notFound)
        try expectProblem(try await Self.post(node, "/alarms/x:t:1"), .notFound)
        try expectProblem(try await answer(node, .get, "\(path)/shelve"), .methodNotAllowed)
        node.change { $0.storeError = StoreError(.unavailable, "away") }
        try expectProblem(try await Self.post(node, "\(path)/acknowledge"), .serviceUnavailable)
    }

    // MARK: Alarm load

    @Test func theLoadSaysWhetherOnePersonCanBearIt() async throws {
        let node = FakeNode()
        node.change { $0.alarms = (0..<8).map { FakeRows.alarm("d\($0 % 3)", Int64($0) * 10, Int64($0) * 10 + 1) } }
        let quiet = try await answer(node, .get, "/alarms/load").object
        #expect(quiet["alarms"] as? Int == 8 && quiet["worst_10_minutes"] as? Int == 8)
        #expect(quiet["bearable"] as? Bool == true)
        let noisiest = try #require(quiet["noisiest"] as? [[String: Any]])
        #expect(noisiest.map { $0["device_id"] as? String } == ["d0", "d1", "d2"])
        node.change { $0.alarms = (0..<11).map { FakeRows.alarm("d\($0)", Int64($0)) } }
        #expect(try await answer(node, .get, "/alarms/load").object["bearable"] as? Bool == false)
    }
}
