import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// A flock reads 10,000 values a second from pymodbus, and loses its reader. The test prints the gaps.
    @Suite(.tags(.alone), .timeLimit(.minutes(5)), .needs(.pythonPeers))
    struct ModbusLoadTests {
        @Test func anotherNodeTakesOverTwoHundredUnits() throws {
            let server = try ModbusServer(.tcp, units: 200)
            let rows = (1...200).flatMap { unit in (0..<50).map { "1s,u\(unit),\(unit),r\($0),input:\($0)" } }
            let map = try server.map(["every,device_id,unit_id,type,register"] + rows)
            let flock = try FlockProcess(3, folder: server.folder, moreArguments: ["--modbus", map, "--copies", "2"])
            try flock.startAll()
            let watcher = flock.running[0]
            // The link may still move while the nodes start.
            try watcher.wait(for: "ten rounds") { try flock.running.contains { try $0.ledger().stored >= 100_000 } }
            try watcher.wait(for: "an owner") { try watcher.get("/modbus").text.ranges(of: #""node":"n"#).count == 1 }
            let owner = try #require(
                try watcher.get("/modbus").text.firstMatch(of: /"node":"n(\d)"/).flatMap { Int($0.1) })
            let killedAt = Date().timeIntervalSince1970
            flock.kill(owner)
            let node = flock.running[0]
            func times(_ unit: Int) throws -> [Double] {
                let answer = try HTTPConnection(port: node.port).ask(
                    "GET", "/history?device_id=u\(unit)&type=r49", headers: [("Accept", "text/csv")])
                let style = Date.ISO8601FormatStyle(includingFractionalSeconds: true)
                return answer.text.split(whereSeparator: \.isNewline).compactMap {
                    try? style.parse(String($0.prefix { $0 != "," })).timeIntervalSince1970
                }
            }
            try node.wait(for: "ten rounds after the kill") { try times(200).count { $0 > killedAt } >= 10 }
            try node.wait(for: "the dead node's readings") {
                try FlockProcess.view(of: node, all: true).ledger_gone?.pending == 0
            }
            let ledger = try #require(try FlockProcess.view(of: node, all: true).ledger_all)
            #expect(ledger.lost == 0 && ledger.orphaned == 0 && ledger.damaged == 0)
            var pauses: [Double] = []
            for unit in 1...200 {
                var read: [Double] = []
                try node.wait(for: "ten rounds of unit \(unit) after the kill") {
                    read = try times(unit)
                    return read.count { $0 > killedAt } >= 10
                }
                #expect(read[0] < killedAt, "unit \(unit) has no reading of the dead node")
                pauses += zip(read.dropFirst(), read).map { $0 - $1 }
            }
            pauses.sort()
            try node.wait(for: "one owner with one connection: \(server.peer?.log ?? "")") {
                let owners = try node.get("/modbus").text.matches(of: /"node":"n(\d)"/).compactMap { Int($0.1) }
                return owners.count == 1 && owners != [owner] && connections(to: server).open == 1
            }
            #expect(try node.values(of: "u200").count == 50)
            print(
                "200 units of 50 values: median pause \(pauses[pauses.count / 2]) s, longest \(pauses.last ?? 0) s;",
                "two connections for \(connections(to: server).sharedSeconds) s")
        }

        /// How many connections are open now, and for how long there were several.
        private func connections(to server: ModbusServer) -> (open: Int, sharedSeconds: Double) {
            var (open, shared, last) = (0, 0.0, 0.0)
            for event in (server.peer?.log ?? "").matches(of: /(opened|closed) ([\d.]+)/) {
                if open > 1 { shared += (Double(event.2) ?? 0) - last }
                (open, last) = (open + (event.1 == "opened" ? 1 : -1), Double(event.2) ?? 0)
            }
            return (open, shared)
        }
    }
}
