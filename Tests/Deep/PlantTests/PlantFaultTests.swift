import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests plant faults on a running node. Each must raise one alarm that lasts as long as its cause.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct PlantFaultTests {
        private let minute = Plant.minute
        private let hour = Plant.hour
        private let day = Plant.day

        private func warm(_ plant: Plant, within rise: Int) throws -> Plant.Alarm {
            try plant.upload("tank", -8 * day ..< -day, every: minute) { _ in 4 + 0.4 * plant.noise() }
            try plant.upload("tank", -day ..< -12 * hour, every: 10) {
                4 + 20 * min(1, Double($0 + day) / Double(rise)) + 0.4 * plant.noise()
            }
            return try plant.onlyAlarm(of: "tank") { $0.value > 23 && $0.priority == "medium" }
        }

        @Test(arguments: [120, 3_600, 10_800])
        func warmMilkIsAnAlarmUntilTheTankIsCold(rise: Int) async throws {
            let plant = try await Plant()
            let alarm = try warm(plant, within: rise)
            #expect(alarm.state == "open" && alarm.what == "far" && alarm.end == nil)
            #expect(try #require(plant.second(alarm.start)) <= -day + rise / 10)
            #expect(alarm.usual.map { [$0.low.rounded(), $0.high.rounded()] } == [[4, 4]])
            try plant.wait("the start") { plant.messages(of: "tank") == ["start"] }
            try plant.restart()
            try plant.upload("tank", -12 * hour ..< -11 * hour, every: minute) { _ in 24 + 0.4 * plant.noise() }
            #expect(try plant.node.get("/latest?result=anomaly").text.contains("tank"))
            try plant.upload("tank", -11 * hour ..< -10 * hour, every: minute) { _ in 4 + 0.4 * plant.noise() }
            let over = try plant.onlyAlarm(of: "tank") { $0.state == "unseen" }
            #expect(over.id == alarm.id && plant.second(over.end) == -11 * hour)
            try plant.wait("the end") { plant.messages(of: "tank").last == "end" }
            #expect(Set(plant.receiver.requests.map(\.id)).count { $0.hasPrefix("tank") } == 2)
            await plant.receiver.close()
        }

        @Test func anAcceptedValueIsNormalBesideTheOldOne() async throws {
            let plant = try await Plant()
            let alarm = try warm(plant, within: 120)
            #expect(try plant.ask("POST", "/alarms/\(alarm.id)/accept") == 200)
            try plant.restart(killing: true)
            try plant.upload("tank", -12 * hour ..< -6 * hour, every: minute) {
                ($0 < -9 * hour ? 24 : 4) + 0.3 * plant.noise()
            }
            try plant.onlyAlarm(of: "tank") { $0.state == "ended" }
            #expect(try plant.episodes(from: -12 * hour).isEmpty)
            try plant.upload("tank", -6 * hour ..< -5 * hour, every: minute) { _ in 14 + 0.4 * plant.noise() }
            try plant.wait("an alarm between the two") {
                try plant.alarms().contains { $0.state == "open" && $0.usual.count == 2 }
            }
            await plant.receiver.close()
        }

        @Test func aGroupIsFoundByItsDevicesAndAcceptedForAll() async throws {
            let plant = try await Plant(isLive: true)
            let tanks = (0..<6).map { "tank-\($0)" }
            for (span, level) in [(-3 * day ..< -1_500, 4.0), (-1_500 ..< -300, 24)] {
                for tank in tanks { try plant.upload(tank, span, every: 300) { _ in level + 0.4 * plant.noise() } }
            }
            try plant.wait("the group") { try plant.alarms(of: "tank-5").contains { $0.devices == 6 } }
            let group = try #require(try plant.alarms().first { $0.cause == "fleet" })
            #expect(group.members == tanks)
            #expect(try plant.ask("POST", "/alarms/\(group.id)/accept") == 200)
            for tank in tanks { try plant.upload(tank, -300..<0, every: 300) { _ in 24 } }
            #expect(try plant.node.get("/latest?result=anomaly").text.contains("tank") == false)
            await plant.receiver.close()
        }

        @Test func aCoolPasteuriserIsOneAlarmOfFortyMinutes() async throws {
            let plant = try await Plant()
            let fault = -3 * hour ..< -3 * hour + 40 * minute
            try plant.upload("pasteuriser", -7 * day..<0, every: minute) {
                (fault.contains($0) ? 66.5 : 72.6) + 0.3 * plant.noise()
            }
            let alarm = try plant.onlyAlarm(of: "pasteuriser") { $0.state == "unseen" }
            #expect(plant.second(alarm.start) == fault.lowerBound && plant.second(alarm.end) == fault.upperBound)
            #expect(try plant.episodes().count == 1)
            try plant.wait("start and end") { plant.messages(of: "pasteuriser") == ["start", "end"] }
            await plant.receiver.close()
        }

        @Test func aLeakAndAClimbingErrorCountAreAlarms() async throws {
            let plant = try await Plant()
            try plant.upload("leak", -14 * day..<0, every: 300, type: "wet") { $0 < -300 ? 0 : 1 }
            try plant.upload("errors", -14 * day..<0, every: 300, type: "count") { Double(max(0, 73 + $0 / 300)) }
            for device in ["leak", "errors"] {
                try plant.onlyAlarm(of: device) {
                    $0.state == "open" && $0.what == "contact" && $0.priority == "medium"
                }
            }
            await plant.receiver.close()
        }

        @Test func aValueOutsideTheValidRangeIsMarkedAndAlarmsIfItLasts() async throws {
            let plant = try await Plant()
            let metric = "/devices/tank/metrics/t"
            try plant.upload("tank", -3 * day ..< -3 * day + 6 * hour, every: minute) { _ in 4 + 0.4 * plant.noise() }
            let usual = "/usual?device_id=tank&type=t"
            try plant.wait("the end of learning") { try plant.node.get(usual).text.contains("learns_until") }
            for bad in ["{}", #"{"low":5,"high":5}"#, #"{"min":1}"#, #"{"low":"cold"}"#] {
                #expect(try plant.ask("PATCH", metric, #"{"valid":\#(bad)}"#) == 400, "\(bad)")
            }
            #expect(try plant.ask("PATCH", metric, #"{"valid":{"low":-30,"high":50}}"#) == 200)
            try plant.restart()
            #expect(try plant.node.get("/names").text.contains(#""valid":{"low":-30,"high":50}"#))
            try plant.upload("tank", -3 * day + 6 * hour ..< -hour, every: minute) {
                $0 % (5 * hour) == 0 || $0 == -hour - minute ? 61.5 : 4 + 0.4 * plant.noise()
            }
            #expect(try plant.episodes().isEmpty && plant.node.get("/latest").text.contains("sensor-error@1"))
            try plant.wait("the learned range") { try !plant.node.get(usual).text.contains("learns_until") }
            try plant.upload("tank", -hour..<0, every: minute) { _ in 61.5 }
            try plant.onlyAlarm(of: "tank") { $0.what == "far" && $0.reason.contains("what the sensor can measure") }
            await plant.receiver.close()
        }

        @Test func aFanThatStuttersIsOneAlarm() async throws {
            let plant = try await Plant(isLive: true)
            try plant.upload("fan", -3 * day ..< -600, every: minute) { _ in 1_450 + 15 * plant.noise() }
            try plant.upload("fan", -600..<0, every: 1) { ($0 % 8 == 0 ? 1_300 : 1_450) + 10 * plant.noise() }
            let alarm = try plant.onlyAlarm(of: "fan") { $0.times == 75 }
            #expect(alarm.state == "open" && alarm.end == nil, "the fan has not been back for ten minutes")
            try plant.wait("one message") { plant.messages(of: "fan") == ["start"] }
            await plant.receiver.close()
        }
    }
}
