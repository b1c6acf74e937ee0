import Foundation
import Harness
import Platform
import Testing

@testable import ProgramKit

extension Serial {
    /// One node meets a full disk, a damaged store, a wrong clock, an old certificate and a ghost.
    @Suite(.tags(.waits), .timeLimit(.minutes(8))) struct SelfCareTests {
        private static let cold = #"{"type":"t","high":8,"for":"0s","priority":"high"}"#

        @Test(.needs(.smallDisk))
        func onAFullDiskTheNodeStillJudgesStartsAndDeletes() async throws {
            let site = try await Site()
            let disk = try SmallDisk(at: site.flock.folder.file("disk"), mebibytes: 64)
            site.flock.configure(0) { ($0.dataFolder, $0.database) = (disk.path + "/data", disk.path + "/starling.db") }
            try site.flock.startAll()
            try site.ask("PUT", "/limits/cold", Self.cold)
            try site.send("old", 1)
            try site.waitForBeats()
            try disk.fill()
            let start = Int(Date().timeIntervalSince1970) - 40 * 86_400
            for size in [20_000, 500, 10, 1] {
                let lines = (0..<size).map { "m,host=old t=\(Double.random(in: 0..<1)) \(start + $0)" }.joined(
                    separator: "\n")
                try site.wait("a full log") {
                    try (0..<20).contains { _ in try site.ask("POST", "/write?precision=s", lines).status == 503 }
                }
            }
            try site.wait("a refusal") { try site.send("fridge", 4) == 503 }
            site.temperature = 20
            try site.wait(told: "disk start", "fridge start")
            #expect(try site.node.get("/readyz").status == 503)
            #expect(site.words(of: "disk").contains("for other files"))

            _ = try site.flock.stop(0)
            try disk.fill()
            try site.flock.begin(0)
            try site.wait("the start") { (try? site.node.get("/alarms?cause=system").text.contains("disk")) == true }
            #expect(try site.ask("DELETE", "/devices/old").status == 204)
            try disk.free()
            try site.wait(told: "disk end")
            #expect(try site.node.get("/readyz").status == 200)
            #expect(site.told.filter { !$0.hasPrefix("fridge") } == ["disk end", "disk start"])
        }

        @Test(.needs(.smallDisk), arguments: [1, 2])
        func anActionThatNoDiskTakesSaysSoAndSpoilsNoEarlierOne(nodes: Int) async throws {
            let site = try await Site(nodes: nodes, ["--public-url", "http://plant.example"])
            let disks = try (0..<nodes).map { try SmallDisk(at: site.flock.folder.file("disk\($0)"), mebibytes: 32) }
            for index in 0..<nodes { site.flock.configure(index) { $0.dataFolder = disks[index].path + "/data" } }
            try site.flock.startAll()
            try site.ask("PUT", "/limits/cold", Self.cold)
            site.temperature = 20
            try site.wait(told: "fridge start")
            let message = try #require(
                site.phone.requests.map(\.object).first { $0["device_id"] as? String == "fridge" })
            let id = try #require(message["id"] as? String)
            let links = message.values.compactMap { ($0 as? String)?.firstMatch(of: /\/seen\/.+/)?.0 }
            let link = try #require(links.first)
            func act(_ kind: String, _ note: String) throws -> HTTPConnection.Answer {
                try site.ask("POST", "/alarms/\(id)/\(kind)", #"{"note":"\#(note)"}"#)
            }
            let holder = try Database(site.flock.places[0].database)
            try holder.execute("BEGIN IMMEDIATE")
            #expect(try act("acknowledge", "kept").status == 200)

            for disk in disks {
                // The last page of the copy's file still has room for a short action.
                try disk.fill()
                let note = String(repeating: "x", count: 1_000)
                let answers = try (0..<9).map { try act($0.isMultiple(of: 2) ? "unacknowledge" : "acknowledge", note) }
                guard disk === disks.last else {
                    #expect(answers.allSatisfy { $0.status == 200 }, "the peer's disk has them")
                    #expect(try act("acknowledge", "").status == 200)
                    continue
                }
                #expect(answers.last?.status == 503 && answers.last?.text.contains("a restart can undo it") == true)
            }
            #expect(site.node.log.contains("No space left on device") && !site.node.log.contains("NSCocoa"))
            let page = try site.ask("POST", String(link))
            #expect(page.status == 503 && page.text.contains("Marked as seen, but no disk has taken that"))
            #expect(try site.node.get("/alarms?device_id=fridge").text.contains(#""state":"acknowledged""#))

            for index in 0..<nodes { site.flock.kill(index) }
            for disk in disks { try disk.free() }
            try holder.execute("ROLLBACK")
            try site.flock.startAll()
            try site.wait("the action in the store") { try site.node.get("/audit").text.contains("kept") }
            #expect(!site.flock.running.contains { $0.log.contains("cannot be read") })
        }

        @Test(.needs(.smallDisk))
        func anEmptyBackupIsWrittenAgainAndAMissingDiskIsTold() async throws {
            let folder = try TemporaryFolder()
            var disk: SmallDisk? = try SmallDisk(at: folder.file("usb"), mebibytes: 16)
            let backups = try #require(disk).path + "/starling"
            let site = try await Site(["--backup-dir", backups])
            func files() -> [URL] {
                let names = (try? FileManager.default.contentsOfDirectory(atPath: backups)) ?? []
                return names.filter { $0.hasSuffix(".backup") }.map { URL(filePath: "\(backups)/\($0)") }
            }
            try site.flock.startAll()
            try site.wait("a backup") { !files().isEmpty }
            for file in files() { try Data().write(to: file) }
            try site.wait("a new one") { try files().contains { try !Data(contentsOf: $0).isEmpty } }
            try site.wait("its report") { try site.ask("GET", "/system").text.contains(#""last_backup":"2"#) }
            disk = nil
            try site.wait(told: "backup start")
            #expect(site.words(of: "backup").contains("is not mounted") && files().isEmpty)
        }

        @Test func damageIsToldAndSalvagedAndAnEmptyFileIsALoss() async throws {
            let site = try await Site()
            try site.flock.startAll()
            try site.ask("PUT", "/limits/cold", Self.cold)
            try site.waitForBeats()
            _ = try site.flock.stop(0)
            let (path, saved) = (site.flock.places[0].database, site.flock.folder.file("saved"))
            let page = try Database(path).int("SELECT rootpage FROM sqlite_master WHERE name = 'limits'")
            let pageBytes = try Database(path).int("PRAGMA page_size")
            var bytes = try Data(contentsOf: URL(filePath: path))
            bytes.resetBytes(in: (page - 1) * pageBytes..<page * pageBytes)
            try bytes.write(to: URL(filePath: path))
            try site.flock.startAll()
            try site.wait(told: "store start")
            #expect(site.words(of: "store").contains("starling salvage"))
            _ = try site.flock.stop(0)
            #expect(try site.starling("backup", saved).errors.contains("starling salvage"))
            #expect(try site.starling("salvage", saved).output.contains("rows of the table limits"))
            #expect(try site.starling("restore", saved, "--replace").exit == .code(0))
            try site.flock.startAll()
            #expect(try site.node.get("/limits").text.contains("cold"), "the node's copy")
            try site.wait(told: "store end")

            _ = try site.flock.stop(0)
            for ending in ["", "-wal"] { try Data().write(to: URL(filePath: path + ending)) }
            try site.flock.startAll()
            site.temperature = 20
            try site.wait("the loss") { site.words(of: "store").contains("the earlier history is missing") }
            try site.wait(told: "fridge start")
        }

        @Test func aClockThatFallsBehindIsTold() async throws {
            let site = try await Site(["--prune-every", "1s"])
            let library = try StepClock.library(beside: Programs.starling())
            let clock = try StepClock(at: site.flock.folder.file("clock"), library: library)
            site.flock.configure(0) { $0.environment = clock.environment }
            try site.flock.startAll()
            try site.waitForBeats(7)
            clock.set(secondsAhead: -86_400)
            // Where a time service vouches for the machine's clock, the sender gets the blame.
            #expect(try site.send("stamped", 1, at: Date()) == (SystemClock().isSynchronised ? 400 : 503))
            try site.wait(told: "clock start")
            clock.set(secondsAhead: 0)
            try site.wait(told: "clock end")
            #expect(site.told == ["clock end", "clock start"])
        }

        @Test(.needs(.openssl))
        func aCertificateIsToldUntilItIsRenewed() async throws {
            let authority = try TestAuthority()
            let (old, new) = try (authority.issue(for: "DNS:a", days: 9), authority.issue(for: "DNS:a", days: 90))
            let site = try await Site(["--tls-cert", old.certificate, "--tls-key", old.key])
            try site.flock.begin(0)
            try site.wait(told: "certificate start")
            for (from, to) in [(new.certificate, old.certificate), (new.key, old.key)] {
                try Data(contentsOf: URL(filePath: from)).write(to: URL(filePath: to))
            }
            try site.wait(told: "certificate end")
            #expect(site.told == ["certificate end", "certificate start"])
        }

        @Test func aRetiredDeviceAwaitsNoApproval() async throws {
            let site = try await Site(["--retire-after", "4s", "--prune-every", "500ms", "--inactive-after", "2s"])
            try site.flock.startAll()
            try site.send("pool", 21)
            try site.wait("its retirement") {
                for device in ["tank", "barn"] { try site.send(device, 4) }
                return try site.node.get("/devices?state=retired").text.contains("pool")
            }
            func awaited() throws -> String {
                try site.node.get("/prune").text.components(separatedBy: #""silent":"#).dropFirst().joined()
            }
            let deadline = Deadline(in: .seconds(120))
            while try !awaited().contains("tank"), !deadline.isPast { site.node.process.nap(250) }
            #expect(try awaited().contains("tank") && !awaited().contains("pool"))
        }

        @Test func aGhostLeavesKeepsItsHistoryAndComesBack() async throws {
            let site = try await Site([
                "--retire-after", "4s", "--delete-after", "40s", "--prune-every", "500ms", "--inactive-after", "2s",
            ])
            try site.flock.startAll()
            func isListed(at path: String) throws -> Bool { try site.node.get(path).text.contains("pool") }
            try site.send("pool", 21)
            try site.wait("its retirement") {
                try isListed(at: "/devices?state=retired") && !isListed(at: "/latest?all=true")
            }
            #expect(try !isListed(at: "/devices"))
            #expect(try site.node.get("/history?device_id=pool&type=t").text.contains(#""value":21"#))
            try site.wait(told: "store start")
            #expect(site.words(of: "store").contains("They are pool"))
            try site.send("pool", 22)
            try site.wait("its return") { try isListed(at: "/devices") && isListed(at: "/latest") }
        }
    }
}
