import Blocks
import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Real nodes read pymodbus.
    @Suite(.tags(.waits), .timeLimit(.minutes(8)), .needs(.pythonPeers))
    struct ModbusServerTests {
        private static let orders = ["ABCD": "ABCDEFGH", "CDAB": "GHEFCDAB", "BADC": "BADCFEHG", "DCBA": "HGFEDCBA"]
        private static let formats = ["u16", "i16", "u32", "i32", "f32", "u64", "i64", "f64"]

        private func node(_ server: ModbusServer, _ rows: [String]) throws -> NodeProcess {
            try NodeProcess.ready(at: Nodes.place(in: server.folder, ["--modbus", try server.map(rows)]))
        }

        /// The first word of each value that mbpoll prints.
        private func mbpoll(_ server: ModbusServer, _ arguments: String) throws -> [Substring] {
            let place = server.way == .rtu ? "-m rtu -b 9600 -P none \(server.line)" : "-p \(server.port) 127.0.0.1"
            let all = "-1 -0 -o 10 \(arguments) \(place)".split(separator: " ").map(String.init)
            let result = try ChildProcess.run(try #require(Programs.find("mbpoll"), "install mbpoll"), all)
            try #require(result.exit == .code(0), "\(result.output) \(result.errors)")
            return result.output.matches(of: /\]:\s+(\S+)/).map(\.1)
        }

        /// Decodes by the letters of the order, in which A is the most significant byte.
        private func number(_ bytes: [UInt8], _ format: String, _ order: String) -> Double {
            let count = (Int(format.dropFirst()) ?? 0) / 8
            let letters = Self.orders[order, default: ""].utf8.filter { $0 < 65 + count }
            let bits = zip(letters, bytes).sorted { $0.0 < $1.0 }.reduce(UInt64(0)) { $0 << 8 | UInt64($1.1) }
            switch format {
            case "i16": return Double(Int16(truncatingIfNeeded: bits))
            case "i32": return Double(Int32(truncatingIfNeeded: bits))
            case "i64": return Double(Int64(truncatingIfNeeded: bits))
            case "f32": return Double(Float(bitPattern: UInt32(bits)))
            case "f64": return Double(bitPattern: bits)
            default: return Double(bits)
            }
        }

        /// mbpoll decodes 16 and 32 bits in two orders. For the others it gives the words.
        @Test(.needs(.mbpoll, .socat), arguments: [ModbusServer.Way.tcp, .rtu])
        func everyFormatAndOrderAgreesWithMbpoll(way: ModbusServer.Way)
            throws
        {
            let server = try ModbusServer(way)
            let words = try mbpoll(server, "-t 4:hex -r 0 -c 8").compactMap { UInt16($0.dropFirst(2), radix: 16) }
            var (expected, rows): ([String: Double], [String]) = ([:], ["device_id,type,register,format,order"])
            for (start, format) in [0, 4].flatMap({ start in Self.formats.map { (start, $0) } }) {
                let bytes = words[start...].flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }
                for order in Self.orders.keys {
                    expected["\(format)-\(order)-\(start)"] = number(bytes, format, order)
                    rows.append("m,\(format)-\(order)-\(start),\(40_001 + start),\(format),\(order)")
                }
            }
            for (name, arguments) in [
                "u16-ABCD": "4", "i32-ABCD": "4:int -B", "i32-CDAB": "4:int", "f32-ABCD": "4:float -B",
                "f32-CDAB": "4:float",
            ] {
                for start in [0, 4] {
                    let (told, own) = (
                        try #require(Double(mbpoll(server, "-t \(arguments) -r \(start)")[0])),
                        try #require(expected["\(name)-\(start)"])
                    )
                    #expect(abs(told - own) <= 1e-5 * abs(own), "\(name) at \(start)")
                }
            }
            for (table, name) in [(0, "coil"), (1, "discrete"), (3, "input")] {
                for (address, text) in try mbpoll(server, "-t \(table) -r 0 -c 10").enumerated() {
                    expected["\(name)\(address)"] = Double(text)
                    rows.append("m,\(name)\(address),\(name):\(address)")
                }
            }
            let probe = try ChildProcess.run(
                try Programs.starling(), ["modbus", "probe", server.address, "40001", "--timeout", "10s"])
            #expect(
                probe.output.contains("4365 028F C1A4 8001") && probe.output.contains(/f32 +229\.01 +2\.1\d*e-37/),
                "\(probe)")
            let node = try node(server, rows)
            try node.wait(for: try node.get("/modbus").text) { try node.values(of: "m").count == 94 }
            for (name, value) in try node.values(of: "m") {
                let own = try #require(expected[name])
                #expect(name.hasPrefix("f32") ? Float(value) == Float(own) : value == own, "\(name)")
            }
        }

        /// All requests have one length, so an answer that is taken for another's would give a wrong value.
        @Test(.needs(.socat), arguments: ModbusServer.Way.allCases)
        func aFaultyServerGivesSilenceAndNoWrongValue(way: ModbusServer.Way)
            throws
        {
            let server = try ModbusServer(way, units: 3)
            let places = [(1, [0, 10, 59, 60, 61]), (2, [0, 10, 20]), (3, [0, 10, 20]), (9, [0])]
            let rows = places.flatMap { unit, addresses in
                addresses.map { "500ms,1s,u\(unit),\(unit),r\($0),input:\($0)" }
            }
            try server.delay(unit: 2, by: 0.1)
            let node = try node(server, ["timeout,every,device_id,unit_id,type,register"] + rows)
            try node.wait(for: try node.get("/modbus").text) {
                try (1...3).map { try node.values(of: "u\($0)").count } == [4, 3, 3]
            }
            try node.wait(for: "input:60 is refused as an illegal address", at: "/devices/u1")
            // Late answers first meet requests to the other units, and then to the unit itself.
            for seconds in [0.7, 1.7, 3.7] {
                let before = try node.ledger().accepted
                try server.delay(unit: 3, by: seconds)
                _ = try node.waitForLedger(within: .seconds(120)) { $0.accepted >= before + 50 }
            }
            try node.wait(for: "unit 3 does not answer within 500 ms", at: "/modbus")
            try node.wait(for: try node.get("/anomalies").text) { try node.silentDevices() == ["u3"] }
            try node.wait(for: "Some values of the Modbus device u1 are not read", at: "/alarms?cause=system")
            try node.wait(for: "The Modbus device u9 has never given a value", at: "/alarms?cause=system")
            server.stop()
            try node.wait(for: way == .rtu ? "unit 2 does not answer" : "connection refused", at: "/modbus")
            try server.delay(unit: 3, by: 0)
            try server.start()
            try node.wait(for: try node.get("/modbus").text) { try node.silentDevices().isEmpty }
            _ = try node.waitForLedger { $0.pending == 0 }
            let wrong = try Database(node.place.database).readings().filter {
                $0.stored.value != 100 * (Double($0.device.dropFirst()) ?? 0) + (Double($0.metric.dropFirst()) ?? 0) + 1
            }
            #expect(wrong.isEmpty, "\(wrong)")
        }

        @Test func aLinkThatNoNodeCanReadIsAnAlarm() throws {
            let folder = try TemporaryFolder()
            let rows = [
                "address,node,device_id,type,register", "rtu:///dev/absent,,a,t,40001",
                "rtu:///dev/ttyUSB0,cellar,b,t,40001",
            ]
            let node = try NodeProcess.ready(
                at: Nodes.place(
                    in: folder, ["--modbus", try folder.write(rows.joined(separator: "\n"), to: "map.csv")]))
            for words in ["the serial line cannot be opened (no such file", "node cellar should read it"] {
                try node.wait(for: words, at: "/alarms?cause=system")
            }
        }

        @Test(.needs(.browser))
        func anAdministratorWritesTheMapWithLiveValues() async throws {
            let server = try ModbusServer(.tcp, units: 2)
            let flock = try FlockProcess(2, folder: server.folder)
            try flock.startAll()
            let sheet = try server.map([
                "device_id,unit_id,type,register", "pump,2,speed,30001", "pump,2,absent,input:60",
            ])
            try await Browser.run { browser in
                let walk = Walk(browser)
                try await browser.open("http://127.0.0.1:\(flock.running[0].port)/#/setup")
                try await walk.see("Modbus", in: ".setup-modbus")
                try await browser.pick(file: sheet, in: ".setup-modbus input[type=file]")
                try await walk.see("illegal address", in: ".setup-modbus li")
                try await walk.click(".setup-modbus button", saying: "Add a device")
                for (name, text) in [
                    ("address", "127.0.0.1:\(server.port)"), ("device_id", "meter"), ("type", "volts"),
                    ("register", "40001"),
                ] {
                    try await browser.type(text, into: ".setup-modbus [name=\(name)]")
                }
                try await walk.see("4365", in: ".modbus-value output")
                try await browser.choose("f32", in: ".modbus-value [name=format]")
                try await walk.see("229.01", in: ".modbus-value output")
                try await walk.look("modbus-form", at: ".setup-modbus")
                try await walk.click(".editor button", saying: "Save")
                try await walk.see("last read", in: ".setup-modbus li[data-name=meter]")
                try await walk.look("modbus", at: ".setup-modbus")
                try await browser.open("http://127.0.0.1:\(flock.running[1].port)/#/cluster")
                try await walk.see("illegal address", in: ".modbus")
                try await walk.look("modbus-system", at: ".modbus")
            }
            let node = flock.running[1]
            try node.wait(for: "both devices") {
                try [node.values(of: "meter"), node.values(of: "pump")] == [["volts": 229.01], ["speed": 201]]
            }
            let client = SetupClient(port: node.port)
            let outside =
                #"{"links":[{"address":"rtu:///etc/passwd","devices":[{"device_id":"d","metrics":[{"type":"t","register":40001}]}]}]}"#
            #expect(try client.ask("POST", "/modbus/links", outside).status == 400)
            try client.must("DELETE", "/modbus/links?id=\(server.address)")
            try node.wait(for: #"{"links":[]}"#, at: "/modbus")
        }
    }
}
