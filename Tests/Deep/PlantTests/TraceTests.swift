import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Readings that come or go leave a line in the logs of their own places and days.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct TraceTests: PastRecordSuite {
        private let folder: TemporaryFolder
        var place: NodeProcess.Place
        var node: NodeProcess

        init() throws {
            folder = try TemporaryFolder()
            place = try Self.place(in: folder)
            node = try NodeProcess.ready(at: place)
        }

        @Test func historyByAnyRouteHasALineInItsOwnPlaceAndMonth() throws {
            for (device, place) in ["a": "North", "b": "South", "c": "West"] {
                try root.must("PATCH", "/devices/\(device)", #"{"place":"\#(place)"}"#)
            }
            try send("a", "t", [(Self.start, 1)], query: "?history=true")
            try send("b", "t", [(Self.start - 40 * Self.day, 1)], query: "?history=true")
            try root.must("POST", "/write?precision=s", "m,device_id=c t=1 \(Self.start)")
            try node.expect("the third device") { try root.ask("GET", "/devices/c").status == 200 }
            #expect(try ["North", "South", "West"].map(corrections) == [["import"], [], ["import"]])
        }

        @Test func anImportAfterTheSigningIsAnAddendumButNoneInAMonthThatItSkips() throws {
            try send("a", "t", [(Self.start - 20 * Self.day, 1), (Self.start + 50 * Self.day, 1)])
            #expect(try corrections() == [])
            try send("a", "t", [(Self.start, 1)])
            try root.must("POST", "/report/sign", #"{"month":"2025-03"}"#)
            try send("a", "t", [(Self.start + Self.hour, 2)])
            let page = try root.ask("GET", "/report?month=2025-03&format=html").text
            #expect(page.ranges(of: "Readings were imported").count == 2)
        }

        @Test mutating func whatThePrunerRemovesHasALine() throws {
            for device in ["a", "b"] { try send(device, "t", hourly { _ in 1 }) }
            try root.must("PATCH", "/devices/a", #"{"place":"North"}"#)
            let kept = Int(Date().timeIntervalSince1970) - Self.start - Self.day
            try restart(with: ["--prune-every", "1s", "--retention", "\(kept)s"])
            try node.expect("the drop") { try summed("count", "a").count == 2 }
            place.moreArguments.removeLast(2)
            try restart(with: ["--inactive-after", "2s", "--delete-after", "2s"])
            #expect(try corrections().contains("retention"), "also without the setting")
            try node.expect("the deletions") {
                _ = try root.ask("POST", "/prune/approve")
                return try corrections().count { $0 == "deletion" } == 2
            }
            #expect(try corrections("North").contains("deletion"))
        }

        private func spans(of kind: String, in place: String = "") throws -> [String] {
            try list("corrections", of: "/report?month=2025-03&place=\(place)").filter { $0["kind"] as? String == kind }
                .map { line in
                    ["from", "to"].map { (line[$0] as? String ?? "").dropFirst(5).prefix(8) }.joined(separator: " ")
                }
        }

        @Test func eachPlaceOfAMovedSensorSeesItsOwnPartOfAnImport() throws {
            try root.must("PATCH", "/devices/a", #"{"place":"North"}"#)
            try send("a", "t", hourly { _ in 1 })
            try root.must(
                "PATCH", "/devices/a?since=\(Self.start + 30 * Self.hour)&reason=Moved", #"{"place":"South"}"#)
            #expect(try spans(of: "import", in: "North") == ["03-01T00 03-02T06"])
            #expect(try spans(of: "import", in: "South") == ["03-02T06 03-03T23"])
        }

        @Test func aSensorThatWasFittedInThePastLeavesOneLineThereWhenItIsDeleted() throws {
            try root.must("PATCH", "/devices/old", #"{"place":"North"}"#)
            try send("old", "t", hourly(days: 1) { _ in 1 })
            try send("new", "t", hourly { _ in 2 }.suffix(48))
            try root.must("POST", "/devices/old/replace", #"{"by":"new","at":\#(Self.start + Self.day)}"#)
            try root.must("DELETE", "/devices/new")
            #expect(
                try ["North", ""].map { try spans(of: "deletion", in: $0).map { $0.prefix(8) } } == [
                    ["03-02T00"], ["03-02T00"],
                ])
        }

        @Test func aDeletionMakesNoAddendumOfAnEarlierImport() throws {
            for device in ["a", "b"] {
                try root.must("PATCH", "/devices/\(device)", #"{"place":"North"}"#)
                try send(device, "t", hourly { _ in 1 })
            }
            try root.must("POST", "/report/sign", #"{"month":"2025-03","place":"North"}"#)
            try root.must("DELETE", "/devices/b")
            let page = try root.ask("GET", "/report?month=2025-03&place=North&format=html").text
            #expect(page.ranges(of: "Readings were imported").count == 1 && page.contains("The device b was deleted"))
        }

        @Test mutating func aCrashTakesNothingFromTheLineOfAnImport() throws {
            for day in 0..<3 { try send("a", "t", Array(hourly { _ in 1 }[(24 * day)..<(24 * day + 24)])) }
            node.process.kill()
            node = try NodeProcess.ready(at: place)
            #expect(try spans(of: "import") == ["03-01T00 03-03T23"])
        }

        @Test mutating func daysThatAreImportedAgainAreNotListedAsDropped() throws {
            try send("a", "t", hourly(days: 4) { _ in 1 })
            let kept = Int(Date().timeIntervalSince1970) - Self.start - 2 * Self.day
            try restart(with: ["--prune-every", "1s", "--retention", "\(kept)s"])
            try node.expect("the drop") { try summed("count", "a").count == 2 }
            place.moreArguments.removeLast(2)
            try restart()
            try send("a", "t", Array(hourly { _ in 1 }[24..<48]))
            #expect(try spans(of: "retention").map { $0.prefix(14) } == ["03-01T00 03-02"])
        }
    }
}
