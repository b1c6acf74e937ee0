import Foundation
import Harness
import Telemetry
import Testing

@testable import ProgramKit

extension Serial {
    /// Two nodes get the same readings. One is killed while its saved state lacks most of them.
    @Suite(.tags(.waits), .timeLimit(.minutes(4))) struct ReplayTests {
        private static let history = "/history?device_id=room&type=t&format=csv&from=0"

        @Test func aKilledNodeJudgesAsOneThatWasNot() async throws {
            let plants = [try await Plant(isLive: true), try await Plant(isLive: true)]
            let start = plants[0].origin - 2 * Plant.day
            for plant in plants {
                let first = start - plant.origin
                try plant.upload("room", first..<first + 2 * Plant.day - 600, every: 300) { _ in 4 + plant.noise() }
            }
            var (random, count) = (SeededGenerator(seed: 2), 0)
            func send(_ readings: Int, adding rise: Double = 0) throws {
                for _ in 0..<readings {
                    let (time, value) = (Date().timeIntervalSince1970, 3.6 + 0.8 * random.drawUnit() + rise)
                    let body = #"{"device_id":"room","timestamp":\#(time),"metrics":[{"type":"t","value":\#(value)}]}"#
                    for plant in plants { try #require(try plant.ask("POST", "/data", body) == 202) }
                    count += 1
                }
                for plant in plants { _ = try plant.node.waitForLedger { $0.pending == 0 } }
            }
            let database = try Database(plants[0].node.place.database)
            let (saved, heard) = ("SELECT max(time) FROM latest", "SELECT max(last_heard) FROM devices")
            try send(1)
            try plants[0].wait("the first live state") {
                try database.int(saved) > (start + 2 * Plant.day - 600) * 1_000_000
            }
            let before = try database.int(saved)
            for _ in 0..<2 {
                let last = try database.int(heard)
                try send(20)
                try plants[0].wait("a flush") { try database.int(heard) > last }
            }
            #expect(try database.int(saved) == before)
            try plants[0].restart(killing: true)
            #expect(try plants[0].node.get("/latest").text.contains("room"))
            try send(20)
            try send(3, adding: 30)
            let exports = try plants.map { try $0.node.get(Self.history).text.split(whereSeparator: \.isNewline) }
            #expect(exports[0].suffix(count) == exports[1].suffix(count))
            #expect(exports[0].last?.hasSuffix("anomaly") == true)
            for plant in plants { await plant.receiver.close() }
        }

        @Test func whatWouldMisleadAReplaySavesTheState() async throws {
            let plant = try await Plant(isLive: true)
            let database = try Database(plant.node.place.database)
            let saved = "SELECT coalesce(max(time), 0) FROM latest"
            let heard = "SELECT coalesce(max(last_heard), 0) FROM devices"
            let span = "/history?device_id=room&type=t&from=\(plant.origin - 60)&to=\(plant.origin + Plant.day)"
            for change in [("DELETE", span, ""), ("PUT", "/limits/warm", #"{"type":"t","high":80}"#)] {
                var (before, isWaiting) = (0, false)
                for _ in 0..<20 where !isWaiting {
                    let last = try database.int(heard)
                    before = try database.int(saved)
                    let body = #"{"device_id":"room","metrics":[{"type":"t","value":4}]}"#
                    try #require(try plant.ask("POST", "/data", body) == 202)
                    _ = try plant.node.waitForLedger { $0.pending == 0 }
                    let stored = max(last, try database.int(heard))
                    try #require(try plant.ask("POST", "/data", body) == 202)
                    try plant.wait("a flush") { try plant.node.ledger().pending == 0 && database.int(heard) > stored }
                    isWaiting = try before > 0 && database.int(saved) == before
                }
                try #require(isWaiting)
                try #require(try plant.ask(change.0, change.1, change.2) < 300)
                try plant.wait("the state after \(change.0)", within: .seconds(30)) { try database.int(saved) > before }
            }
            await plant.receiver.close()
        }
    }
}
