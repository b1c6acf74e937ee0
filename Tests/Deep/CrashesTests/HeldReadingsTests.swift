import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// A lone node holds readings back from its store. Nobody must notice that.
    @Suite(.tags(.waits), .timeLimit(.minutes(4))) struct HeldReadingsTests {
        private static let position = "SELECT max(position) FROM checkpoints"

        /// Sends readings until the store lacks one for five times as long as a commit usually takes.
        /// - Returns: Its value.
        private func hold(in plant: Plant) throws -> Int {
            let database = try Database(plant.node.place.database)
            for value in 101...140 {
                let before = try plant.node.waitForLedger { $0.pending == 0 }.accepted
                let body = #"{"device_id":"room","metrics":[{"type":"t","value":\#(value)}]}"#
                try #require(try plant.ask("POST", "/data", body) == 202)
                let deadline = Deadline(in: .seconds(1))
                try plant.wait("a commit, or none") { try database.int(Self.position) > before || deadline.isPast }
                if try database.int(Self.position) == before, value > 105 { return value }
            }
            throw HarnessError("the node held no reading")
        }

        @Test func theFirstAnswerHasThem() async throws {
            let plant = try await Plant(isLive: true)
            let value = try hold(in: plant)
            #expect(try plant.node.get("/history?device_id=room&type=t&format=csv").text.contains(",\(value),"))
            await plant.receiver.close()
        }

        @Test func theFirstAnswerAfterACrashHasThem() async throws {
            let plant = try await Plant(isLive: true)
            let value = try hold(in: plant)
            try plant.restart(killing: true)
            #expect(try plant.node.get("/latest").text.contains(#""value":\#(value)"#))
            await plant.receiver.close()
        }

        @Test func aCrashDoesNotAgeTheirDevice() async throws {
            let plant = try await Plant(isLive: true)
            _ = try hold(in: plant)
            try plant.restart(killing: true)
            let database = try Database(plant.node.place.database)
            let lag = """
                SELECT latest.last_heard - devices.last_heard FROM devices JOIN series ON series.device = devices.id
                JOIN latest ON latest.series = series.id WHERE devices.name = 'room' AND latest.value > 105
                """
            try plant.wait("the replayed state") { try database.int("SELECT count(*) FROM (\(lag))") == 1 }
            #expect(try database.int(lag) <= 0)
            await plant.receiver.close()
        }

        /// Sets a limit that the last reading keeps and a held one breaks, and kills the node.
        /// - Returns: false if the node has saved its state first.
        private func crashAfterANewLimit(_ plant: Plant) throws -> Bool {
            _ = try hold(in: plant)
            try #require(
                try plant.ask("POST", "/data", #"{"device_id":"room","metrics":[{"type":"t","value":99}]}"#) == 202)
            try #require(try plant.ask("PUT", "/limits/new", #"{"type":"t","high":100,"for":"0s"}"#) < 300)
            plant.node.process.kill()
            return try Database(plant.node.place.database).int("SELECT count(*) FROM latest WHERE value = 99") == 0
        }

        @Test func aNewLimitRaisesNoAlarmForThemAfterACrash() async throws {
            for _ in 0..<5 {
                let plant = try await Plant(isLive: true)
                guard try crashAfterANewLimit(plant) else {
                    await plant.receiver.close()
                    continue
                }
                try plant.restart(killing: true)
                #expect(try plant.node.get("/latest").text.contains(#""value":99"#))
                let database = try Database(plant.node.place.database)
                try plant.wait("the state") { try database.int("SELECT count(*) FROM latest WHERE value = 99") == 1 }
                try plant.ask("POST", "/data", #"{"device_id":"hall","metrics":[{"type":"t","value":120}]}"#)
                try plant.wait("the alarm of the hall") { !plant.messages(of: "hall").isEmpty }
                #expect(try plant.alarms(of: "room").isEmpty && plant.episodes(of: "room").isEmpty)
                return await plant.receiver.close()
            }
            Issue.record("each node saved its state before it was killed")
        }

        /// - Returns: How far the backup reaches, and what the command has warned of.
        private func backUp(_ plant: Plant, as name: String) throws -> (position: Int, warning: String) {
            let (place, backup, errors) = (plant.node.place, Process(), Pipe())
            backup.executableURL = URL(filePath: place.binary)
            backup.arguments = ["backup", place.database + name, "--store", "sqlite:" + place.database]
            backup.standardError = errors
            try backup.run()
            let warning = String(decoding: errors.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
            backup.waitUntilExit()
            return (Int(try Database(place.database + name).int(Self.position)), warning)
        }

        @Test func aBackupHasThemOrSaysThatItMayNot() async throws {
            let plant = try await Plant(isLive: true)
            _ = try hold(in: plant)
            #expect(try backUp(plant, as: ".live") == (Int(plant.node.ledger().accepted), ""))
            _ = try hold(in: plant)
            plant.node.process.kill()
            #expect(try backUp(plant, as: ".killed").warning.contains("may lack its last readings"))
            try plant.restart(killing: true)
            let accepted = try plant.node.ledger().accepted
            try Nodes.stop(plant.node)
            #expect(try backUp(plant, as: ".stopped") == (Int(accepted), ""))
            await plant.receiver.close()
        }

        @Test func aBackupBesideAFrozenNodeSaysThatItLacksThem() async throws {
            let plant = try await Plant(isLive: true)
            _ = try hold(in: plant)
            plant.node.process.send(SIGSTOP)
            #expect(try backUp(plant, as: ".frozen").warning.contains("the backup lacks them"))
            plant.node.process.send(SIGCONT)
            await plant.receiver.close()
        }

        @Test func theyAreOrphanedIfAnotherNodeTakesTheStoreAfterACrash() async throws {
            let plant = try await Plant(isLive: true)
            _ = try hold(in: plant)
            plant.node.process.kill()
            var place = plant.node.place
            (place.name, place.dataFolder) = ("other", place.dataFolder + "-other")
            let other = try NodeProcess.ready(at: place)
            try other.wait(for: "an orphaned reading") { try other.get("/cluster").text.contains(#""orphaned":1,"#) }
            await plant.receiver.close()
        }
    }
}
