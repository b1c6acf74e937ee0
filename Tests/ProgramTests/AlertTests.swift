import Foundation
import Harness
import Platform
import Telemetry
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests alerts from a real cluster to a real webhook receiver.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct AlertTests {
        static func isSigned(_ request: AlertReceiver.Request) -> Bool {
            guard let stamp = request.headers["starling-timestamp"] else { return false }
            let code = SHA256.hmac(Array("\(stamp).".utf8) + Array(request.body), key: Array(WatchedFlock.secret.utf8))
            return request.headers["starling-signature"]
                == "sha256=" + code.map { String(format: "%02x", $0) }.joined()
        }

        /// The sender is killed between a failed attempt and its retry. Another node must deliver the same message.
        @Test func anAlertArrivesThoughItsSenderIsKilled() async throws {
            let watched = try await WatchedFlock()
            try watched.begin(devices: 2)
            let sender = try watched.sender()
            let origin = (sender + 1) % 3
            watched.receiver.behave(Array(repeating: .status(500), count: 10_000))
            try watched.report([0], 1e6, to: origin)
            try watched.wait("an attempt") { !watched.received("d0", "start").isEmpty }
            watched.flock.kill(sender)
            let failed = watched.received("d0", "start")
            watched.receiver.behave([])
            try watched.wait("another attempt") { watched.received("d0", "start").count > failed.count }
            let all = watched.received("d0", "start")
            #expect(Set(all.map(\.id)).count == 1 && Set(all.map(\.body)).count == 1)
            #expect(all.allSatisfy { Self.isSigned($0) && $0.headers["user-agent"]?.hasPrefix("starling/") == true })
            try watched.report([0], 20, to: origin)
            try watched.wait("the end") { !watched.received("d0", "end").isEmpty }
            let end = try #require(watched.received("d0", "end").first)
            #expect(end.object["id"] as? String == all.first?.object["id"] as? String)
            #expect(end.object["end"] is String)
            // An anomaly that begins while there is no sender must also be delivered. If the killed node owned the
            // device, the first readings are stored unscored.
            let next = try watched.sender()
            let other = try #require(watched.flock.nodes.indices.first { watched.flock.nodes[$0] != nil && $0 != next })
            watched.flock.kill(next)
            var value = 1e6
            try watched.wait("the alert of a time without a sender") {
                try watched.report([1], value, to: other)
                value *= 10
                watched.flock.running.first?.process.nap(1_000)
                return !watched.received("d1", "start").isEmpty
            }
            await watched.receiver.close()
        }

        @Test func manyThatAlarmTogetherAreOneIncidentOnEveryNode() async throws {
            let watched = try await WatchedFlock()
            try watched.begin(devices: 6)
            try watched.report(0..<6, 1e6, to: 1)
            // On a slow machine the devices may already have caused a silence incident.
            try watched.wait("the incident") {
                watched.received("*", "start", kind: "fleet").contains { Self.isOfAnomalies($0) }
            }
            let incident = try #require(watched.received("*", "start", kind: "fleet").first { Self.isOfAnomalies($0) })
            #expect(incident.object["type"] as? String == "t")
            #expect((incident.object["reason"] as? String)?.hasPrefix("6 devices became anomalous together") == true)
            #expect((0..<6).allSatisfy { watched.received("d\($0)", "start").isEmpty })
            for node in watched.flock.running {
                try watched.wait("the incident at \(node.place.name)") {
                    let text = try node.get("/anomalies?device_id=%2A&limit=1000").text
                    return text.contains(incident.object["id"] as? String ?? "?") && text.contains(#""kind":"fleet""#)
                }
            }
            await watched.receiver.close()
        }

        private static func isOfAnomalies(_ request: AlertReceiver.Request) -> Bool {
            (request.object["id"] as? String)?.hasPrefix("fleet/t/anomaly/") == true
        }

        @Test func mutesAndFiltersHoldOnEveryNode() async throws {
            let watched = try await WatchedFlock(more: ["--webhook-devices", "d0,d1*"])
            try watched.begin(devices: 3)
            let nodes = watched.flock.running
            let mute = try watched.send("POST", "/mute", to: nodes[0], #"{"device_id":"d1","for":"1h"}"#)
            #expect(mute.status == 200)
            for node in nodes { #expect(try node.get("/mutes").text.contains(#""device_id":"d1""#)) }
            // All alerts are held equally long, so any for d1 and d2 would arrive no later than the one for d0.
            try watched.report([1, 2], 1e6, to: 2)
            try watched.report([0], 1e6, to: 2)
            try watched.wait("the alert that is wanted") { !watched.received("d0", "start").isEmpty }
            #expect(watched.received("d1", "start").isEmpty && watched.received("d2", "start").isEmpty)
            try watched.report([1], 20, to: 1)
            let lifted = try watched.send("DELETE", "/mute?device_id=d1", to: nodes[2], "")
            #expect(lifted.status == 204)
            // A new series may not alarm twice on the same value, but a limit always does.
            let limit = #"{"type":"t","devices":"d1","high":1000,"for":"0s"}"#
            #expect(try watched.send("PUT", "/limits/high", to: nodes[1], limit).status == 200)
            // The sender reads the mutes every second, and owners the limits every two.
            try watched.wait("the alert of the unmuted device") {
                try watched.report([1], 20, to: 1)
                try watched.report([1], 1e6, to: 1)
                watched.flock.running.first?.process.nap(1_000)
                return !watched.received("d1", "start").isEmpty
            }
            await watched.receiver.close()
        }
    }
}
