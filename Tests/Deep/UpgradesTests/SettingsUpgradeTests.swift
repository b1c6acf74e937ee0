import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Settings pass between the previous release and this one: by migration, side by side, and on the way back.
    @Suite(.timeLimit(.minutes(10)), .needs(.formerProgram, .postgres))
    struct SettingsUpgradeTests {
        private static let rounds = ["migrated", "new", "old"]
        private static let lists = ["/limits", "/names", "/mutes", "/work", "/people", "/keys", "/receivers"]

        /// Makes one setting of each kind, and one of each that it removes again.
        /// - Returns: Those who have or had a right.
        private func setUp(_ round: String, at node: NodeProcess) throws -> [SetupClient] {
            let root = SetupClient.root(node)
            var holders: [SetupClient] = []
            for name in [round, round + "-gone"] {
                try root.must("PATCH", "/devices/\(name)", #"{"name":"Kühl \"\#(name)\"","place":"\#(round)/Cold"}"#)
                try root.must("PUT", "/limits/\(name)", #"{"type":"door","place":"\#(round)","is":["open","fault"]}"#)
                try root.must("POST", "/mute", #"{"device_id":"\#(name)","for":"1h","reason":"a\nb"}"#)
                try root.must(
                    "PUT", "/receivers/\(name)", #"{"address":"http://127.0.0.1:9/\#(name)","rules":["nothing"]}"#)
                let work = try root.must("POST", "/work", #"{"place":"\#(round)","for":"1h"}"#)["id"] as? String
                let key =
                    try root.must("POST", "/keys", #"{"name":"\#(name)","devices":["\#(round)*"]}"#)["key"] as? String
                let person = try root.must(
                    "POST", "/people", #"{"name":"A \#(name)","role":"operator","places":["\#(round)"]}"#)
                let link = try #require(person["invitation"] as? String)
                holders.append(
                    try #require(try SetupClient(port: node.port).signIn(at: link, "password=correct+horse")))
                holders.append(.holding(try #require(key), node))
                guard name != round else { continue }
                try root.must("DELETE", "/work/\(work ?? "")")
                for path in ["/limits/", "/mute?device_id=", "/receivers/", "/keys/", "/people/A%20"] {
                    try root.must("DELETE", path + name)
                }
            }
            return holders
        }

        private func rights(of holders: [SetupClient], at node: NodeProcess) throws -> [[Int]] {
            try holders.map { $0.at(node) }.map { holder in
                try Self.lists.map { try holder.ask("GET", $0).status }
                    + Self.rounds.flatMap {
                        [try holder.send(1, of: $0), try holder.ask("PATCH", "/devices/\($0)", "{}").status]
                    }
            }
        }

        /// Each member of each item. This release may add members.
        private func settings(at node: NodeProcess) throws -> (count: Int, members: Set<String>) {
            var (count, members) = (0, Set<String>())
            for path in Self.lists {
                let body = try SetupClient.root(node).ask("GET", path).body
                for item in try JSONSerialization.jsonObject(with: Data(body)) as? [[String: Any]] ?? [] {
                    count += 1
                    let id = item["id"] ?? item["name"] ?? item["device_id"] ?? ""
                    members.formUnion(item.map { "\(path) \(id) \($0.key) \($0.value)" })
                }
            }
            return (count, members)
        }

        @Test(arguments: [false, true])
        func bothReleasesShowAndAllowTheSame(onPostgres: Bool) throws {
            let (this, former) = (try Programs.starling(), try #require(Inputs.formerProgram))
            let server = onPostgres ? try PostgresServer(try #require(PostgresPrograms.found)) : nil
            let flock = try FlockProcess(
                2, folder: TemporaryFolder(),
                moreArguments: ["--api-keys", SetupClient.rootKey] + SetupClient.clusterKey)
            if let server { flock.useAddress(server.address(try server.database())) }
            func restart(_ program: String) throws -> NodeProcess {
                _ = try flock.stop(1)
                flock.useBinary(program, at: 1)
                try flock.start([1])
                return flock.running[1]
            }
            for index in 0..<2 { flock.useBinary(former, at: index) }
            try flock.start([0, 1])
            let old = flock.running[0]
            var holders = try setUp("migrated", at: old)
            func expectSame(_ other: NodeProcess) throws {
                try other.expect("the same settings and rights") {
                    let (wanted, found) = (try settings(at: old), try settings(at: other))
                    return try wanted.count == found.count && wanted.members.isSubset(of: found.members)
                        && rights(of: holders, at: old) == rights(of: holders, at: other)
                }
                let isShutOut = try rights(of: holders, at: other).map { Set($0) == [401] }
                #expect(isShutOut == holders.indices.map { $0 % 4 >= 2 })
            }
            let new = try restart(this)
            try expectSame(new)
            #expect(try SetupClient.root(new).ask("GET", "/changes").text.hasPrefix("[]"))
            for (round, node) in [("new", new), ("old", old)] {
                holders += try setUp(round, at: node)
                try expectSame(new)
            }
            let before = try settings(at: old)
            try expectSame(try restart(former))
            #expect(try settings(at: old) == before && before.count >= Self.rounds.count * Self.lists.count)
            withExtendedLifetime(server) {}
        }
    }
}
