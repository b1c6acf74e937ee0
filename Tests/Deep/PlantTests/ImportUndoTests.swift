import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    @Suite(.tags(.waits), .timeLimit(.minutes(2))) struct ImportUndoTests {
        @Test func anUndoKeepsWhatWasThereBefore() throws {
            let folder = try TemporaryFolder()
            let node = try NodeProcess.ready(at: Nodes.place(in: folder))
            func post(_ path: String, _ type: String, _ body: String) throws -> String {
                try HTTPConnection(port: node.port).ask(
                    "POST", path, headers: [("Content-Type", type)], body: Array(body.utf8)
                ).text
            }
            let rows = (0..<600).map { (time: 1_700_000_000 + 300 * $0, word: ["off", "normal", "eco"][$0 % 3]) }
            let live = rows.suffix(288).map {
                #"{"device_id":"d","timestamp":\#($0.time),"metrics":[{"type":"t","value":4.5},{"type":"mode","state":"\#($0.word)"}]}"#
            }
            _ = try post("/data", "application/x-ndjson", live.joined(separator: "\n"))
            let text = "time,t,mode\n" + rows.map { "\($0.time),4.5,\($0.word)\n" }.joined()
            let command = ["import", "--url", "127.0.0.1:\(node.port)", try folder.write(text, to: "d.csv")]
            func run(_ options: String...) throws -> String {
                try ChildProcess.run(Programs.starling(), command + options).output
            }
            func page(_ action: String) throws -> String {
                try post("/import?name=d.csv&action=" + action, "application/octet-stream", text)
            }
            for _ in 0..<2 { #expect(try run().contains("imported 1200")) }
            #expect(try page("undo").contains(#""changed":624,"kept":576"#))
            #expect(try run("--undo").contains("Deleted 0 of"))
            #expect(try page("import").contains(#""state":"done""#))
            #expect(try run("--undo").contains("Deleted 624 of"))
            #expect(try node.get("/devices/d").text.contains(#""readings":576"#))
            _ = try post("/data", "application/x-ndjson", live[0].replacing(#""d""#, with: #""e""#))
            #expect(try page("undo&device=e").contains(#""changed":0,"kept":2,"announced":false"#))
            #expect(try run("--undo", "--device", "e").contains("Deleted 0 of"))
            #expect(try run("--undo", "--device", "e", "--all-equal").contains("Deleted 2 of"))
        }

        @Test func theLatestValueFollowsAnUndoAlsoAfterARestart() throws {
            let flock = try FlockProcess(1, folder: TemporaryFolder())
            try flock.startAll()
            func run(_ value: Double, from start: Int, _ options: String...) throws {
                let text = "time,t\n" + (0..<3).map { "\(1_700_000_000 + start + 60 * $0),\(value)\n" }.joined()
                let (file, url) = (try flock.folder.write(text, to: "d.csv"), "127.0.0.1:\(flock.running[0].port)")
                #expect(
                    try ChildProcess.run(Programs.starling(), ["import", "--url", url, file] + options).exit == .code(0)
                )
            }
            func shown() throws -> [Double] {
                _ = try flock.stop(0)
                try flock.startAll()
                let text = try flock.running[0].get("/latest").text
                return [4.5, 5.5, 6.5].filter { text.contains(#""value":\#($0)"#) }
            }
            try run(6.5, from: 7_200)
            try run(6.5, from: 7_200, "--undo")
            #expect(try shown() == [])
            try run(4.5, from: 0)
            try run(6.5, from: 7_200)
            try run(6.5, from: 7_200, "--undo")
            #expect(try shown() == [4.5])
            try run(5.5, from: 3_600)
            #expect(try shown() == [5.5])
        }

        @Test func sharedReadingsGoWithTheLastImportThatBroughtThem() throws {
            let folder = try TemporaryFolder()
            let node = try NodeProcess.ready(at: Nodes.place(in: folder))
            func run(flow: Int, _ options: String...) throws -> String {
                let text = "time,flow,ret\n" + (0..<3).map { "\(1_700_000_000 + 60 * $0),\(flow),50\n" }.joined()
                let command = ["import", "--url", "127.0.0.1:\(node.port)", try folder.write(text, to: "d.csv")]
                return try ChildProcess.run(Programs.starling(), command + options).output
            }
            for order in [[700, 70, 7], [700, 7, 70], [7, 70, 700]] {
                for flow in [700, 70, 7, 700] { #expect(try run(flow: flow).contains("imported 6")) }
                for (flow, count) in zip(order, [3, 3, 6]) {
                    #expect(try run(flow: flow, "--undo").contains("Deleted \(count) of"))
                }
            }
        }

        @Test func importsThatRunTogetherShareTheirReadings() throws {
            let folder = try TemporaryFolder()
            let node = try NodeProcess.ready(at: Nodes.place(in: folder))
            func post(_ path: String, _ body: String) throws -> String {
                _ = try node.waitForLedger { $0.pending == 0 }
                return try HTTPConnection(port: node.port).ask(
                    "POST", path, headers: [("Content-Type", "application/json")], body: Array(body.utf8)
                ).text
            }
            func part(_ name: String) -> String {
                #"{"digest":"\#(name)","series":[{"device_id":"d","type":"t","times":[1700000000000000],"values":[4]}]}"#
            }
            func bring(_ names: String...) throws {
                for name in names { #expect(try post("/import/announce", part(name)) == "{}") }
                _ = try post("/data", #"{"device_id":"d","timestamp":1700000000,"metrics":[{"type":"t","value":4}]}"#)
            }
            for (first, last) in [("a", "b"), ("b", "a")] {
                try bring("a", "b")
                #expect(try post("/import/undo", part(first)).contains(#""deleted":0,"kept":1"#))
                #expect(try post("/import/undo", part(last)).contains(#""deleted":1,"kept":0"#))
            }
            try bring("a")
            _ = try node.waitForLedger { $0.pending == 0 }
            _ = try HTTPConnection(port: node.port).ask("DELETE", "/devices/d")
            _ = try post("/import/announce", part("c"))
            _ = try post("/data", #"{"device_id":"d","timestamp":1600000000,"metrics":[{"type":"t","value":4}]}"#)
            _ = try node.waitForLedger { $0.pending == 0 }
            let elsewhere = try HTTPConnection(port: node.port).ask(
                "DELETE", "/history?device_id=d&type=t&from=1600000000&to=1600000001")
            #expect(elsewhere.text.contains(#""deleted":1"#))
            try bring("e")
            #expect(try post("/import/undo", part("e")).contains(#""deleted":0,"kept":1"#))
            #expect(try post("/import/undo", part("c")).contains(#""deleted":1,"kept":0"#))
        }

        @Test(.needs(.releasedData), .needs(.xz)) func anImportOfTheLastReleaseGoesAndLiveReadingsStay() throws {
            let flock = try FlockProcess(1, folder: TemporaryFolder())
            let (old, new) = (flock.folder.file("old"), try Programs.starling())
            // A node starts only beside the files of a page.
            let unpack =
                #"xz -dc "$0"/r3-*-starling.xz >"$1" && chmod +x "$1" && cp -RL "${2%/*}"/*API.resources "${1%/*}""#
            _ = try ChildProcess.run("/bin/sh", ["-c", unpack, try #require(Inputs.released), old, new])
            let now = Int(Date().timeIntervalSince1970)
            func run(_ program: String, hoursAgo: Range<Int>, _ options: String...) throws -> String {
                let text = "time,t\n" + hoursAgo.reversed().map { "\(now - 3_600 * $0),4.5\n" }.joined()
                let (file, url) = (try flock.folder.write(text, to: "d.csv"), "127.0.0.1:\(flock.running[0].port)")
                return try ChildProcess.run(program, ["import", "--url", url, file] + options).output
            }
            flock.useBinary(old, at: 0)
            try flock.startAll()
            _ = try HTTPConnection(port: flock.running[0].port).ask(
                "POST", "/data", headers: [("Content-Type", "application/json")],
                body: Array(#"{"device_id":"d","timestamp":\#(now),"metrics":[{"type":"t","value":4.5}]}"#.utf8))
            #expect(try run(old, hoursAgo: 0..<50).contains("imported 50"))
            _ = try flock.stop(0)
            flock.useBinary(new, at: 0)
            try flock.startAll()
            #expect(try run(new, hoursAgo: 100..<150).contains("imported 50"))
            for never in [0..<1, 0..<60, 110..<120] {
                #expect(try run(new, hoursAgo: never, "--undo").contains("Deleted 0 of"))
            }
            #expect(try run(new, hoursAgo: 0..<50, "--undo").contains("Deleted 49 of"))
        }

        @Test func aWrongImportGoesAndTheReadingsAtItsTimesStay() throws {
            let folder = try TemporaryFolder()
            let node = try NodeProcess.ready(at: Nodes.place(in: folder, ["--time-zone", "Europe/Berlin"]))
            func run(_ name: String, _ options: [String] = []) throws -> ChildProcess.Result {
                let url = "http://127.0.0.1:\(node.port)"
                let result = try ChildProcess.run(
                    try Programs.starling(),
                    ["import", "--url", url, "--device", "meter 1+2", "--type", "kWh", folder.file(name)] + options)
                _ = try node.waitForLedger { $0.pending == 0 }
                return result
            }
            // Two days and a reading, from a local midnight on which a day of 25 hours begins.
            for (name, factor) in [("right.csv", 0.25), ("wrong.csv", 1 / 3.0)] {
                let rows = (0...17_640).map { "\(1_729_980_000 + 10 * $0),\(Double(1_000 + $0) * factor)\n" }
                _ = try folder.write("timestamp,value\n" + rows.joined(), to: name)
                #expect(try run(name).exit == .code(0))
            }
            let undone = try run("wrong.csv", ["--undo"])
            #expect(undone.output.contains("Deleted 17641 of the 17641"), "\(undone.output) \(undone.errors)")
            #expect(try run("wrong.csv", ["--undo"]).errors.contains("none of them"))
            #expect(try node.get("/audit").text.contains("listed readings of kWh"))
            let days = "/history?device_id=meter%201%2B2&type=kWh&from=1729980000&to=1730156400&every=1d"
            let text = try node.get(days).text
            #expect(text.contains(#""start":"2024-10-26T22:00:00.000Z","count":9000,"min":250,"#), "\(text)")
            #expect(text.contains(#""start":"2024-10-27T23:00:00.000Z","count":8640,"#), "\(text)")
        }
    }
}
