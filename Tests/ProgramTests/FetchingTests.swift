import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// The ways in by which a node fetches its readings: MQTT, Sparkplug B and Modbus.
    @Suite(.tags(.waits), .timeLimit(.minutes(10))) struct FetchingTests {
        private func reader(of broker: Broker) throws -> NodeProcess {
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder(), ["--mqtt", broker.address]))
            try node.reader()
            return node
        }

        @Test(.needs(.mosquitto), arguments: [true, false])
        func theReaderOutlastsARestartOfTheBroker(isPersistent: Bool) throws {
            let (broker, numbered) = (try Broker("allow_anonymous true\npersistence \(isPersistent)"), Numbered())
            let node = try reader(of: broker)
            try broker.publish(numbered.lines(0..<2_000), to: Numbered.topic)
            if !isPersistent { _ = try node.rows(afterStoring: 2_000) }
            try broker.stop()
            try node.reader { $0.trouble.contains { $0.contains("cannot connect") } }
            try broker.start()
            // A persistent broker queues messages before the reader is back.
            if !isPersistent { try node.reader() }
            try broker.publish(numbered.lines(2_000..<4_000), to: Numbered.topic)
            #expect(try node.rows(afterStoring: 4_000) == 4_000)
            #expect(node.log.contains("has forgotten the session") == !isPersistent)
        }

        @Test(.needs(.mosquitto, .pythonPeers)) func aSparkplugBirthGivesReadingsAndADeathSilence() throws {
            let broker = try Broker()
            defer { withExtendedLifetime(broker) {} }
            let (node, orders) = (try reader(of: broker), try broker.folder.write("", to: "orders"))
            let edge = try PythonPeer(
                "sparkplug_edge", ["--port", "\(broker.port)", "--orders", orders], in: broker.folder, until: "born")
            let tank = "dairy/line1/tank"
            try node.wait(for: try node.get("/mqtt").text) { try node.values(of: tank)["level"] == -5 }
            edge.process.kill()
            try node.wait(for: "the tank's silence") { try node.silentDevices().contains(tank) }
        }

        @Test(.needs(.pythonPeers)) func modbusRegistersBecomeReadings() throws {
            let server = try ModbusServer(.tcp)
            defer { server.stop() }
            let map = try server.map([
                "device_id,type,register,format", "meter,volts,40001,f32", "meter,speed,30001,u16",
            ])
            let node = try NodeProcess.ready(at: Nodes.place(in: server.folder, ["--modbus", map]))
            try node.wait(for: try node.get("/modbus").text) { try node.values(of: "meter").count == 2 }
            #expect(try node.values(of: "meter") == ["volts": 229.01, "speed": 101])
            _ = try node.waitForLedger { $0.stored >= 2 }
        }
    }
}
