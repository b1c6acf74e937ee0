import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests that a plant's normal operation raises few or no alarms on a running node.
    @Suite(.tags(.waits), .timeLimit(.minutes(10))) struct PlantRoutineTests {
        private let minute = Plant.minute
        private let hour = Plant.hour
        private let day = Plant.day

        private func hours(_ second: Int) -> Double { Double((second % day + day) % day) / 3_600 }
        private func weekday(_ second: Int) -> Int { (second + 700 * day) / day % 7 }

        @Test func newDevicesAtOtherLevelsAreNoAlarm() async throws {
            let plant = try await Plant()
            for (device, level) in [("tank", 4.0), ("pasteuriser", 72)] {
                try plant.upload(device, -7 * day..<0, every: 300) { _ in level + 0.3 * plant.noise() }
            }
            for index in 0..<42 {
                try plant.upload("new-\(index)", -6 * hour..<0, every: minute) { _ in
                    8 + Double(index) * 17 / 41 + 0.3 * plant.noise()
                }
            }
            #expect(try plant.episodes().isEmpty)
            await plant.receiver.close()
        }

        @Test(arguments: [1, 10, 30, 300])
        func aFridgeHasTheSameFewAlarmsAtEveryRate(interval: Int) async throws {
            let plant = try await Plant()
            var (isOn, until) = (false, -5 * day)
            try plant.upload("fridge", -5 * day..<0, every: interval) { second in
                if second >= until {
                    isOn.toggle()
                    until = second + Int(60 * (isOn ? 16 + 4 * plant.noise() : 35 + 10 * plant.noise()))
                }
                return isOn ? 82 + 5 * plant.noise() : 1.1 + 0.3 * plant.noise()
            }
            let all = try plant.episodes()
            #expect(all.count <= 4, "\(all)")
            #expect(try plant.episodes(from: -2 * day).count <= 1, "\(all)")
            await plant.receiver.close()
        }

        @Test func theMetricsOfAnOfficeDisagreeOnceAWeekAtMost() async throws {
            let plant = try await Plant()
            var air = 0.0
            // The sensor is installed on a Friday night, so the office is empty during the learning phase.
            try plant.upload("office", -21 * day..<0, every: minute, types: ["t", "humidity", "light", "co2"]) {
                second in
                let people = weekday(second) >= 2 && (8..<18).contains(hours(second)) ? 1.0 : 0
                air += (people - air) / 60
                return [
                    20 + 2 * air + 0.1 * plant.noise(), 30 + 4 * air + 0.5 * plant.noise(),
                    5 + 450 * people + 4 * plant.noise(),
                    430 + 700 * air + 10 * plant.noise(),
                ]
            }
            let disagreements = try plant.episodes().filter { $0.model.hasPrefix("device-watch") }
            #expect(disagreements.count <= 3, "\(disagreements)")
            await plant.receiver.close()
        }

        @Test func roomsThatWereOfflineComeBackWithoutAlarm() async throws {
            let plant = try await Plant()
            for room in 0..<10 {
                let back = -day - room * 2 * hour
                for span in [-14 * day..<back - (8 + room % 5) * hour, back..<0] {
                    try plant.upload("room-\(room)", span, every: 300) {
                        21 + 1.2 * sin((hours($0) - 9) / 12 * .pi) + 0.3 * plant.noise()
                    }
                }
                #expect(try plant.episodes(of: "room-\(room)", from: back).isEmpty)
            }
            await plant.receiver.close()
        }

        @Test func whatComesAgainIsKnownAfterThreeTimes() async throws {
            let plant = try await Plant()
            try plant.upload("backup", -21 * day..<0, every: minute, type: "load") {
                ((3..<3.6).contains(hours($0)) ? 78 : 12) + 5 * plant.noise()
            }
            try plant.upload("mondays", -56 * day..<0, every: 300, type: "co2") {
                (weekday($0) == 3 && (9..<12).contains(hours($0)) ? 900 : 430) + 20 * plant.noise()
            }
            var parts = 0.0
            try plant.upload("shift", -21 * day..<0, every: 300, type: "parts") {
                parts = [6, 14, 22].contains(hours($0)) ? 0 : parts + (10 + 3 * plant.noise()).rounded()
                return parts
            }
            for (device, known) in [("backup", -18 * day), ("mondays", -35 * day), ("shift", -20 * day)] {
                let late = try plant.episodes(of: device, from: known)
                #expect(late.isEmpty, "\(late)")
            }
            await plant.receiver.close()
        }
    }
}
