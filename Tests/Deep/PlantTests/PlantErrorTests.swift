import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// A sensor's errors on a real node, beside value limits and before a metric has a model.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct PlantErrorTests {
        private let minute = Plant.minute
        private let hour = Plant.hour

        @Test func aPassingErrorNeitherBreaksNorMendsALimit() async throws {
            let plant = try await Plant(isLive: true)
            try plant.ask("PUT", "/limits/cold", #"{"type":"t","low":2,"high":8,"for":"0s"}"#)
            try plant.upload("tank", -6 * hour ..< -hour, every: minute) {
                $0 == -3 * hour ? 85 : $0 == -2 * hour ? -127 : 4 + 0.4 * plant.noise()
            }
            // A late one too.
            try plant.upload("tank", -90 * minute - 30 ..< -90 * minute, every: minute) { _ in 65_535 }
            #expect(try plant.episodes(of: "tank").isEmpty)
            try plant.upload("tank", -hour..<0, every: minute) { $0 == -5 * minute ? -127 : 9 + 0.4 * plant.noise() }
            let alarm = try plant.onlyAlarm(of: "tank") { $0.what == "limit" && $0.end == nil }
            #expect(try alarm.times == 1 && alarm.value > 8 && plant.episodes(of: "tank").count == 1)
            await plant.receiver.close()
        }

        @Test func aProbeThatNeverWorkedAlarmsWithoutAModel() async throws {
            let plant = try await Plant(isLive: true)
            func send(_ value: Int, secondsAgo: Int) throws {
                let time = Int(Date().timeIntervalSince1970) - secondsAgo
                try plant.ask(
                    "POST", "/data",
                    #"{"device_id":"new","timestamp":\#(time),"metrics":[{"type":"u","value":\#(value)}]}"#)
            }
            for ago in [300, 200, 100] { try send(-127, secondsAgo: ago) }
            try plant.onlyAlarm(of: "new") { $0.reason.contains("what the sensor can measure") }
            try send(4, secondsAgo: 0)
            try plant.wait("the end of the episode") { try plant.episodes(of: "new").map { $0.end != nil } == [true] }
            await plant.receiver.close()
        }
    }
}
