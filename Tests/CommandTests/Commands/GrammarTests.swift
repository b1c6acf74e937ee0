import ArgumentParser
import Foundation
import Telemetry
import Testing

@testable import starling

@Suite struct GrammarTests {
    private func parse<Command: ParsableCommand>(_: Command.Type, _ line: String) throws -> Command {
        try #require(try Starling.parseAsRoot(line.split(separator: " ").map(String.init)) as? Command)
    }

    @Test func aVerbMeansWhatItsOptionDoes() throws {
        for line in ["alarms shelve 5c1e09ab --for 1h30m", "alarms --for 1h30m --shelve 5c1e09ab"] {
            #expect(try parse(AlarmsCommand.self, line).shelve == "5c1e09ab")
        }
        for line in ["limits set cold --type t --low -18", "limits --type t --low -18 --set cold"] {
            let command = try parse(LimitsCommand.self, line)
            #expect(command.set == "cold" && command.low == -18 && command.remove == nil)
        }
        #expect(try parse(LimitsCommand.self, "limits remove cold").remove == "cold")
        #expect(try parse(LimitsCommand.self, "limits list").remove == nil)
        for line in ["names a.csv", "names import a.csv", "names --dry-run a.csv"] {
            #expect(try parse(NamesCommand.self, line).file == "a.csv")
        }
        #expect(try parse(NamesCommand.self, "names export").export)
        #expect(try parse(NamesCommand.self, "names list").file == nil)
        #expect(try parse(PruneCommand.self, "prune plan").isDryRun)
        #expect(try parse(KeysCommand.New.self, "keys --scope read").scope == "read")
        #expect(try parse(DevicesCommand.List.self, "devices --url node:1").options.url == "node:1")
    }

    @Test(arguments: [
        "alarms acknowledge", "alarms list x", "alarms forget x", "alarms accept x --reopen x",
        "alarms shelve x --for 7d1s", "limits remove", "limits list x", "limits set a --remove b", "limits set a",
        "names export a.csv", "names import", "names a.csv b.csv", "names export --device d", "prune plan --approve",
        "mutes add", "mutes add d --all", "mutes add d --for 500ms", "export", "export d --last 1h --to 2026-01-01",
        "export d --from 01/02/2026", "export d --from 2026-02-01 --to 2026-01-01", "devices set d", "keys revoke",
    ])
    func mistakesOfUsageAreRefused(line: String) throws {
        let error = try #require(throws: (any Error).self) {
            try Starling.parseAsRoot(line.split(separator: " ").map(String.init))
        }
        #expect(Starling.exitCode(for: error) == .validationFailure)
    }

    @Test func theSimulatorPrefersItsOwnVariable() throws {
        func servers(_ arguments: [String], _ environment: [String: String]) throws -> [String] {
            try SimulateOptions.parse(arguments).servers(environment).map(\.base)
        }
        #expect(try servers([], ["STARLING_URL": "http://a:1"]) == ["http://a:1"])
        #expect(try servers([], ["STARLING_URL": "http://a:1", "SERVER_URL": "http://b:1"]) == ["http://b:1"])
        #expect(try servers(["--url", "http://c:1"], ["SERVER_URL": "http://b:1"]) == ["http://c:1"])
    }

    @Test(arguments: [("1h30m", "90m"), ("1d12h", "36h"), ("1h0m5s", "3605s"), ("60m", "1h"), ("0s", "0s")])
    func durationsReachANodeInOneUnit(text: String, sent: String) { #expect(NodeDuration.text(text) == sent) }

    @Test(arguments: ["1h30", "30m1h", "1m30m", "1h 30m", "0h0m", "3650d1s", "h30m", "106751991167d2562047788015h"])
    func badSumsAreNoDurations(text: String) { #expect(throws: ValueError.self) { try DurationText.parse(text) } }

    @Test(arguments: [
        ("Europe/Berlin", "2026-07-01", "2026-06-30T22:00:00Z"),
        ("Pacific/Auckland", "2026-09-27", "2026-09-26T12:00:00Z"),
    ])
    func aDateBeginsAtLocalMidnight(zone: String, date: String, time: String) throws {
        let zone = try #require(TimeZone(identifier: zone))
        #expect(try ExportCommand.time(date, "--from", zone: zone) == Instant(iso8601: time))
    }
}
